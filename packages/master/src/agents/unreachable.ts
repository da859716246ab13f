import { patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { resumeWhenRecovered } from "../offers/allocator-recovery.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { rescindAgentInverseOffers } from "../offers/inverse-offers.ts";
import { erase, keys, putUnreachable } from "../registry/registry.ts";
import { type AgentAdminState, adminStateOf } from "../state/agent.ts";
import { count, log, persist, setTimer, type Turn } from "../turn.ts";
import { removeAgent, notifyAgentLost } from "./remove.ts";
import { syncAgent } from "./sync.ts";
import { loseUncheckpointedTasks } from "./uncheckpointed-tasks.ts";

/**
 * Handles a broken link to an agent. Checkpointed tasks keep running. The agent is not offered until it reregisters, which it
 * must do within the timeout.
 */
export function agentDisconnected(turn: Turn, pid: string): void {
  const agent = turn.state.agents.get(turn.state.agentsByPid.get(pid) ?? "");
  if (!agent?.connected) return;
  log(turn, "warn", `Agent ${agent.id} at ${pid} (${agent.info.hostname}) disconnected`);
  patchAgent(turn, agent.id, { connected: false });
  syncAgent(turn, agent.id);
  for (const offer of offersOnAgent(turn, agent.id)) rescindOffer(turn, offer);
  rescindAgentInverseOffers(turn, agent.id);
  loseUncheckpointedTasks(turn, agent);
  setTimer(turn, turn.state.flags.agentReregisterTimeoutMs, { kind: "agentReregisterTimedOut", agentId: agent.id });
}

/** Marks a registered agent unreachable. Its tasks stay unreachable until it comes back. */
export function markUnreachable(turn: Turn, agentId: string, because: string): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent) return;
  recordUnreachable(turn, agentId, agent);
  count(turn, "slave_removals/reason_unhealthy");
  removeAgent(turn, agent, { state: "TASK_UNREACHABLE", reason: "REASON_AGENT_REMOVED", because });
}

/** Marks an agent from the registry as unreachable. The agent never reregistered with this master, so its tasks are unknown. */
export function markRecoveredUnreachable(turn: Turn, agentId: string): void {
  const agent = turn.state.recoveredAgents.get(agentId);
  if (!agent) return;
  turn.state.recoveredAgents.delete(agentId);
  recordUnreachable(turn, agentId, agent);
  count(turn, "recovery_slave_removals");
  count(turn, "slave_removals");
  count(turn, "slave_removals/reason_unhealthy");
  resumeWhenRecovered(turn);
  notifyAgentLost(turn, agentId);
}

function recordUnreachable(turn: Turn, id: string, adminState: AgentAdminState): void {
  const unreachable = { id, unreachableSinceMs: turn.nowMs, ...adminStateOf(adminState) };
  turn.state.unreachableAgents.set(id, unreachable);
  persist(turn, erase(keys.agent(id)), putUnreachable(unreachable));
}
