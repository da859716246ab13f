import { patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { rescindOffer } from "../offers/give-back.ts";
import { withdrawFrom } from "../offers/inverse-offers.ts";
import { putAgent, putUnreachable } from "../registry/registry.ts";
import { type AgentOrders, ordersOf } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import { persist, type Turn } from "../turn.ts";
import { syncAgent } from "./sync.ts";

/** What operators have decided about an agent, also about one that is away; undefined for one that is unknown or gone. */
export function ordersFor({ agents, recoveredAgents, unreachableAgents }: MasterState, id: string): AgentOrders | undefined {
  return agents.get(id) ?? recoveredAgents.get(id) ?? unreachableAgents.get(id);
}

/**
 * Enters a new decision about an agent. From one that is deactivated, offers are taken back; what is left of an ACCEPT under way stays, unless
 * the agent is drained: a task that comes after the kills would stay for ever.
 */
export function giveOrders(turn: Turn, id: string, given: AgentOrders): void {
  const orders = ordersOf(given); // Also that there is no drain any more.
  const { agents, recoveredAgents, unreachableAgents } = turn.state;
  const [agent, recovered, unreachable] = [agents.get(id), recoveredAgents.get(id), unreachableAgents.get(id)];
  if (agent) {
    persist(turn, putAgent({ id, info: agent.info, ...orders }));
    patchAgent(turn, id, orders);
    syncAgent(turn, id);
    if (!orders.deactivated) return;
    withdrawFrom(turn, id);
    for (const offer of offersOnAgent(turn, id)) if (!offer.accepted || orders.drain) rescindOffer(turn, offer);
  } else if (recovered) {
    persist(turn, putAgent({ ...recovered, ...orders }));
    recoveredAgents.set(id, { ...recovered, ...orders });
  } else if (unreachable) {
    persist(turn, putUnreachable({ ...unreachable, ...orders }));
    unreachableAgents.set(id, { ...unreachable, ...orders });
  }
}
