import { aclActionNames } from "./acl-actions.ts";
import { type AclEntity, type Acls, allMachines, coversPrincipal } from "./decide.ts";

type Principal = string | undefined;

/** Returns a predicate for whether the rules that apply to a principal differ between two ACL files. */
export function changedPermissions(before: Acls, after: Acls): (principal: Principal) => boolean {
  if (before.permissive !== after.permissive) return () => true;
  const [rulesBefore, rulesAfter] = [rulesByPrincipal(before), rulesByPrincipal(after)];
  return (principal) => rulesBefore(principal) !== rulesAfter(principal);
}

interface IndexedRule {
  readonly position: number;
  readonly principals: AclEntity;
  /** The effect of the rule. It omits the names of the principals, because adding one does not affect the others. */
  readonly text: string;
}

/** Indexes the rules by principal, because a daemon can have connections from thousands of principals. */
function rulesByPrincipal({ rules }: Acls): (principal: Principal) => string {
  const named = new Map<Principal, IndexedRule[]>();
  const shared: IndexedRule[] = [];
  let position = 0;
  for (const action of aclActionNames) {
    for (const { principals, objects } of rules[action] ?? []) {
      const rule = { position: position++, principals, text: JSON.stringify([action, principals === "NONE", objects]) };
      if (typeof principals === "string" || principals.includes(allMachines)) shared.push(rule);
      else for (const name of principals) named.set(name, [...(named.get(name) ?? []), rule]);
    }
  }
  return (principal) =>
    [...(named.get(principal) ?? []), ...shared.filter(({ principals }) => coversPrincipal(principals, principal))]
      .sort((a, b) => a.position - b.position)
      .map(({ text }) => text)
      .join();
}
