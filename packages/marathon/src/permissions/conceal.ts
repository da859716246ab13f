/** Hides the IDs of apps, pods and groups in error messages if the caller may not view them. */
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, type MarathonAction, viewOf, type Caller } from "./permissions.ts";

type AclState = Pick<MarathonState, "config">;

/** A caller with the request that it sent. */
export interface Requester extends Caller {
  readonly path?: string;
  readonly body?: unknown;
  /** As in `ApiRequestEvent`. */
  readonly variableValues?: Readonly<Record<string, string>> | undefined;
}

/**
 * Like `forbidden`, but the error reveals the ID only to a caller who may see it. Use this for IDs that the caller may not know,
 * such as a member of a group or an app in a deployment.
 */
export function forbiddenMember(
  state: AclState,
  requester: Requester,
  action: MarathonAction,
  id: string,
): Forbidden | undefined {
  const refusal = forbidden(state, requester, action, id);
  return refusal && concealed(state, requester, action, id, refusal);
}

/** Returns `refusal` if the caller may see the ID. Otherwise returns an error that names only `action`. */
export function concealed(state: AclState, requester: Requester, action: string, id: string, refusal: Forbidden): Forbidden {
  if (viewOf(state, requester)(id) || isInRequest(requester, id)) return refusal;
  const subject = requester.principal === undefined ? "An unauthenticated client" : `Principal '${requester.principal}'`;
  return {
    kind: "forbidden",
    message: `${subject} is not authorized for ${action} of an app, pod or group that is not visible to this caller`,
  };
}

/** An ID that the caller sent can be repeated in an error without revealing anything. */
function isInRequest({ path = "", body }: Requester, id: string): boolean {
  if (`${path}/`.includes(`${id}/`)) return true;
  const text = JSON.stringify(body ?? null);
  return text.includes(`"id":"${id}"`) || text.includes(`"id":"${id.slice(1)}"`);
}

/**
 * Returns an error if the caller may neither view nor change an app. Call this before the stored definition is used, because
 * validation errors would reveal that definition. If the caller may view the app, the permission to change it is checked later,
 * and only if the request really changes the app.
 */
export function forbiddenIfHidden(state: AclState, caller: Caller, id: string, isNew: boolean): Forbidden | undefined {
  const refusal = forbidden(state, caller, isNew ? "create_apps" : "update_apps", id);
  return refusal && !viewOf(state, caller)(id) ? refusal : undefined;
}
