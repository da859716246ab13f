import { type AclAction, aclActionNames } from "./acl-actions.ts";
import { type Acls, allowsAll, allowsSome, decide, denialMessage, refusalText } from "./decide.ts";

/** The cache size limit per action. A limit is needed because frameworks choose their own users and roles. */
const maxCached = 10_000;

/**
 * What one principal may see and do. Decisions are cached by action and object name, because an API response checks each of its
 * items, and 200,000 items may share only a few users and roles.
 */
export class Viewer {
  /** True if there are no ACLs, so views can skip filtering. */
  readonly seesAll: boolean;
  readonly #acls: Acls | undefined;
  readonly #principal: string | undefined;
  readonly #cache = new Map<AclAction, Map<string | undefined, boolean>>();

  /** @param acls if absent, everything is allowed */
  constructor(acls?: Acls, principal?: string) {
    this.seesAll = acls === undefined;
    this.#acls = acls;
    this.#principal = principal;
  }

  /** @param object absent if the action has no specific object */
  may(action: AclAction, object?: string): boolean {
    if (this.#acls === undefined) return true;
    const known = this.#cache.get(action) ?? new Map<string | undefined, boolean>();
    const cached = known.get(object);
    if (cached !== undefined) return cached;
    if (known.size >= maxCached) known.clear();
    const { isAllowed } = decide(this.#acls, { principal: this.#principal, action, object });
    this.#cache.set(action, known.set(object, isAllowed));
    return isAllowed;
  }

  /** Whether the action is allowed on every object. Use it when the object is unknown. */
  mayAlways(action: AclAction): boolean {
    return this.#acls === undefined || allowsAll(this.#acls, this.#principal, action);
  }

  /** Returns the actions that are denied to the principal on every object, so that the web UI can hide them. */
  lacks(): readonly AclAction[] {
    const acls = this.#acls;
    return acls ? aclActionNames.filter((action) => !allowsSome(acls, this.#principal, action)) : [];
  }

  /** Returns an error message that names the missing permission, or undefined if the action is allowed. */
  refusal(action: AclAction, object?: string): string | undefined {
    return this.#acls && refusalText(this.#acls, { principal: this.#principal, action, object });
  }

  /** Like {@link refusal}, for cases where the object is unknown. */
  refusalOfAll(action: AclAction): string | undefined {
    return this.mayAlways(action) ? undefined : denialMessage({ principal: this.#principal, action });
  }
}

/** The viewer to use when there are no ACLs. */
export const seesEverything = new Viewer();

/** Returns a function that caches one viewer per principal. */
export function viewersOf(acls: Acls | undefined): (principal: string | undefined) => Viewer {
  if (acls === undefined) return () => seesEverything;
  const known = new Map<string | undefined, Viewer>();
  return (principal) => {
    const viewer = known.get(principal) ?? new Viewer(acls, principal);
    if (known.size >= maxCached) known.clear();
    known.set(principal, viewer);
    return viewer;
  };
}
