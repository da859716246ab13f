import { type AclAction, type Acls, refusalText } from "@mesolite/http-api";

/** An action on an object that `--acls` may deny. */
export interface Permission {
  readonly action: AclAction;
  readonly object?: string | undefined;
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
  for (const permission of permissions) {
    const refusal = refusalText(acls, { ...permission, principal });
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
