/**
 * Authorizes access to files on agents. The agents allow Marathon to read every sandbox, so Marathon must enforce the ACLs
 * itself: a caller may read a sandbox only with permission to view its app.
 */
import { denialMessage, deniesExplicitly } from "@mesolite/http-api";
import { appIdOfTask, instanceIdOfImportedExecutor } from "../model/task-id.ts";
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, aclIdOf, viewOf, type Caller } from "./permissions.ts";

type AclState = Pick<MarathonState, "config" | "frameworkId" | "instances">;

/**
 * Returns an error if the caller may not read a path on an agent.
 * @param paths every value of the `path` query parameter
 */
export function forbiddenFile(state: AclState, caller: Caller, paths: readonly string[]): Forbidden | undefined {
  if (!state.config.acls) return undefined;
  const denial = forbiddenSandboxes(state, caller);
  if (denial) return denial;
  // A request with several paths is rejected, because the agent might use a path that was not checked here.
  const [path = "", ...others] = paths;
  const [, frameworkId, executorId = ""] = /^.*?\/frameworks\/([^/]+)\/executors\/([^/]+)(?:\/|$)/.exec(path) ?? [];
  const isOwn = others.length === 0 && frameworkId === state.frameworkId && !path.split("/").includes("..");
  return isOwn
    ? forbidden(state, caller, "view_apps", aclIdOf(appIdOfExecutor(state, executorId)))
    : { kind: "forbidden", message: "With --acls, Marathon gives access only to the sandboxes of its own tasks" };
}

/** Returns an error if a rule for `access_sandboxes` names the caller and denies everything. `view_apps` is then not enough. */
export function forbiddenSandboxes({ config: { acls } }: Pick<AclState, "config">, { principal }: Caller): Forbidden | undefined {
  const action = "access_sandboxes";
  return acls && deniesExplicitly(acls, principal, action)
    ? { kind: "forbidden", message: denialMessage({ principal, action }) }
    : undefined;
}

function appIdOfExecutor({ instances }: AclState, executorId: string): string {
  return instances.get(instanceIdOfImportedExecutor(executorId))?.appId ?? appIdOfTask(executorId);
}

/** Returns a predicate for whether the caller may view the resource usage of a container. */
export function canViewStatistics(state: AclState, caller: Caller): (frameworkId: string, executorId: string) => boolean {
  if (!state.config.acls) return () => true;
  const canView = viewOf(state, caller);
  return (frameworkId, executorId) => frameworkId === state.frameworkId && canView(appIdOfExecutor(state, executorId));
}

/** A task's response to a check can reveal as much as its logs, so it needs the same permission. */
export function canViewOutput(state: Pick<AclState, "config">, caller: Caller): boolean {
  return forbiddenSandboxes(state, caller) === undefined;
}
