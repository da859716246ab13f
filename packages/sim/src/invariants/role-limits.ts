import type { MasterState } from "@mesolite/master";
import { topLevelRole } from "@mesolite/resources";
import { Violation } from "../violation.ts";
import { type Amounts, amounts, scalars, thousandths } from "./amounts.ts";

/** The part of the master's state that the check reads. */
export type LimitsView = Pick<MasterState, "agents" | "offers" | "quotas">;

/**
 * Checks that no new offer takes a role, with its sub-roles, above its quota limit. For each resource in the offer, the role's allocation on all
 * registered agents, including the offer, must be within the limit. A role can still exceed a limit if the limit is lowered or an
 * agent returns with tasks. As in Mesos, nothing is revoked then, but the role gets no more offers.
 * @param known the IDs of the offers that existed before the current event
 */
export function checkRoleLimits(state: LimitsView, known: ReadonlySet<string>): void {
  for (const offer of state.offers.values()) {
    const role = topLevelRole(offer.role);
    const limits = known.has(offer.id) ? undefined : state.quotas.get(role)?.limits;
    if (!limits) continue;
    const held = heldBy(state, role);
    const offered = amounts(offer.resources);
    for (const name of scalars) {
      const value = limits[name]?.value ?? Infinity;
      const holds = held[name];
      if (offered[name] > 0 && holds > thousandths(value))
        throw new Violation(
          "limit",
          `offer ${offer.id} raises the allocation of role ${role} to ${holds / 1000} ${name}, but the role's limit is ${value}`,
        );
    }
  }
}

function heldBy({ agents }: LimitsView, role: string): Amounts {
  const resources = [...agents.values()].flatMap((agent) => [...agent.used, ...agent.offered]);
  return amounts(resources.filter((resource) => topLevelRole(resource.allocation_info?.role ?? "") === role));
}
