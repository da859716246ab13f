import { type Operation, permissionsOf } from "@mesolite/api";
import { allowsSome, denialMessage } from "@mesolite/http-api";
import type { Caller } from "../permissions/permissions.ts";
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { findRoute, normalizePath } from "./find-route.ts";

/** Returns the row of the core's route table that a request is for. */
export function operationAt(method: string, path: string): Operation | undefined {
  const found = findRoute(method === "HEAD" ? "GET" : method, normalizePath(path));
  return found.kind === "found" ? found.route.operation : undefined;
}

/** Returns an error if no body could make the request permitted, so that the server need not read it. The handler checks the rest. */
export function forbiddenWhateverBody(
  { config: { acls } }: Pick<MarathonState, "config">,
  { principal }: Caller,
  operation: Operation,
): Forbidden | undefined {
  const actions = permissionsOf(operation);
  const [action] = actions;
  if (!acls || action === undefined || actions.some((one) => allowsSome(acls, principal, one))) return undefined;
  return { kind: "forbidden", message: denialMessage({ principal, action }) };
}
