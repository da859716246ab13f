import type { Removal } from "../state/agent.ts";
import { awaitsFailover } from "../state/failover-progress.ts";
import { count, log, setTimer, type Turn } from "../turn.ts";
import { adminStateFor } from "./admin-state.ts";
import { updateRemovalPause } from "./removal-pause.ts";
import { markRecoveredUnreachable, markUnreachable } from "./unreachable.ts";

// Implements --agent_removal_rate_limit. When many agents appear lost at the same time, a network problem is the likely cause.
// They are therefore marked unreachable one at a time, and an agent that responds before its scheduled removal keeps its tasks.

/** The interval at which a pause of removals is reviewed. */
const pauseReviewIntervalMs = 1_000;

/** Marks an agent unreachable, either immediately or when the rate limit and --agent_removal_pause_threshold allow. */
export function declareUnreachable(turn: Turn, agentId: string, removal: Removal): void {
  const { removals, flags } = turn.state;
  if (removals.has(agentId)) return;
  count(turn, "slave_unreachable_scheduled");
  const isImmediate = flags.agentRemovalIntervalMs === undefined && flags.agentRemovalPauseThreshold === undefined;
  if (isImmediate && !isExcused(turn, agentId, removal)) return complete(turn, agentId, removal);
  removals.set(agentId, removal);
  // During a pause, the next review is already scheduled.
  if (removals.size === 1 && !turn.state.removalPause) wakeForNext(turn);
}

/**
 * Cancels the scheduled removal of an agent that proved to be alive.
 * @param kind the kind of removal to cancel; any kind if absent
 */
export function cancelRemoval(turn: Turn, agentId: string, kind?: Removal["kind"]): void {
  const { removals } = turn.state;
  const removal = removals.get(agentId);
  if (!removal || (kind !== undefined && removal.kind !== kind)) return;
  removals.delete(agentId);
  count(turn, "slave_unreachable_canceled");
  log(turn, "info", `Agent ${agentId} reconnected before it was marked unreachable`);
}

/** Performs the next scheduled removal. */
export function removeNext(turn: Turn): void {
  const { state, nowMs } = turn;
  const isPaused = updateRemovalPause(turn);
  // A pause protects running tasks. The operator has already given up those of a drained agent.
  const isDue = (id: string, removal: Removal): boolean =>
    Boolean(!isPaused || adminStateFor(state, id)?.drain) && !isExcused(turn, id, removal);
  let next: [string, Removal] | undefined;
  for (const entry of state.removals) {
    if (!isDue(...entry)) continue;
    next = entry;
    break;
  }
  if (!next)
    return isPaused || state.removals.size > 0 ? setTimer(turn, pauseReviewIntervalMs, { kind: "removalDue" }) : undefined;
  const [agentId, removal] = next;
  state.removals.delete(agentId);
  state.nextRemovalAtMs = nowMs + (state.flags.agentRemovalIntervalMs ?? 0);
  complete(turn, agentId, removal);
  if (state.removals.size > 0 || isPaused) wakeForNext(turn);
}

/** Whether the agent's silence has a known cause that is about to pass. */
function isExcused({ state, nowMs }: Turn, agentId: string, removal: Removal): boolean {
  return state.restartingAgents?.includes(agentId) === true || awaitsFailover(state, removal, nowMs);
}

function wakeForNext(turn: Turn): void {
  setTimer(turn, Math.max(0, turn.state.nextRemovalAtMs - turn.nowMs), { kind: "removalDue" });
}

function complete(turn: Turn, agentId: string, { because }: Removal): void {
  count(turn, "slave_unreachable_completed");
  if (turn.state.agents.has(agentId)) markUnreachable(turn, agentId, because);
  else markRecoveredUnreachable(turn, agentId);
}
