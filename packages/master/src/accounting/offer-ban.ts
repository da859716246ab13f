import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";

/** Why an agent is not offered to any framework, regardless of its free resources. */
export type OfferBan = "notConnected" | "shuttingDown" | "deactivated" | "draining" | "drained" | "notListed" | "manyExecutors";

/** Returns undefined if the agent may be offered. */
export function offerBan(
  state: MasterState,
  { id, info, connected, deactivated, drain, isShuttingDown }: AgentRecord,
): OfferBan | undefined {
  if (drain) return drain.state === "DRAINED" ? "drained" : "draining"; // Checked first, because a drain still applies after the agent reconnects.
  if (!connected) return "notConnected";
  if (isShuttingDown) return "shuttingDown";
  if (deactivated) return "deactivated";
  if (state.whitelist?.has(info.hostname) === false) return "notListed";
  const maxExecutors = state.flags.maxExecutorsPerAgent;
  return maxExecutors !== undefined && executorsOn(state, id) >= maxExecutors ? "manyExecutors" : undefined;
}

function executorsOn({ executors }: MasterState, agentId: string): number {
  let count = 0;
  for (const byId of executors.get(agentId)?.values() ?? []) count += byId.size;
  return count;
}

/** Activates or deactivates the agent in the allocator. Must be called whenever an input of `offerBan` changes. */
export function syncOfferBan(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) turn.allocator.setAgentActive(agentId, offerBan(turn.state, agent) === undefined);
}

/** Call when the number of executors changes. Does nothing unless `maxExecutorsPerAgent` is set. */
export function syncExecutorCount(turn: Turn, agentId: string): void {
  if (turn.state.flags.maxExecutorsPerAgent !== undefined) syncOfferBan(turn, agentId);
}
