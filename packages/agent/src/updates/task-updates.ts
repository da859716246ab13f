import { sameBytes } from "@mesolite/base";
import { internal, isTerminal } from "@mesolite/wire";
import type { AgentState, UpdateStream } from "../state/agent-state.ts";
import { taskIdOf, type TaskRecord, type TaskRun } from "../state/task-run.ts";
import { clearTimer, log, put, send, setTimer, type Turn } from "../state/turn.ts";
import { updateKey } from "../store/store-keys.ts";

/** The retry intervals for unacknowledged updates, as in Apache Mesos. */
export const firstRetryMs = 10_000;
export const maxRetryMs = 10 * 60_000;
/**
 * If a task has more pending updates than this, updates are merged: a new update replaces the latest pending update if both have
 * the same state. This keeps a flapping health check from filling the disk.
 */
const collapseAbove = 64;
/**
 * The maximum length of a task's status list in API responses and registrations. The limit is rarely reached, because there are
 * few states and a repeated state replaces the previous status.
 */
const maxStatuses = 16;

export function streamKey(frameworkId: string, taskId: string): string {
  return `${frameworkId}/${taskId}`;
}

/** Queues an update until it is acknowledged. It is sent immediately if the task has no other update in flight. */
export function enqueueUpdate(turn: Turn, update: internal.StatusUpdate): void {
  const frameworkId = update.framework_id.value;
  const taskId = update.status.task_id.value;
  const key = streamKey(frameworkId, taskId);
  const previous = turn.state.streams.get(key);
  const stream = previous ? appended(turn, previous, update) : newStream(frameworkId, taskId, update);
  const added = stream.pending.at(-1);
  if (added) put(turn, updateKey(frameworkId, taskId, added.sequence), internal.StatusUpdate.encode(added.update));
  turn.state.streams.set(key, stream);
  turn.state.counters.validStatusUpdates++;
  count(turn.state, update);
  if (isTerminal(update.status.state)) logTerminalStatus(turn, update);
  if (!previous) sendHead(turn, stream);
}

/** Logs a task's terminal status, so that operators can also find it in the agent's log. */
function logTerminalStatus(turn: Turn, { status: { task_id, state, message = "" }, framework_id }: internal.StatusUpdate): void {
  const isExpected = state === "TASK_FINISHED" || state === "TASK_KILLED";
  // Log only the first line of the message. The remaining lines are statistics.
  const [why = ""] = message.split("\n", 1);
  const text = `Task ${task_id.value} of framework ${framework_id.value} has terminated: ${state}${why === "" ? "" : `, ${why}`}`;
  log(turn, isExpected ? "info" : "warn", text);
}

function newStream(frameworkId: string, taskId: string, update: internal.StatusUpdate): UpdateStream {
  return { frameworkId, taskId, pending: [{ sequence: 0, update }], retryMs: firstRetryMs };
}

function appended(turn: Turn, stream: UpdateStream, update: internal.StatusUpdate): UpdateStream {
  const newest = stream.pending.at(-1);
  const sequence = (newest?.sequence ?? -1) + 1;
  const collapses = stream.pending.length > collapseAbove && newest?.update.status.state === update.status.state;
  if (!collapses || !newest) return { ...stream, pending: [...stream.pending, { sequence, update }] };
  put(turn, updateKey(stream.frameworkId, stream.taskId, newest.sequence), undefined);
  return { ...stream, pending: [...stream.pending.slice(0, -1), { sequence, update }] };
}

function count(state: AgentState, update: internal.StatusUpdate): void {
  const counters = state.counters;
  switch (update.status.state) {
    case "TASK_FINISHED":
      counters.tasksFinished++;
      break;
    case "TASK_FAILED":
      counters.tasksFailed++;
      break;
    case "TASK_KILLED":
      counters.tasksKilled++;
      break;
    case "TASK_LOST":
      counters.tasksLost++;
      break;
    case "TASK_GONE":
      counters.tasksGone++;
      break;
    default:
      break;
  }
}

/**
 * Adds a status to the task's record. As in {@link withForwarded}, the fields are listed explicitly because an object built by
 * spreading takes 50% more memory.
 */
export function withStatus(task: TaskRecord, update: internal.StatusUpdate): TaskRecord {
  const { info, frameworkId, executorId, forwarded } = task;
  const status = update.status.data === undefined ? update.status : { ...update.status, data: undefined };
  const last = task.statuses.at(-1);
  const kept = last?.state === status.state ? task.statuses.slice(0, -1) : task.statuses;
  return { info, frameworkId, executorId, state: status.state, statuses: [...kept, status].slice(-maxStatuses), forwarded };
}

