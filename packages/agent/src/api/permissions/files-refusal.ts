import type { ApiContext } from "../context.ts";
import { resolveFilesPath, sandboxOwnerAt } from "../../sandboxes/files-path.ts";
import { scopeOfSummary, usersOfSummary } from "../../sandboxes/sandbox-summary.ts";
import { scopeOf, userOfContainer, usersOfSandbox } from "./users.ts";

const log = "/slave/log";

/**
 * Authorizes access to a path of the `/files` endpoints. Returns a message that names the missing permission, or undefined if
 * access is allowed or the path does not exist.
 */
export function filesRefusal(context: Pick<ApiContext, "state" | "called" | "viewer">, path: string): string | undefined {
  const { state, viewer } = context;
  if (viewer.seesAll) return undefined;
  const plain = `/${path
    .split("/")
    .filter((segment) => segment !== "" && segment !== ".")
    .join("/")}`;
  if (plain === log || plain.startsWith(`${log}/`)) return viewer.refusal("access_mesos_logs");
  const target = resolveFilesPath(state, plain);
  if (target?.kind !== "sandbox") return undefined;
  const owner = sandboxOwnerAt(state, plain);
  const users = owner ? usersOfSandbox(context, owner, target.nested) : usersWithoutOwner(context, target.root, target.nested);
  if (users.length === 0) return viewer.refusalOfAll("access_sandboxes");
  const scope = owner ? scopeOf(state, owner) : scopeOfSummary(state.gc.get(target.root)?.summary);
  return users.map((user) => viewer.refusal("access_sandboxes", user, scope)).find((refusal) => refusal !== undefined);
}

/** Returns the users of a standalone container's sandbox, or of a sandbox whose executor the API no longer shows. */
function usersWithoutOwner(
  context: Pick<ApiContext, "state" | "called">,
  root: string,
  nested: string | undefined,
): readonly string[] {
  const completed = context.state.gc.get(root);
  if (completed) return usersOfSummary(completed.summary, nested);
  return [userOfContainer(context, root.slice(root.lastIndexOf("/") + 1))].filter((user) => user !== undefined);
}
