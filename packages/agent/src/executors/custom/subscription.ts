import type { ExecutorSubscribed } from "../../state/event.ts";
import type { ExecutorConnection, ExecutorRecord } from "../../state/executor-record.ts";
import { findExecutor, isOpen, replaceExecutor, tasksOf } from "../../state/executor-table.ts";
import { hasCapability } from "../../state/framework-record.ts";
import { taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { clearTimer, log, send, setTimer, type Turn } from "../../state/turn.ts";
import { saveExecutor } from "../../store/executor-checkpoint.ts";
import { completeRun } from "../../tasks/completion.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { report, save } from "../../updates/task-report.ts";
import { deliverTasks } from "./deliver.ts";
import { killUnresponsive, shutDownCustom } from "./shutdown.ts";
import { onExecutorUpdate } from "./status-updates.ts";
import { sendToExecutor } from "./send-to-executor.ts";

export function onExecutorSubscribed(turn: Turn, event: ExecutorSubscribed): void {
  const { frameworkId, executorId, connection } = event;
  const executor = findExecutor(turn.state, frameworkId, executorId);
  if (executor?.kind !== "custom" || executor.phase === "ended") {
    log(turn, "warn", `Unknown executor ${executorId} of framework ${frameworkId} tried to subscribe: shutting it down`);
    return rejectSubscription(turn, event);
  }
  if (executor.connection?.kind === "stream")
    turn.effects.push({ kind: "closeExecutorStream", streamId: executor.connection.streamId });
  clearTimer(turn, connectTimerId(executor.containerId));
  const driverPid = connection.kind === "driver" ? connection.pid : undefined;
  const subscribed: ExecutorRecord = { ...executor, connection, driverPid, hasSubscribed: true };
  saveExecutor(turn, subscribed);
  confirmSubscription(turn, subscribed, executor.hasSubscribed);
  for (const status of event.unacknowledgedUpdates) onExecutorUpdate(turn, subscribed, status);
  if (executor.hasSubscribed) dropUnknown(turn, subscribed, new Set(event.unacknowledgedTasks));
  if (subscribed.kill) return void sendToExecutor(turn, subscribed, { type: "SHUTDOWN" });
  // Stop here if one of the updates had the forbidden state TASK_STAGING, because the executor is then being shut down.
  if (findExecutor(turn.state, frameworkId, executorId)?.kill) return;
  repeatKills(turn, subscribed);
  // The agent rejects status updates during recovery, so it delivers no tasks until recovery has finished.
  if (turn.state.phase !== "recovering") deliverTasks(turn, subscribed);
  // Shut down a new executor that has nothing to run because all its tasks were killed before it subscribed.
  if (!executor.hasSubscribed && !runsOf(turn, subscribed).some(isOpen)) shutDownCustom(turn, subscribed, "requested");
}

function runsOf({ state }: Turn, { frameworkId, executorId }: ExecutorRecord): readonly TaskRun[] {
  const framework = state.frameworks.get(frameworkId);
  return framework ? tasksOf(framework, executorId) : [];
}

function rejectSubscription(turn: Turn, { frameworkId, executorId, connection }: ExecutorSubscribed): void {
  if (connection.kind === "driver") {
    const body = { executor_id: { value: executorId }, framework_id: { value: frameworkId } };
    return send(turn, connection.pid, { name: "mesos.internal.ShutdownExecutorMessage", body });
  }
  turn.effects.push({ kind: "sendToExecutor", streamId: connection.streamId, event: { type: "SHUTDOWN" } });
  turn.effects.push({ kind: "closeExecutorStream", streamId: connection.streamId });
}

function confirmSubscription(turn: Turn, executor: ExecutorRecord, isResubscription: boolean): void {
  const { info: agent_info } = turn.state;
  const agent_id = agent_info.id ?? { value: "" };
  const framework_info = turn.state.frameworks.get(executor.frameworkId)?.info;
  if (!executor.connection || !framework_info) return;
  const { info: executor_info, connection } = executor;
  if (connection.kind === "stream") {
    const subscribed = { executor_info, framework_info, agent_info, container_id: { value: executor.containerId } };
    turn.effects.push({ kind: "sendToExecutor", streamId: connection.streamId, event: { type: "SUBSCRIBED", subscribed } });
  } else if (isResubscription) {
    send(turn, connection.pid, { name: "mesos.internal.ExecutorReregisteredMessage", body: { agent_id, agent_info } });
  } else {
    const framework_id = { value: executor.frameworkId };
    const body = { executor_info, framework_id, framework_info, agent_id, agent_info };
    turn.effects.push({ kind: "link", to: connection.pid }); // Link to the driver to detect when it exits.
    send(turn, connection.pid, { name: "mesos.internal.ExecutorRegisteredMessage", body });
  }
}

/** Drops the tasks that were in flight when the connection broke and never reached the executor. */
function dropUnknown(turn: Turn, executor: ExecutorRecord, known: ReadonlySet<string>): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework) return;
  const state = hasCapability(framework.info, "PARTITION_AWARE") ? "TASK_DROPPED" : "TASK_LOST";
  for (const run of tasksOf(framework, executor.executorId)) {
    if (run.phase !== "running" || run.task.state !== "TASK_STAGING" || known.has(taskIdOf(run))) continue;
    const message = "The task was not delivered to its executor before the agent was disconnected or restarted";
    save(
      turn,
      report(turn, { ...run, phase: "ended" }, { state, source: "SOURCE_AGENT", reason: "REASON_AGENT_RESTARTED", message }),
    );
    if (framework.terminating) completeRun(turn, run.frameworkId, taskIdOf(run));
    resizeExecutor(turn, executor);
  }
}

