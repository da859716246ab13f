import { liveTasks } from "../model/containers.ts";
import { hasLiveTask } from "../model/instance.ts";
import { setTimer, type Turn } from "../turn.ts";

const retryTimer = "kill-retry";

/** @param id an instance ID, or the ID of a task that belongs to no instance */
export function requestKill(turn: Turn, id: string): void {
  const { waiting, inFlight } = turn.state.kills;
  if (inFlight.has(id)) return;
  waiting.add(id);
  sendKills(turn);
}

/** Cancels a pending kill. */
export function cancelKill({ state: { kills } }: Turn, id: string): void {
  kills.waiting.delete(id);
  kills.inFlight.delete(id);
}

/** Called when the task has terminated or its instance has been expunged. */
export function killFinished(turn: Turn, id: string): void {
  const { waiting, inFlight } = turn.state.kills;
  waiting.delete(id);
  if (inFlight.delete(id)) {
    turn.state.counters["tasks.killed"]++;
    sendKills(turn);
  }
}

/** Sends queued kills up to the in-flight limit. Nothing is sent while Marathon is disconnected. */
export function sendKills(turn: Turn): void {
  const { state, nowMs } = turn;
  if (!state.isSubscribed) return;
  const { waiting, inFlight } = state.kills;
  const wasIdle = inFlight.size === 0;
  for (const id of waiting) {
    if (inFlight.size >= state.config.killChunkSize) break;
    waiting.delete(id);
    inFlight.set(id, nowMs);
    sendKill(turn, id);
  }
  if (wasIdle && inFlight.size > 0) setRetryTimer(turn);
}

/**
 * The minimum delay before a KILL is retried. A newly elected master drops kills for agents that have not reregistered yet, which
 * takes a few seconds.
 */
const firstRetryMs = 1_000;

/**
 * Returns how long to wait before retrying a KILL. The delay equals the time between Marathon's subscription to the master and the
 * last KILL. This gives an exponential backoff, with retries 1, 2, 4, ... seconds after the subscription. The delay is capped at
 * `killRetryTimeoutMs`.
 */
function retryDelayMs({ state }: Turn, sentAtMs: number): number {
  return Math.min(Math.max(sentAtMs - state.kills.subscribedAtMs, firstRetryMs), state.config.killRetryTimeoutMs);
}

function setRetryTimer(turn: Turn): void {
  setTimer(turn, retryTimer, turn.nowMs + retryDelayMs(turn, turn.nowMs), { kind: "killRetry" });
}

export function retryKills(turn: Turn): void {
  const { state, nowMs } = turn;
  const { inFlight } = state.kills;
  if (inFlight.size === 0) return;
  if (state.isSubscribed) {
    for (const [id, sentAtMs] of inFlight) if (sentAtMs + retryDelayMs(turn, sentAtMs) <= nowMs) resendKill(turn, id);
  }
  setRetryTimer(turn);
}

/**
 * Resends the in-flight kills after a reconnect, because they may have been lost with the connection. The in-flight limit still
 * applies.
 */
export function resumeKills(turn: Turn): void {
  const { kills } = turn.state;
  kills.subscribedAtMs = turn.nowMs;
  for (const id of kills.inFlight.keys()) resendKill(turn, id);
  if (kills.inFlight.size > 0) setRetryTimer(turn);
  sendKills(turn);
}

function resendKill(turn: Turn, id: string): void {
  const { inFlight } = turn.state.kills;
  inFlight.set(id, turn.nowMs);
  if (!sendKill(turn, id)) inFlight.delete(id);
}

/**
 * Sends KILL for the live tasks of an instance, or returns false if it has none. `id` may also be the ID of a task that belongs
 * to no instance. Such a kill is sent once and is not retried.
 */
function sendKill(turn: Turn, id: string): boolean {
  const { instances, kills } = turn.state;
  const instance = instances.get(id);
  if (instance && !hasLiveTask(instance)) return false;
  const agentId = instance?.agent?.agentId;
  for (const taskId of instance ? liveTasks(instance).map((task) => task.id) : [id]) {
    turn.call({
      type: "KILL",
      kill: { task_id: { value: taskId }, agent_id: agentId === undefined ? undefined : { value: agentId } },
    });
  }
  // Do not retry the kill of an unknown task. If the kill is lost, the master reports the task again during reconciliation.
  if (!instance) kills.inFlight.delete(id);
  return true;
}
