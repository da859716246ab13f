import type { Amounts, ReasonCount } from "@mesolite/api";
import { subtractResources, unallocate } from "@mesolite/resources";
import type { Offer, Resource } from "@mesolite/wire";
import { reservedRole, unreserved } from "../matching/offer-pool.ts";

/** The resources that the master could currently offer to Marathon in one role. */
export interface AvailableCapacity {
  readonly role: string;
  readonly agents: readonly AgentCapacity[];
  /**
   * How much more the role may use across the cluster. `limitLeft` is the amount left until the role reaches its quota limit.
   * `headroomLeft` is the amount left until it would use resources that are guaranteed to other roles. Resources without a limit
   * are omitted.
   */
  readonly limitLeft: Amounts;
  readonly headroomLeft: Amounts;
  /** The agents that are never offered, regardless of their free resources. */
  readonly excluded: readonly ReasonCount[];
  /** Whether the master has preemptible roles. */
  readonly canPreempt?: boolean | undefined;
}

interface AgentCapacity {
  readonly offer: Offer;
  /** The agent's total resources. */
  readonly total: Amounts;
  /** The resources that tasks and executors hold. */
  readonly used: Amounts;
}

/** An agent in a simulated deployment. */
export interface SimulatedAgent {
  /** The offer at the start of the simulation. `left` has the remaining resources. */
  readonly offer: Offer;
  readonly total: Amounts;
  readonly used: Amounts;
  left: readonly Resource[];
}

/** Returns one simulated agent per real agent, with the resources that any of the roles may use. */
export function simulatedAgentsOf(capacities: readonly AvailableCapacity[]): SimulatedAgent[] {
  const sites = new Map<string, SimulatedAgent>();
  for (const { role, agents } of capacities) {
    for (const { offer, total, used } of agents) {
      const resources = unallocate(offer.resources ?? []);
      const known = sites.get(offer.agent_id.value);
      const own = (resource: Resource): boolean => role !== unreserved && reservedRole(resource) === role;
      // If the agent was already seen for another role, add only the resources that are reserved for this role. The unreserved
      // resources appear in the offer of every role and must not be counted twice.
      if (known) known.left = [...known.left, ...resources.filter(own)];
      else sites.set(offer.agent_id.value, { offer, total, used, left: resources });
    }
  }
  return [...sites.values()];
}

/** Returns the remaining resources of an agent as an offer to a role. */
export function offerOf({ offer, left }: SimulatedAgent, role: string): Offer {
  return { ...offer, resources: [...left], allocation_info: { role } };
}

export function take(site: SimulatedAgent, resources: readonly Resource[]): void {
  site.left = subtractResources(site.left, resources);
}

export function release(site: SimulatedAgent, resources: readonly Resource[]): void {
  site.left = [...site.left, ...resources];
}
