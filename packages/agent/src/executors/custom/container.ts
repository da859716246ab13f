import type { Exit, Limitation } from "@mesolite/base";
import { describeExit, goneByReboot } from "../../containers/exit-status.ts";
import type { ContainerLaunchFailed, ContainerStarted } from "../../state/event.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { isOpen, tasksOf } from "../../state/executor-table.ts";
import { taskIdOf } from "../../state/task-run.ts";
import { clearTimer, type Turn } from "../../state/turn.ts";
import { saveExecutor } from "../../store/executor-checkpoint.ts";
import { completeExecutor, completeRun } from "../../tasks/completion.ts";
import { armKillTimer, killTimerId } from "../../tasks/kill-timer.ts";
import { fitExecutor, resizeExecutor } from "../../tasks/resize-executor.ts";
import { sendExecutorExited } from "../../updates/exited-executor.ts";
import { report, save } from "../../updates/task-report.ts";
import type { StatusFields } from "../../updates/task-status.ts";
import { deliverTasks } from "./deliver.ts";
import { requestReconnect, awaitExecutor, clearConnectTimer } from "./subscription.ts";

/**
 * The maximum backoff between an executor's reconnection attempts, as in Apache Mesos. It is added to the reregistration timeout.
 */
const subscriptionBackoffMaxMs = 2_000;

export function customStarted(turn: Turn, executor: ExecutorRecord, { pid, network }: ContainerStarted): void {
  if (executor.phase !== "launching") return;
  const started: ExecutorRecord = { ...executor, phase: "running", pid, network };
  saveExecutor(turn, started);
  fitExecutor(turn, started);
  // The registration timeout starts when the container is running and not at the launch request, because fetching URIs can take a
  // long time.
  if (!started.connection) awaitExecutor(turn, started, turn.state.config.executorRegistrationTimeoutMs);
}

export function customLaunchFailed(turn: Turn, executor: ExecutorRecord, event: ContainerLaunchFailed): void {
  if (executor.phase !== "launching") return;
  if (executor.kill) return endUnstarted(turn, executor);
  turn.state.counters.containerLaunchErrors++;
  const reason = event.reason ?? "REASON_CONTAINER_LAUNCH_FAILED";
  const ending = { reason, message: `Failed to launch container: ${event.message}` } as const;
  endExecutor(turn, executor, { kind: "exited", code: 1 }, ending);
}

/** Marks an executor as terminated because it was killed before it started and will never start. */
export function endUnstarted(turn: Turn, executor: ExecutorRecord): void {
  const message = `Executor ${executor.executorId} was killed before it started`;
  endExecutor(turn, executor, { kind: "unknown" }, { reason: "REASON_EXECUTOR_TERMINATED", message });
}

export function customExited(turn: Turn, executor: ExecutorRecord, exit: Exit, limitation: Limitation | undefined): void {
  if (executor.phase === "ended") return;
  endExecutor(turn, executor, exit, limitation ?? terminationReason(turn, executor, exit));
}

/** The fields for the terminal status updates of the executor's tasks. */
type TerminationReason = Pick<StatusFields, "reason" | "message"> & { readonly state?: StatusFields["state"] };

function terminationReason(turn: Turn, { kill, executorId }: ExecutorRecord, exit: Exit): TerminationReason {
  const how = `Executor ${executorId} ${describeExit(exit)}`;
  switch (kill?.cause) {
    case "neverSubscribed":
      return {
        reason: "REASON_EXECUTOR_REGISTRATION_TIMEOUT",
        message: `Executor ${executorId} did not subscribe within ${turn.state.config.executorRegistrationTimeoutMs / 1000} s`,
      };
    case "stayedAway":
      return {
        reason: "REASON_EXECUTOR_REREGISTRATION_TIMEOUT",
        message: `Executor ${executorId} did not reconnect after it lost its connection to the agent`,
      };
    default:
      return {
        reason: "REASON_EXECUTOR_TERMINATED",
        message: `${how} before its task finished${kill?.reason === undefined ? "" : `. ${kill.reason}`}`,
      };
  }
}

/** Marks an executor and its tasks as terminated after the executor's container has exited. */
export function endExecutor(turn: Turn, executor: ExecutorRecord, exit: Exit, why: TerminationReason): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework) return;
  clearTimer(turn, killTimerId(executor.containerId));
  clearConnectTimer(turn, executor);
  const ended: ExecutorRecord = { ...executor, phase: "ended", spec: undefined, connection: undefined };
  saveExecutor(turn, ended);
  turn.effects.push({ kind: "destroyContainer", containerId: executor.containerId });
  turn.state.counters.executorsTerminated++;
  for (const run of tasksOf(framework, executor.executorId)) {
    if (run.kind === "hosted" && isOpen(run))
      save(turn, report(turn, { ...run, phase: "ended" }, { state: "TASK_FAILED", source: "SOURCE_AGENT", ...why }));
    if (framework.terminating && run.kind === "hosted") completeRun(turn, run.frameworkId, taskIdOf(run));
  }
  if (!framework.terminating) sendExecutorExited(turn, executor.frameworkId, executor.executorId, exit);
  completeExecutor(turn, ended);
}

/**
 * Adopts a running executor from a previous agent process. A driver-based executor must be asked to reconnect, whereas an HTTP
 * executor reconnects by itself.
 */
export function adoptCustom(turn: Turn, executor: ExecutorRecord, pid: number | undefined): void {
  const known: ExecutorRecord = { ...executor, phase: "running", pid: pid ?? executor.pid };
  saveExecutor(turn, known);
  resizeExecutor(turn, known);
  if (known.kill) {
    turn.effects.push({ kind: "killContainer", containerId: known.containerId, signal: "SIGTERM" });
    return armKillTimer(turn, known);
  }
  const { executorRegistrationTimeoutMs, executorReregistrationTimeoutMs } = turn.state.config;
  if (!known.hasSubscribed) return awaitExecutor(turn, known, executorRegistrationTimeoutMs);
  awaitExecutor(turn, known, executorReregistrationTimeoutMs + subscriptionBackoffMaxMs);
  if (known.connection) return deliverTasks(turn, known); // The executor reconnected before recovery finished.
  if (known.driverPid !== undefined) requestReconnect(turn, known.driverPid);
}

/** Marks an executor as terminated because its container disappeared while the agent was down. */
export function customGone(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!turn.state.rebooted || !framework) return customExited(turn, executor, { kind: "unknown" }, undefined);
  endExecutor(turn, executor, { kind: "unknown" }, goneByReboot(framework));
}
