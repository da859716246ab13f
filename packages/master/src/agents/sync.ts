import type { AgentTraits } from "@mesolite/allocator";
import { offerBan, syncOfferBan } from "../accounting/offer-ban.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { forgetDeclineFilters, rescindOffers } from "../offers/recover-offers.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, type Turn } from "../turn.ts";

/** Returns the agent properties, other than resources, that the allocator needs. */
export function traitsOf(agent: AgentRecord): AgentTraits {
  return {
    multiRole: agent.capabilities.has("MULTI_ROLE"),
    hierarchicalRole: agent.capabilities.has("HIERARCHICAL_ROLE"),
    region: agent.info.domain?.fault_domain?.region.name,
  };
}

/** Updates the allocator with a registered agent's current state. The resources allocated on the agent stay allocated. */
export function syncAgent(turn: Turn, agentId: string, attributesChanged = false): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent) return;
  turn.allocator.updateAgent(agentId, { total: agent.total, traits: traitsOf(agent), attributesChanged });
  syncOfferBan(turn, agentId);
  if (attributesChanged) forgetDeclineFilters(turn, offersOnAgent(turn, agentId));
}

/**
 * Applies --whitelist, at startup and whenever the file changes. Only agents on these hosts are offered; tasks on other agents
 * keep running.
 * @param hosts all hosts if absent
 */
export function applyWhitelist(turn: Turn, hosts: readonly string[] | undefined): void {
  const { state } = turn;
  state.whitelist = hosts && new Set(hosts);
  if (hosts?.length === 0) log(turn, "warn", "The --whitelist file lists no hosts, so no resources will be offered");
  else
    log(
      turn,
      "info",
      hosts
        ? `Offering resources only from the hosts in the --whitelist file (${hosts.length} listed)`
        : "No agent whitelist is in effect: offering resources from all agents",
    );
  for (const id of state.agents.keys()) syncOfferBan(turn, id);
  const isBanned = (agentId: string): boolean => {
    const agent = state.agents.get(agentId);
    return agent !== undefined && offerBan(state, agent) === "notListed";
  };
  rescindOffers(
    turn,
    [...state.offers.values()].filter(({ agentId }) => isBanned(agentId)),
  );
}
