import type { MasterState } from "../state/master-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";

// Pauses offers after a failover until most agents have reregistered, if any quota is set. Otherwise the first agents could all
// be allocated beyond quota, because other roles' guarantees would look unsatisfiable.

export function pauseForRecovery(turn: Turn): void {
  const { state, allocator } = turn;
  const needed = neededAgents(state);
  if (state.quotas.size === 0 || needed === 0) return;
  allocator.pause();
  setTimer(turn, state.flags.allocatorRecoveryTimeoutMs, { kind: "allocatorRecoveryTimedOut" });
  const all = state.recoveredAgentCount;
  log(turn, "info", `Quotas are set, so offers are paused until ${needed} agents have registered (the registry lists ${all})`);
}

/** Called when an agent is added, or when an agent in the registry is known not to return. */
export function resumeWhenRecovered({ state, allocator }: Turn): void {
  if (!allocator.isPaused) return;
  const settled = state.recoveredAgentCount - state.recoveredAgents.size;
  // New agents count too, because they may replace old ones that never come back.
  if (Math.max(settled, state.agents.size) >= neededAgents(state)) allocator.resume();
}

/** Rounded down, so that one missing agent does not block a cluster of two. */
function neededAgents({ flags, recoveredAgentCount }: MasterState): number {
  return Math.floor(flags.allocatorAgentRecoveryFactor * recoveredAgentCount);
}
