import { enqueueJob } from "../outbox/job-queue.ts";
import { extensionReviewIntervalMs, isExtended } from "../state/failover-progress.ts";
import { sliceOf } from "../state/flags.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { declareUnreachable } from "./removal-rate.ts";
import { markRecoveredUnreachable } from "./unreachable.ts";

/**
 * The number of agents that are marked unreachable in one slice. A slice takes a few milliseconds, because every framework is
 * notified about each agent.
 */
const sliceSize = 200;

/**
 * Called when --agent_reregister_timeout has passed since the election. Agents that are in the registry but have not reregistered
 * are marked unreachable. If more agents are missing than --recovery_agent_removal_limit allows, the master exits instead. In
 * that case the fault probably lies with the master, for example because it is partitioned from the network. With
 * --agent_removal_pause_threshold, the master keeps running and pauses the removals.
 */
export function recoveredAgentsTimedOut(turn: Turn): void {
  const { state } = turn;
  if (isExtended(state, "agent_reregister_timeout", turn.nowMs))
    return setTimer(turn, extensionReviewIntervalMs, { kind: "recoveredAgentsTimedOut" });
  const late = [...state.recoveredAgents.values()].filter(({ awaitsAdoption }) => !awaitsAdoption);
  const missing = late.length;
  if (missing === 0) return;
  const limit = state.flags.recoveryAgentRemovalLimit;
  const mayPause = state.flags.agentRemovalPauseThreshold !== undefined;
  if (!mayPause && missing > limit * state.recoveredAgentCount) {
    const message =
      `${missing} of ${state.recoveredAgentCount} agents in the registry did not reregister in time. This is more than ` +
      `--recovery_agent_removal_limit=${limit * 100}% allows. Check that agents can reach this master, or raise the limit`;
    turn.effects.push({ kind: "exit", message });
    return;
  }
  const isImmediate = state.flags.agentRemovalIntervalMs === undefined && !mayPause && !state.restartingAgents?.length;
  const limited = mayPause ? "unless too many are missing" : "one at a time (--agent_removal_rate_limit)";
  const next = isImmediate ? "now" : limited;
  log(turn, "warn", `${missing} agents in the registry did not reregister in time; marking them unreachable ${next}`);
  if (isImmediate) return markNextUnreachable(turn);
  const because = "the agent did not reregister in time after a master failover";
  for (const { id } of late) declareUnreachable(turn, id, { kind: "away", because });
}

/** Marks the next slice of recovered agents unreachable. */
export function markNextUnreachable(turn: Turn): void {
  const { recoveredAgents } = turn.state;
  let left = sliceOf(turn.state.flags, sliceSize);
  for (const { id, awaitsAdoption } of recoveredAgents.values()) {
    if (awaitsAdoption) continue;
    if (left-- === 0) return enqueueJob(turn, { kind: "markUnreachable" });
    markRecoveredUnreachable(turn, id);
  }
}
