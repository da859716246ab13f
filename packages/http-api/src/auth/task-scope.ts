/**
 * Several teams can run as one Unix user, so a rule about tasks may list `group:/data` and `role:data` among its `users`. A task of
 * Marathon belongs to the groups of its app, and every other task to its role.
 */
import { teamLabel } from "@mesolite/base";
import type { FrameworkInfo } from "@mesolite/wire";

/** Decides which groups or roles a task, an executor or their data belong to. */
export interface TaskScope {
  /** The ID of a task or executor. If it has Marathon's format, it names the app, and `role` is ignored. */
  readonly id?: string | undefined;
  readonly appId?: string | undefined;
  readonly role?: string | undefined;
}

type Labelled = Pick<FrameworkInfo, "labels">;

/** Returns the role of the team that the master has assigned a framework to. */
export function teamOf(framework: Labelled | undefined): string | undefined {
  return framework?.labels?.labels?.findLast(({ key }) => key === teamLabel)?.value;
}

/** A team's framework chooses its own IDs, so they never name an app. */
export function taskScope(framework: Labelled | undefined, id: string | undefined, role: string | undefined): TaskScope {
  const team = teamOf(framework);
  return team === undefined ? { id, role } : { role: role ?? team };
}

const marathonId = /^(.+?)\.(?:instance|marathon)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?:\.|$)/;

export function appOfScope({ id = "", appId }: TaskScope): string | undefined {
  const path = marathonId.exec(id)?.[1];
  return path === undefined ? appId : `/${path.replaceAll("_", "/")}`;
}

/** Whether a role or an ID equals `parent` or lies below it. */
export function isWithinPath(path: string | undefined, parent: string): boolean {
  return path !== undefined && path.startsWith(parent) && (path.length === parent.length || path[parent.length] === "/");
}

/** Returns the test for an entry of `users`, or undefined if the entry is a Unix user. */
export function scopeMatcher(entry: string): ((scope: TaskScope) => boolean) | undefined {
  const [, kind, path] = /^(group|role):(.+)$/.exec(entry) ?? [];
  if (path === undefined) return undefined;
  if (kind === "role") return ({ id = "", role }) => isWithinPath(role, path) && !marathonId.test(id);
  if (path.endsWith("%")) return (scope) => appOfScope(scope)?.startsWith(path.slice(0, -1)) === true;
  // A response can have 100,000 tasks. The prefix rules out those of other groups without parsing their IDs.
  const prefix = path.slice(1).replaceAll("/", "_");
  return (scope) => (scope.id?.startsWith(prefix) ?? true) && isWithinPath(appOfScope(scope), path);
}
