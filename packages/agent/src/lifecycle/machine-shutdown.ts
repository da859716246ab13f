/**
 * Stops all tasks because the machine is shutting down. Unlike in shutdown.ts, the agent keeps its ID, its reservations and its
 * unacknowledged updates. Nothing about the shutdown is stored, so the next process accepts tasks again.
 */
import { machineShutdownText } from "@mesolite/base";
import { shutDownCustom, shutDownIfIdle } from "../executors/custom/shutdown.ts";
import { killForDrain } from "../executors/kill-task.ts";
import { sendPong } from "../registration/registration.ts";
import type { AgentState } from "../state/agent-state.ts";
import { configOfExecutor } from "../state/config.ts";
import { countOpen, countTasks, isOpen, tasksOf } from "../state/executor-table.ts";
import type { FrameworkRecord } from "../state/framework-record.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, setTimer, type Turn } from "../state/turn.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { preKillCommand } from "../tasks/pre-kill-command.ts";
import { reportStillRunning, save } from "../updates/task-report.ts";
import { streamKey } from "../updates/task-updates.ts";

/** How long the agent waits for a framework to acknowledge a notice, and later the terminal updates. */
const acknowledgementTimeoutMs = 5_000;
/**
 * How long a framework has to kill its tasks. This covers Marathon's default `drainSeconds` and the default grace period of a
 * dependent service. Some cloud providers cut the power after 90 seconds, and the databases need the rest of that time.
 */
const noticeMs = 45_000;
/** For SIGKILL to take effect, and for the last updates. */
const marginMs = 30_000;

export function onMachineStopping(turn: Turn): void {
  const { state } = turn;
  if (state.machineShutdown || state.phase === "terminating" || state.phase === "cleaning") return;
  state.machineShutdown = "notifying";
  if (state.phase !== "recovering") beginMachineShutdown(turn);
}

/** Does nothing unless a shutdown has been requested. */
export function beginMachineShutdown(turn: Turn): void {
  const { state } = turn;
  if (!state.machineShutdown) return;
  log(turn, "info", `${machineShutdownText}. Tasks to stop: ${countTasks(state)}`);
  const master = state.phase === "running" ? state.masterPid : undefined;
  // The pong goes first, so that no replacement is launched here.
  if (master !== undefined) sendPong(turn, master);
  forEachLiveRun(turn, (run, { info }) => {
    const isNotified = master !== undefined && info.wants_shutdown_notice && run.phase === "running" && run.kind !== "hosted";
    if (isNotified) save(turn, reportStillRunning(turn, run, { reason: "REASON_AGENT_DRAINING", message: machineShutdownText }));
    else killForDrain(turn, run, undefined);
  });
  for (const { executors } of state.frameworks.values()) for (const one of [...executors.values()]) shutDownIfIdle(turn, one);
  enter(turn, "notifying", acknowledgementTimeoutMs);
}

export function onMachineShutdownDue(turn: Turn): void {
  const { state } = turn;
  if (state.machineShutdown === "notifying") {
    forEachLiveRun(turn, (run) => {
      if (state.streams.has(streamKey(run.frameworkId, taskIdOf(run)))) killForDrain(turn, run, undefined);
    });
    enter(turn, "stopping", noticeMs - acknowledgementTimeoutMs);
  } else if (state.machineShutdown === "stopping") killRemaining(turn);
  else if (state.machineShutdown === "reporting") exit(turn);
}

/** Exits when the tasks have stopped and their frameworks know it. */
export function finishMachineShutdown(turn: Turn): void {
  const { state } = turn;
  if (!state.machineShutdown || state.phase === "recovering" || countOpen(state) > 0) return;
  if (state.streams.size === 0 || state.phase !== "running") exit(turn);
  else if (state.machineShutdown !== "reporting") enter(turn, "reporting", acknowledgementTimeoutMs);
}

/** Returns the longest time that a shutdown can take if it begins now. */
export function machineShutdownLimitMs(state: AgentState): number {
  let [taskMs, executorMs] = [0, 0];
  for (const { runs, executors } of state.frameworks.values()) {
    for (const run of runs.values()) taskMs = Math.max(taskMs, stopTimeMs(state, run));
    for (const { info } of executors.values())
      executorMs = Math.max(executorMs, configOfExecutor(state.config, info).executorShutdownGracePeriodMs);
  }
  return noticeMs + taskMs + executorMs + marginMs;
}

function killRemaining(turn: Turn): void {
  forEachLiveRun(turn, (run) => killForDrain(turn, run, undefined));
  // A custom executor may ignore the kills of its tasks. It is shut down when their grace periods have passed.
  const { state, nowMs } = turn;
  const leftMsOf = (run: TaskRun): number => (run.kill?.startedAtMs ?? nowMs) + stopTimeMs(state, run) - nowMs;
  let nextMs = Infinity;
  for (const framework of state.frameworks.values()) {
    for (const executor of [...framework.executors.values()].filter(({ kind, kill }) => kind === "custom" && !kill)) {
      const leftMs = tasksOf(framework, executor.executorId).reduce((longestMs, run) => Math.max(longestMs, leftMsOf(run)), 0);
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
      else shutDownCustom(turn, executor, "requested");
    }
  }
  if (nextMs < Infinity) enter(turn, "stopping", nextMs);
}

function stopTimeMs({ config }: AgentState, run: TaskRun): number {
  return isOpen(run) ? (preKillCommand(run)?.timeoutSeconds ?? 0) * 1000 + killGraceMs(config, run.task.info, undefined) : 0;
}

/** Skips the tasks that are being killed. */
function forEachLiveRun({ state }: Turn, act: (run: TaskRun, framework: FrameworkRecord) => void): void {
  for (const framework of [...state.frameworks.values()]) {
    for (const taskId of framework.terminating ? [] : [...framework.runs.keys()]) {
      const run = framework.runs.get(taskId); // Killing one task may have terminated others.
      if (run && isOpen(run) && !run.kill) act(run, framework);
    }
  }
}

function enter(turn: Turn, step: NonNullable<AgentState["machineShutdown"]>, durationMs: number): void {
  turn.state.machineShutdown = step;
  setTimer(turn, "machine-shutdown", turn.nowMs + durationMs, { kind: "machineShutdownDue" });
}

function exit({ effects }: Turn): void {
  if (!effects.some(({ kind }) => kind === "exit")) effects.push({ kind: "exit", code: 0, message: "All tasks have stopped" });
}
