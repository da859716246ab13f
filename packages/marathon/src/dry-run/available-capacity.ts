import type { Amounts, ReasonCount } from "@mesolite/api";
import { subtractResources, unallocate } from "@mesolite/resources";
import type { Offer, Resource } from "@mesolite/wire";
import { reservedRole, unreserved } from "../matching/offer-pool.ts";

/** What a master could offer Marathon in one role, were it asked now. */
export interface Prospects {
  readonly role: string;
  readonly agents: readonly Prospect[];
  /** What quota leaves the role over all agents, and what guarantees of other roles leave; only what is limited. */
  readonly limitLeft: Amounts;
  readonly headroomLeft: Amounts;
  /** Agents that are not offered, however much is free there. */
  readonly excluded: readonly ReasonCount[];
}

interface Prospect {
  readonly offer: Offer;
  /** All that the agent has. */
  readonly total: Amounts;
}

/** An agent while launches are rehearsed on it. */
export interface Site {
  /** Whose resources are those of the beginning. */
  readonly offer: Offer;
  readonly total: Amounts;
  left: readonly Resource[];
}

/** One for each agent, with what any of the roles may have of it. */
export function sitesOf(prospects: readonly Prospects[]): Site[] {
  const sites = new Map<string, Site>();
  for (const { role, agents } of prospects) {
    for (const { offer, total } of agents) {
      const resources = unallocate(offer.resources ?? []);
      const known = sites.get(offer.agent_id.value);
      const own = (resource: Resource): boolean => role !== unreserved && reservedRole(resource) === role;
      // What nobody has reserved stands in the offers of all roles.
      if (known) known.left = [...known.left, ...resources.filter(own)];
      else sites.set(offer.agent_id.value, { offer, total, left: resources });
    }
  }
  return [...sites.values()];
}

/** What is left of an agent, as the offer of a role. */
export function offerOf({ offer, left }: Site, role: string): Offer {
  return { ...offer, resources: [...left], allocation_info: { role } };
}

export function take(site: Site, resources: readonly Resource[]): void {
  site.left = subtractResources(site.left, resources);
}

export function giveBack(site: Site, resources: readonly Resource[]): void {
  site.left = [...site.left, ...resources];
}
