import { extensionReviewIntervalMs, isExtended } from "../state/failover-progress.ts";
import type { MasterState } from "../state/master-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";

// If any quota is set, this function pauses offers after a failover until most agents have reregistered. Until then, the allocator
// sees only a part of the cluster. It could wrongly conclude that some guarantees cannot be satisfied. It could also allocate all
// of the known agents to roles beyond their quota.

export function pauseForRecovery(turn: Turn): void {
  const { state, allocator } = turn;
  const needed = neededAgents(state);
  if (state.quotas.size === 0 || needed === 0) return;
  allocator.pause();
  setTimer(turn, state.flags.allocatorRecoveryTimeoutMs, { kind: "allocatorRecoveryTimedOut" });
  const all = state.recoveredAgentCount;
  log(turn, "info", `Quotas are set, so offers are paused until ${needed} agents have registered (the registry lists ${all})`);
}

export function allocatorRecoveryTimedOut(turn: Turn): void {
  if (turn.allocator.isPaused && isExtended(turn.state, "allocator_recovery_timeout", turn.nowMs))
    setTimer(turn, extensionReviewIntervalMs, { kind: "allocatorRecoveryTimedOut" });
  else turn.allocator.resume();
}

/**
 * Resumes offers once enough agents are accounted for. Called when an agent is added, or when it becomes clear that an agent in
 * the registry will not return.
 */
export function resumeWhenRecovered({ state, allocator }: Turn): void {
  if (!allocator.isPaused) return;
  const settled = state.recoveredAgentCount - state.recoveredAgents.size;
  // New agents count too, because they may replace old ones that never come back.
  if (Math.max(settled, state.agents.size) >= neededAgents(state)) allocator.resume();
}

/**
 * Returns the number of agents needed to resume offers. It is rounded down, so that one missing agent does not block a cluster of
 * two.
 */
function neededAgents({ flags, recoveredAgentCount }: MasterState): number {
  return Math.floor(flags.allocatorAgentRecoveryFactor * recoveredAgentCount);
}