/** Resends the kills that were requested while the executor was disconnected. */
function repeatKills(turn: Turn, executor: ExecutorRecord): void {
  for (const run of runsOf(turn, executor)) {
    if (run.phase !== "running" || !run.kill) continue;
    sendToExecutor(turn, executor, { type: "KILL", kill: { task_id: run.task.info.task_id } });
  }
}

/** Handles a lost connection. The executor may still be running and may reconnect. */
export function onExecutorDisconnected(turn: Turn, isLost: (connection: ExecutorConnection) => boolean): void {
  for (const { executors } of turn.state.frameworks.values()) {
    for (const executor of executors.values()) {
      if (!executor.connection || !isLost(executor.connection)) continue;
      const disconnected: ExecutorRecord = { ...executor, connection: undefined };
      replaceExecutor(turn.state, disconnected);
      // Give the executor the recovery timeout to reconnect. The executor uses the same timeout: it keeps trying for that long and
      // then exits.
      awaitExecutor(turn, disconnected, turn.state.config.recoveryTimeoutMs);
      if (executor.connection.kind === "driver") requestReconnect(turn, executor.connection.pid);
    }
  }
}

/**
 * Asks a v0 executor driver to reconnect, because drivers never reconnect by themselves. If the executor has exited, the message
 * is lost.
 */
export function requestReconnect(turn: Turn, driverPid: string): void {
  turn.effects.push({ kind: "link", to: driverPid });
  const agent_id = turn.state.info.id ?? { value: "" };
  send(turn, driverPid, { name: "mesos.internal.ReconnectExecutorMessage", body: { agent_id } });
}

function connectTimerId(containerId: string): string {
  return `silence:${containerId}`;
}

/** Starts a timer that kills the executor unless it connects within `forMs`. */
export function awaitExecutor(turn: Turn, { containerId }: ExecutorRecord, forMs: number): void {
  setTimer(turn, connectTimerId(containerId), turn.nowMs + forMs, { kind: "executorSilent", containerId });
}

export function clearConnectTimer(turn: Turn, { containerId }: ExecutorRecord): void {
  clearTimer(turn, connectTimerId(containerId));
}

export function onExecutorSilent(turn: Turn, executor: ExecutorRecord): void {
  if (executor.connection || executor.phase !== "running") return;
  killUnresponsive(turn, executor);
}
