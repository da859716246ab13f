import { type Exit, type Limitation, must } from "@mesolite/base";
import type { ContainerLaunchFailed, ContainerStarted } from "../state/event.ts";
import type { TaskRun } from "../state/task-run.ts";
import { type Ending, endingOf, goneByReboot } from "../containers/exit-status.ts";
import { commandBefore, endCommand, runCommand } from "../tasks/before-kill.ts";
import { armKillTimer } from "../tasks/kill-timer.ts";
import { completionTimerId, endRun, killedDuringLaunch } from "../tasks/end-run.ts";
import { waitsForExecutor } from "../state/executor-table.ts";
import { startChecks } from "../checks/task-checks.ts";
import { report, reportKilling, save } from "../updates/task-report.ts";
import { setTimer, type Turn } from "../state/turn.ts";

/** The container of a task runs. */
export function runStarted(turn: Turn, run: TaskRun, event: ContainerStarted): void {
  if (run.phase !== "launching") return;
  const { pid, network } = event;
  let started = markStarted(turn, { ...run, pid, network }, event.data);
  if (started.kill) started = reportKilling(turn, started);
  save(turn, started);
  if (!started.kill) watch(turn, started, false);
}

/** From launching to running, with the two statuses that a framework expects on the way. */
function markStarted(turn: Turn, run: TaskRun, data: Uint8Array | undefined): TaskRun {
  const started: TaskRun = { ...run, spec: undefined, phase: "running", startedAtMs: turn.nowMs };
  const starting = report(turn, started, { state: "TASK_STARTING", source: "SOURCE_EXECUTOR" });
  return report(turn, starting, { state: "TASK_RUNNING", source: "SOURCE_EXECUTOR", data });
}

/** Checks and the time limit of a running task that nobody kills. */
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
  endRun(turn, started, endingOf(started, exit, limitation));
}

/** A container of an earlier process of ours that still runs: goes on as if nothing had happened, a kill included. */
export function adopt(turn: Turn, run: TaskRun, pid: number | undefined): void {
  const known: TaskRun = { ...run, spec: undefined, pid: pid ?? run.pid };
  const launched = known.phase === "launching";
  let running = launched ? markStarted(turn, known, undefined) : known;
  if (launched && running.kill) running = reportKilling(turn, running);
  save(turn, running);
  if (!running.kill) return watch(turn, running, !launched);
  const before = running.kill.command === undefined ? undefined : commandBefore(running);
  if (before && running.kill.startedAtMs > turn.nowMs) return runCommand(turn, running, running.kill, before);
  if (running.kill.command !== undefined) return save(turn, endCommand(turn, running, "it timed out"));
  turn.effects.push({ kind: "killContainer", containerId: running.containerId, signal: "SIGTERM" });
  armKillTimer(turn, running);
}

/** A container that disappeared while no agent watched. */
export function endAsGone(turn: Turn, run: TaskRun): void {
  if (run.kill) return endRun(turn, run, endingOf(run, { kind: "unknown" }, undefined));
  const framework = must(turn.state.frameworks.get(run.frameworkId), "the framework of an executor");
  endRun(turn, run, turn.state.rebooted ? goneByReboot(framework) : goneUnseen);
}

const goneUnseen: Ending = {
  state: "TASK_FAILED",
  source: "SOURCE_AGENT",
  reason: "REASON_EXECUTOR_TERMINATED",
  message: "The container disappeared while the agent was not running; its exit status is unknown",
};

/** A container whose launch was on record but never happened: again, unless it was to be killed. */
export function relaunch(turn: Turn, run: TaskRun): void {
  if (run.kill) return endRun(turn, run, killedDuringLaunch);
  const again: TaskRun = { ...run, attempt: run.attempt + 1 };
  save(turn, again);
  if (waitsForExecutor(turn, again)) return; // Its turn comes when the container around it stands.
  const spec = must(again.spec, "the spec of a container that was just recovered");
  turn.effects.push({ kind: "launchContainer", spec, attempt: again.attempt });
}
