import { patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { rescindAgentInverseOffers } from "../offers/inverse-offers.ts";
import { putAgent, putUnreachable } from "../registry/registry.ts";
import { type AgentAdminState, adminStateOf } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import { persist, type Turn } from "../turn.ts";
import { syncAgent } from "./sync.ts";

/**
 * Returns the state that operators have set on an agent (deactivation, drain). This also works for recovered and unreachable
 * agents. Returns undefined if the agent is unknown or gone.
 */
export function adminStateFor(
  { agents, recoveredAgents, unreachableAgents }: MasterState,
  id: string,
): AgentAdminState | undefined {
  return agents.get(id) ?? recoveredAgents.get(id) ?? unreachableAgents.get(id);
}

/**
 * Stores the state that operators have set on an agent. Deactivating an agent rescinds its offers. A drain also rescinds the
 * unused resources of an ACCEPT in progress. Otherwise, that ACCEPT could launch a task after the drain has killed the agent's
 * tasks, and the new task would never be stopped.
 */
export function setAdminState(turn: Turn, id: string, given: AgentAdminState): void {
  const adminState = adminStateOf(given); // Also clears the drain if `given` has none.
  const { agents, recoveredAgents, unreachableAgents } = turn.state;
  const [agent, recovered, unreachable] = [agents.get(id), recoveredAgents.get(id), unreachableAgents.get(id)];
  if (agent) {
    persist(turn, putAgent({ id, info: agent.info, ...adminState }));
    patchAgent(turn, id, adminState);
    syncAgent(turn, id);
    if (!adminState.deactivated) return;
    rescindAgentInverseOffers(turn, id);
    for (const offer of offersOnAgent(turn, id)) if (!offer.accepted || adminState.drain) rescindOffer(turn, offer);
  } else if (recovered) {
    persist(turn, putAgent({ ...recovered, ...adminState }));
    recoveredAgents.set(id, { ...recovered, ...adminState });
  } else if (unreachable) {
    persist(turn, putUnreachable({ ...unreachable, ...adminState }));
    unreachableAgents.set(id, { ...unreachable, ...adminState });
  }
}
