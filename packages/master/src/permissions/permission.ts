import { type AclAction, type Acls, refusalText } from "@mesolite/http-api";

/** Something that `--acls` may forbid: an action, and what it is done to. */
export interface Right {
  readonly action: AclAction;
  readonly object?: string | undefined;
}

/**
 * Why somebody must not do what takes these rights; undefined when it is allowed.
 * @param acls absent: everything is
 * @param principal who was authenticated; of a framework that need not be, who it says it is
 */
export function rightsProblem(
  acls: Acls | undefined,
  principal: string | undefined,
  rights: readonly Right[],
): string | undefined {
  if (acls === undefined) return undefined;
  for (const right of rights) {
    const refusal = refusalText(acls, { ...right, principal });
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