function withForwarded(
  { info, frameworkId, executorId, state, statuses }: TaskRecord,
  { status, uuid }: internal.StatusUpdate,
): TaskRecord {
  const forwarded = statuses.find((kept) => kept.uuid === uuid) ?? { state: status.state, uuid };
  return { info, frameworkId, executorId, state, statuses, forwarded };
}

/**
 * Sends a task's oldest update and sets its retry timer. Nothing is sent while the agent is not registered, because registration
 * resends all pending updates.
 */
function sendHead(turn: Turn, stream: UpdateStream): void {
  const { state } = turn;
  const head = stream.pending[0];
  if (!head || state.phase !== "running" || state.masterPid === undefined) return;
  const run = runOfTask(state, stream.frameworkId, stream.taskId);
  const update = { ...head.update, latest_state: run?.task.state ?? stream.pending.at(-1)?.update.status.state };
  send(turn, state.masterPid, { name: "mesos.internal.StatusUpdateMessage", body: { update, pid: state.pid } });
  setTimer(turn, `update:${streamKey(stream.frameworkId, stream.taskId)}`, turn.nowMs + stream.retryMs, {
    kind: "updateRetryDue",
    frameworkId: stream.frameworkId,
    taskId: stream.taskId,
  });
  if (run && head.update.uuid) {
    replaceRun(state, { ...run, task: withForwarded(run.task, head.update) });
  }
}

/** Returns the agent's record of a task, or undefined if the task has completed. */
export function runOfTask(state: AgentState, frameworkId: string, taskId: string): TaskRun | undefined {
  return state.frameworks.get(frameworkId)?.runs.get(taskId);
}

/** Replaces the task's record in every index that holds it. */
export function replaceRun(state: AgentState, run: TaskRun): void {
  const framework = state.frameworks.get(run.frameworkId);
  if (!framework) return;
  framework.runs.set(taskIdOf(run), run);
  if (run.kind !== "hosted") state.containers.set(run.containerId, run);
}

export function onUpdateRetryDue(turn: Turn, frameworkId: string, taskId: string): void {
  const key = streamKey(frameworkId, taskId);
  const stream = turn.state.streams.get(key);
  if (!stream || turn.state.phase !== "running") return;
  const slower = { ...stream, retryMs: Math.min(2 * stream.retryMs, maxRetryMs) };
  turn.state.streams.set(key, slower);
  sendHead(turn, slower);
}

/**
 * Resends the oldest unacknowledged update of each task and resets its backoff.
 * @param frameworkId if absent, all frameworks are affected
 */
export function resumeStreams(turn: Turn, frameworkId?: string): void {
  for (const [key, stream] of turn.state.streams) {
    if (frameworkId !== undefined && stream.frameworkId !== frameworkId) continue;
    const fresh = { ...stream, retryMs: firstRetryMs };
    turn.state.streams.set(key, fresh);
    sendHead(turn, fresh);
  }
}

/**
 * Handles a framework's acknowledgement of an update.
 * @returns whether it was the terminal update, in which case the task can be completed
 */
export function acknowledge(turn: Turn, frameworkId: string, taskId: string, uuid: Uint8Array): boolean {
  const key = streamKey(frameworkId, taskId);
  const stream = turn.state.streams.get(key);
  const head = stream?.pending[0];
  if (!stream || !head?.update.uuid || !sameBytes(head.update.uuid, uuid)) {
    log(turn, "warn", `Ignoring an acknowledgement for task ${taskId} of framework ${frameworkId}: no such update is pending`);
    return false;
  }
  put(turn, updateKey(frameworkId, taskId, head.sequence), undefined);
  clearTimer(turn, `update:${key}`);
  const rest = stream.pending.slice(1);
  if (rest.length > 0) {
    const next = { ...stream, pending: rest, retryMs: firstRetryMs };
    turn.state.streams.set(key, next);
    sendHead(turn, next);
  } else turn.state.streams.delete(key);
  return isTerminal(head.update.status.state);
}

/** Drops a task's pending updates, because its framework is gone and will never acknowledge them. */
export function dropStream(turn: Turn, frameworkId: string, taskId: string): void {
  const key = streamKey(frameworkId, taskId);
  const stream = turn.state.streams.get(key);
  if (!stream) return;
  for (const pending of stream.pending) put(turn, updateKey(frameworkId, taskId, pending.sequence), undefined);
  clearTimer(turn, `update:${key}`);
  turn.state.streams.delete(key);
}
