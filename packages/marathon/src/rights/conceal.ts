/** Keeps the ids of apps, pods and groups that a caller may not view out of refusals. */
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, type MarathonAction, viewOf, type Visitor } from "./rights.ts";

type Ruled = Pick<MarathonState, "config">;

/** A caller with the request that it sent. */
export interface Requester extends Visitor {
  readonly path?: string;
  readonly body?: unknown;
}

/** Like `forbidden`, for an id that Marathon derived from the request, such as a member of a group or of a deployment. */
export function forbiddenMember(state: Ruled, requester: Requester, action: MarathonAction, id: string): Forbidden | undefined {
  const refusal = forbidden(state, requester, action, id);
  return refusal && concealed(state, requester, action, id, refusal);
}

/** Replaces a refusal about a hidden id with one that names only `action`. */
export function concealed(state: Ruled, requester: Requester, action: string, id: string, refusal: Forbidden): Forbidden {
  if (viewOf(state, requester)(id) || isInRequest(requester, id)) return refusal;
  const caller = requester.principal === undefined ? "An unauthenticated client" : `Principal '${requester.principal}'`;
  return { kind: "forbidden", message: `${caller} is not authorized for ${action} of an app, pod or group that it may not view` };
}

/** Repeating an id that the caller wrote reveals nothing. */
function isInRequest({ path = "", body }: Requester, id: string): boolean {
  if (`${path}/`.includes(`${id}/`)) return true;
  const text = JSON.stringify(body ?? null);
  return text.includes(`"id":"${id}"`) || text.includes(`"id":"${id.slice(1)}"`);
}

/**
 * Checks an id in a request before its stored definition is used, because validation errors would reveal that definition. An id that the
 * caller may view is checked later, and only if the request changes it.
 */
export function forbiddenIfHidden(state: Ruled, visitor: Visitor, id: string, isNew: boolean): Forbidden | undefined {
  const refusal = forbidden(state, visitor, isNew ? "create_apps" : "update_apps", id);
  return refusal && !viewOf(state, visitor)(id) ? refusal : undefined;
}
