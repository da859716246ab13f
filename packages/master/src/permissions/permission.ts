import { type AclAction, type Acls, denialMessage, type TaskScope, Viewer } from "@mesolite/http-api";

/** An action on an object that `--acls` may deny. */
export interface Permission {
  readonly action: AclAction;
  readonly object?: string | undefined;
  /** Lets a rule match by `role:NAME` as well. */
  readonly scope?: TaskScope;
}

/**
 * Returns an error if the principal lacks one of the permissions.
 * @param acls if absent, everything is allowed
 * @param principal the authenticated principal, or the one that an unauthenticated framework declares
 */
export function permissionProblem(
  acls: Acls | undefined,
  principal: string | undefined,
  permissions: readonly Permission[],
): string | undefined {
  if (acls === undefined) return undefined;
  const viewer = new Viewer(acls, principal);
  const denied = permissions.find(({ action, object, scope }) => !viewer.may(action, object, scope));
  return denied && denialMessage({ ...denied, principal });
}
