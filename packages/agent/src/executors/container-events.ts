import { type Exit, type Limitation, must } from "@mesolite/base";
import type { ContainerLaunchFailed, ContainerStarted } from "../state/event.ts";
import type { TaskRun } from "../state/task-run.ts";
import { type TerminalStatus, terminalStatusOf, goneByReboot } from "../containers/exit-status.ts";
import { requestLaunch } from "../gpus/request-launch.ts";
import { hasUnreportedHostName, withGeneratedHostName } from "../tasks/generated-host-name.ts";
import { preKillCommand, finishPreKillCommand, runPreKillCommand } from "../tasks/pre-kill-command.ts";
import { armKillTimer } from "../tasks/kill-timer.ts";
import { completionTimerId, endRun, killedDuringLaunch } from "../tasks/end-run.ts";
import { waitsForExecutor } from "../state/executor-table.ts";
import { startChecks } from "../checks/task-checks.ts";
import { report, reportKilling, reportStillRunning, save } from "../updates/task-report.ts";
import { setTimer, type Turn } from "../state/turn.ts";

/** Reports the address before the container starts, because other machines drop its packets until they know it. */
export function runAddressed(turn: Turn, run: TaskRun): void {
  if (!run.kill) save(turn, report(turn, run, { state: "TASK_STARTING", source: "SOURCE_EXECUTOR" }));
}

/** Only a framework that asks for them gets these updates, because others may take a repeated state for an error. */
export function onLaunchProgressed(turn: Turn, containerId: string, launchProgress: string): void {
  const run = turn.state.containers.get(containerId);
  if (run?.phase !== "launching" || !("task" in run) || run.kill) return;
  if (turn.state.frameworks.get(run.frameworkId)?.info.wants_launch_progress)
    save(turn, report(turn, run, { state: "TASK_STARTING", source: "SOURCE_EXECUTOR", launchProgress }));
}

function reportStarting(turn: Turn, run: TaskRun): TaskRun {
  return run.task.state === "TASK_STARTING" ? run : report(turn, run, { state: "TASK_STARTING", source: "SOURCE_EXECUTOR" });
}

/** Handles the start of a task's container. */
export function runStarted(turn: Turn, run: TaskRun, event: ContainerStarted): void {
  if (run.phase !== "launching") return;
  const { pid, network } = event;
  let started = markStarted(turn, withGeneratedHostName({ ...run, pid, network }, event.generatedHostName), event.data);
  if (started.kill) started = reportKilling(turn, started);
  save(turn, started);
  if (!started.kill) watch(turn, started, false);
}

/** Moves a task from launching to running, and sends the two status updates that frameworks expect. */
function markStarted(turn: Turn, run: TaskRun, data: Uint8Array | undefined): TaskRun {
  const started: TaskRun = { ...run, spec: undefined, phase: "running", startedAtMs: turn.nowMs };
  return report(turn, reportStarting(turn, started), { state: "TASK_RUNNING", source: "SOURCE_EXECUTOR", data });
}

/** Starts the checks and the completion timer of a running task that is not being killed. */
function watch(turn: Turn, run: TaskRun, resumed: boolean): void {
  startChecks(turn, run, resumed);
  const limitMs = (run.task.info.max_completion_time?.nanoseconds ?? 0) / 1e6;
  if (limitMs <= 0) return;
  const { containerId } = run;
  const atMs = Math.max((run.startedAtMs ?? turn.nowMs) + limitMs, turn.nowMs);
  setTimer(turn, completionTimerId(containerId), atMs, { kind: "completionTimeReached", containerId });
}

export function runLaunchFailed(turn: Turn, run: TaskRun, event: ContainerLaunchFailed): void {
  if (run.phase !== "launching") return;
  if (run.kill) return endRun(turn, run, killedDuringLaunch);
  turn.state.counters.containerLaunchErrors++;
  endRun(turn, run, {
    state: "TASK_FAILED",
    source: "SOURCE_AGENT",
    reason: event.reason ?? "REASON_CONTAINER_LAUNCH_FAILED",
    message: `Failed to launch container: ${event.message}`,
  });
}

export function runExited(turn: Turn, run: TaskRun, exit: Exit, limitation: Limitation | undefined): void {
  if (run.phase === "ended") return;
  const started = run.phase === "launching" ? markStarted(turn, run, undefined) : run;
  endRun(turn, started, terminalStatusOf(started, exit, limitation));
}

/**
 * Adopts a container that kept running across an agent restart, and continues where the previous agent process left off,
 * including any kill in progress.
 */
export function adopt(turn: Turn, run: TaskRun, pid: number | undefined): void {
  const known: TaskRun = { ...run, spec: undefined, pid: pid ?? run.pid };
  const launched = known.phase === "launching";
  let running = launched ? markStarted(turn, known, undefined) : known;
  if (launched && running.kill) running = reportKilling(turn, running);
  if (!running.kill && hasUnreportedHostName(running))
    running = reportStillRunning(turn, running, { reason: "REASON_RECONCILIATION" });
  save(turn, running);
  if (!running.kill) return watch(turn, running, !launched);
  const before = running.kill.command === undefined ? undefined : preKillCommand(running);
  if (before && running.kill.startedAtMs > turn.nowMs) return runPreKillCommand(turn, running, running.kill, before);
  if (running.kill.command !== undefined) return save(turn, finishPreKillCommand(turn, running, "it timed out"));
  turn.effects.push({ kind: "killContainer", containerId: running.containerId, signal: "SIGTERM" });
  armKillTimer(turn, running);
}

/** Marks a task as terminated because its container disappeared while the agent was down. */
export function endAsGone(turn: Turn, run: TaskRun): void {
  if (run.kill) return endRun(turn, run, terminalStatusOf(run, { kind: "unknown" }, undefined));
  const framework = must(turn.state.frameworks.get(run.frameworkId), "the framework of an executor");
  endRun(turn, run, turn.state.rebooted ? goneByReboot(framework) : goneWhileAgentDown);
}

const goneWhileAgentDown: TerminalStatus = {
  state: "TASK_FAILED",
  source: "SOURCE_AGENT",
  reason: "REASON_EXECUTOR_TERMINATED",
  message: "The container disappeared while the agent was not running; its exit status is unknown",
};

/** Retries a launch that was recorded but never happened, unless the task was being killed. */
export function relaunch(turn: Turn, run: TaskRun): void {
  if (run.kill) return endRun(turn, run, killedDuringLaunch);
  const retried: TaskRun = { ...run, attempt: run.attempt + 1 };
  save(turn, retried);
  if (waitsForExecutor(turn, retried)) return; // The task is launched once its parent container is running.
  const spec = must(retried.spec, "the spec of a container that was just recovered");
  requestLaunch(turn, { spec, attempt: retried.attempt });
}
