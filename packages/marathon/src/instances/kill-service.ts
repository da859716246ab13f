import { defaultDrainSeconds } from "@mesolite/api";
import { recordKill } from "../endpoints/endpoint-records.ts";
import { mayHaveTraffic, serviceAppOf } from "../endpoints/endpoint-state.ts";
import { liveTasks } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { isKillRequested } from "../state/kill-state.ts";
import { clearTimer, setTimer, type Turn } from "../turn.ts";
import { killPolicyOf } from "./kill-policy.ts";

const retryTimer = "kill-retry";

/**
 * Kills a task. If a watcher may be sending traffic to it, the KILL waits until the instance has drained.
 * @param id an instance ID, or the ID of a task that belongs to no instance
 */
export function requestKill(turn: Turn, id: string): void {
  const { kills, instances } = turn.state;
  if (kills.draining.has(id)) return;
  const instance = isKillRequested(kills, id) ? undefined : instances.get(id);
  if (!instance || !startDrain(turn, instance)) killWithoutDrain(turn, id);
}

/** Kills a task without waiting for any watcher, even if the instance is draining. */
export function killWithoutDrain(turn: Turn, id: string): void {
  const { kills, instances } = turn.state;
  if (kills.inFlight.has(id)) return;
  const instance = instances.get(id);
  if (instance && !kills.draining.has(id)) recordKill(turn, instance, true);
  endDrain(turn, id);
  kills.waiting.add(id);
  sendKills(turn);
}

/** @returns false if the instance needs no draining */
function startDrain(turn: Turn, instance: Instance): boolean {
  const { state, nowMs } = turn;
  const { id, task } = instance;
  const app = state.services.watchers.size > 0 ? serviceAppOf(state, instance.appId) : undefined;
  if (!app || !task || app.drainSeconds === 0 || !mayHaveTraffic(state, app, instance)) return false;
  const untilMs = nowMs + (app.drainSeconds ?? defaultDrainSeconds) * 1000;
  state.kills.draining.set(id, { endpointId: task.id, untilMs, revision: Infinity, busyWatchers: new Set() });
  recordKill(turn, instance, true);
  setTimer(turn, `drain/${id}`, untilMs, { kind: "drainTimedOut", instanceId: id });
  return true;
}

function endDrain(turn: Turn, id: string): void {
  if (turn.state.kills.draining.delete(id)) clearTimer(turn, `drain/${id}`);
}

/** Cancels a pending kill. */
export function cancelKill(turn: Turn, id: string): void {
  const { kills, instances } = turn.state;
  const instance = instances.get(id);
  if (instance) recordKill(turn, instance, false);
  endDrain(turn, id);
  kills.waiting.delete(id);
  kills.inFlight.delete(id);
}

/** Called when the task has terminated or its instance has been expunged. */
export function killFinished(turn: Turn, id: string): void {
  const { shuttingDown, waiting, inFlight } = turn.state.kills;
  shuttingDown.delete(id);
  endDrain(turn, id);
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

/** Resends the kills that a new master has dropped. After a long failover, the backoff would delay them by up to a minute. */
export function resendKillsOn(turn: Turn, agentIds: ReadonlySet<string>): void {
  const { kills, instances } = turn.state;
  for (const id of kills.inFlight.keys()) if (agentIds.has(instances.get(id)?.agent?.agentId ?? "")) resendKill(turn, id);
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
      kill: {
        task_id: { value: taskId },
        agent_id: agentId === undefined ? undefined : { value: agentId },
        kill_policy: instance && killPolicyOf(turn.state, instance),
      },
    });
  }
  // Do not retry the kill of an unknown task. If the kill is lost, the master reports the task again during reconciliation.
  if (!instance) kills.inFlight.delete(id);
  return true;
}
