import { type AclAction, aclActionNames } from "./acl-actions.ts";
import { type AclRule, type Acls, allMachines, coversPrincipal } from "./decide.ts";

type Principal = string | undefined;

/** Returns a predicate for whether the rules that apply to a principal differ between two ACL files. */
export function changedPermissions(before: Acls, after: Acls): (principal: Principal) => boolean {
  if (before.permissive !== after.permissive) return () => true;
  const [rulesBefore, rulesAfter] = [rulesByPrincipal(before), rulesByPrincipal(after)];
  return (principal) => rulesBefore(principal) !== rulesAfter(principal);
}

interface IndexedRule {
  readonly position: number;
  readonly action: AclAction;
  readonly rule: AclRule;
}

/**
 * Returns a function that describes the effect of a principal's rules. The description omits the names of the principals, because
 * adding one does not affect the others. The rules are indexed, because a daemon can have connections from thousands of principals.
 */
function rulesByPrincipal({ rules }: Acls): (principal: Principal) => string {
  const named = new Map<Principal, IndexedRule[]>();
  const shared: IndexedRule[] = [];
  let position = 0;
  for (const action of aclActionNames) {
    for (const rule of rules[action] ?? []) {
      const indexed = { position: position++, action, rule };
      const { principals } = rule;
      if (typeof principals === "string" || principals.includes(allMachines)) shared.push(indexed);
      else for (const name of principals) (named.get(name) ?? named.set(name, []).get(name))?.push(indexed);
    }
  }
  return (principal) =>
    JSON.stringify(
      [...(named.get(principal) ?? []), ...shared.filter(({ rule }) => coversPrincipal(rule.principals, principal))]
        .sort((a, b) => a.position - b.position)
        .map(({ action, rule }) => [action, rule.principals === "NONE", rule.objects]),
    );
}
