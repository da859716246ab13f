import type { FrameworkInfo } from "@mesolite/wire";
import { type AclAction, aclActionNames, aclActions } from "./acl-actions.ts";
import { type Acls, allowsAll, allowsSome, coversPrincipal, decide, denialMessage } from "./decide.ts";
import { scopeMatcher, type TaskScope, teamOf } from "./task-scope.ts";
import { userOf } from "./users.ts";

/** The cache size limit per action. A limit is needed because frameworks choose their own users and roles. */
const maxCached = 10_000;

interface ScopedRule {
  readonly matches: (user: string | undefined, scope: TaskScope) => boolean;
  readonly isAllowed: boolean;
}

/**
 * What one principal may see and do. Decisions are cached by action and object name, because an API response checks each of its
 * items, and 200,000 items may share only a few users and roles.
 */
export class Viewer {
  /** True if there are no ACLs, so views can skip filtering. */
  readonly seesAll: boolean;
  readonly acls: Acls | undefined;
  readonly #principal: string | undefined;
  readonly #cache = new Map<AclAction, Map<string | undefined, boolean>>();
  readonly #scopedRules = new Map<AclAction, readonly ScopedRule[]>();

  /** @param acls if absent, everything is allowed */
  constructor(acls?: Acls, principal?: string) {
    this.seesAll = acls === undefined;
    this.acls = acls;
    this.#principal = principal;
  }

  /**
   * @param object absent if the action has no specific object
   * @param scope given if the object is the user of a task
   */
  may(action: AclAction, object?: string, scope?: TaskScope): boolean {
    if (this.acls === undefined) return true;
    if (scope) for (const rule of this.#scopedRulesOf(action)) if (rule.matches(object, scope)) return rule.isAllowed;
    const known = this.#cache.get(action) ?? new Map<string | undefined, boolean>();
    const cached = known.get(object);
    if (cached !== undefined) return cached;
    if (known.size >= maxCached) known.clear();
    // A task must not match the entry of a group or role by naming it as its user.
    const isEntry = aclActions[action].member === "users" && scopeMatcher(object ?? "") !== undefined;
    const { isAllowed } = decide(this.acls, { principal: this.#principal, action, object: isEntry ? undefined : object });
    this.#cache.set(action, known.set(object, isAllowed));
    return isAllowed;
  }

  /** Whether the decision for a task depends on more than its user. */
  usesScopes(action: AclAction): boolean {
    return this.#scopedRulesOf(action).length > 0;
  }

  /** Whether the principal may view only the tasks of certain groups or roles, as the member of a team does. */
  get isConfined(): boolean {
    return this.usesScopes("view_tasks");
  }

  /** The member of a team needs `view_frameworks` for Marathon's framework, which must not reveal those of other teams. */
  seesFramework(framework: Pick<FrameworkInfo, "user" | "labels">): boolean {
    const [user, role] = [userOf(framework.user), this.isConfined ? teamOf(framework) : undefined];
    return this.may("view_frameworks", user) && (role === undefined || this.may("view_tasks", user, { role }));
  }

  /** Returns the principal's rules up to the last one that lists a group or a role. */
  #scopedRulesOf(action: AclAction): readonly ScopedRule[] {
    const known = this.#scopedRules.get(action);
    if (known) return known;
    const own = (this.acls?.rules[action] ?? []).filter(({ principals }) => coversPrincipal(principals, this.#principal));
    const last = own.findLastIndex(({ objects }) => typeof objects !== "string" && objects.some(scopeMatcher));
    const rules = own.slice(0, last + 1).map(({ principals, objects }): ScopedRule => {
      const isAllowed = principals !== "NONE" && objects !== "NONE";
      if (typeof objects === "string") return { matches: () => true, isAllowed };
      const entries = objects.map((entry) => ({ entry, covers: scopeMatcher(entry) }));
      return { matches: (user, scope) => entries.some(({ entry, covers }) => covers?.(scope) ?? entry === user), isAllowed };
    });
    this.#scopedRules.set(action, rules);
    return rules;
  }

  /** Whether the action is allowed on every object. Use it when the object is unknown. */
  mayAlways(action: AclAction): boolean {
    return this.acls === undefined || allowsAll(this.acls, this.#principal, action);
  }

  /** Returns the actions that are denied to the principal on every object, so that the web UI can hide them. */
  lacks(): readonly AclAction[] {
    const acls = this.acls;
    return acls ? aclActionNames.filter((action) => !allowsSome(acls, this.#principal, action)) : [];
  }

  /** Returns an error message that names the missing permission, or undefined if the action is allowed. */
  refusal(action: AclAction, object?: string, scope?: TaskScope): string | undefined {
    if (this.may(action, object, scope)) return undefined;
    const request = { principal: this.#principal, action };
    return scope && this.usesScopes(action)
      ? `${denialMessage(request)}: the task is outside the principal's groups and roles`
      : denialMessage({ ...request, object });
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
