/**
 * Killing and terminating tasks. Both are in this module because they call each other: a kill can terminate a task immediately,
 * and a terminated task can cause the rest of its group to be killed.
 */
import { type Exit, must } from "@mesolite/base";
import type { TaskState } from "@mesolite/wire";
import type { TerminalStatus } from "../containers/exit-status.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { findExecutor, openMembers, waitsForExecutor } from "../state/executor-table.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../state/task-run.ts";
import { clearTimer, type Turn } from "../state/turn.ts";
import { saveExecutor } from "../store/executor-checkpoint.ts";
import { sendExecutorExited } from "../updates/exited-executor.ts";
import { report, reportKilling, save } from "../updates/task-report.ts";
import { runOfTask } from "../updates/task-updates.ts";
import { finishPreKillCommand } from "./pre-kill-command.ts";
import { stopChecks } from "./check-timers.ts";
import { completeExecutor, completeRun } from "./completion.ts";
import { killGraceMs, mergeKill } from "./kill-policy.ts";
import { armKillTimer, killTimerId } from "./kill-timer.ts";
import { resizeExecutor } from "./resize-executor.ts";

export const killedDuringLaunch: TerminalStatus = {
  state: "TASK_KILLED",
  source: "SOURCE_AGENT",
  reason: "REASON_TASK_KILLED_DURING_LAUNCH",
  message: "The task was killed before its command started",
};

export function completionTimerId(containerId: string): string {
  return `completion:${containerId}`;
}

/** A terminated task no longer needs its launch and check data. */
const terminatedFields = {
  phase: "ended",
  spec: undefined,
  checkEnvironment: undefined,
  health: undefined,
  check: undefined,
} as const;

/** Terminates a task and sends its terminal status. The record remains until that update is acknowledged. */
export function endRun(turn: Turn, run: TaskRun, ending: TerminalStatus): void {
  stopChecks(turn, run);
  clearTimer(turn, killTimerId(run.containerId));
  clearTimer(turn, completionTimerId(run.containerId));
  const memory = run.task.info.resources?.filter((resource) => resource.name === "mem");
  const limitation = ending.reason === "REASON_CONTAINER_LIMITATION_MEMORY" ? { resources: memory } : undefined;
  save(turn, report(turn, { ...run, ...terminatedFields }, { ...ending, limitation }));
  turn.effects.push({ kind: "destroyContainer", containerId: run.containerId });
  turn.state.counters.executorsTerminated++;
  const framework = must(turn.state.frameworks.get(run.frameworkId), "the framework of an executor");
  if (framework.terminating) completeRun(turn, run.frameworkId, taskIdOf(run));
  if (run.kind === "grouped") onGroupTaskTerminated(turn, run, ending.state);
}

/**
 * Kills a task with SIGTERM now and SIGKILL after the grace period. Repeated requests can only shorten the grace period. If a
 * pre-kill command is running, SIGTERM is sent without waiting for that command to finish.
 */
export function requestKill(turn: Turn, target: TaskRun, cause: KillIntent["cause"], graceMs: number, reason?: string): void {
  // Terminating one task may terminate others, so a caller that kills several tasks may pass a stale record.
  const present = runOfTask(turn.state, target.frameworkId, taskIdOf(target));
  if (!present || present.phase === "ended") return;
  const run = finishPreKillCommand(turn, target, "it was interrupted by a more urgent kill");
  if (run !== target) save(turn, run);
  const merged = mergeKill(run.kill, cause, graceMs, turn.nowMs);
  if (!merged) return;
  if (waitsForExecutor(turn, run)) return endRun(turn, { ...run, kill: merged }, killedDuringLaunch);
  const first = run.kill === undefined;
  const kill = first && reason !== undefined ? { ...merged, reason } : merged;
  let killed: TaskRun = { ...run, kill };
  if (first) {
    stopChecks(turn, killed);
    turn.effects.push({ kind: "killContainer", containerId: killed.containerId, signal: "SIGTERM" });
    if (killed.phase === "running") killed = reportKilling(turn, killed);
  }
  save(turn, killed);
  armKillTimer(turn, killed);
}

/**
 * Handles the termination of a grouped task. Unless the task finished successfully, the rest of its group is killed. The executor
 * terminates when its last task does.
 */
function onGroupTaskTerminated(turn: Turn, ended: TaskRun, state: TaskState): void {
  const executor = findExecutor(turn.state, ended.frameworkId, ended.executorId);
  if (!executor || executor.phase === "ended") return;
  if (state !== "TASK_FINISHED") {
    const reason = `Killed because task ${taskIdOf(ended)} of its group ended with ${state}`;
    for (const run of openMembers(turn, executor)) {
      if (run.group !== ended.group) continue;
      requestKill(turn, run, "groupEnded", killGraceMs(turn.state.config, run.task.info, undefined), reason);
    }
  }
  // Look up the executor again, because the kills above may already have terminated it.
  const now = findExecutor(turn.state, ended.frameworkId, ended.executorId);
  if (!now || now.phase === "ended") return;
  if (openMembers(turn, now).length === 0) endGroupExecutor(turn, now);
  else resizeExecutor(turn, now);
}

/**
 * Terminates a group's executor when its container has exited or is no longer needed. Remaining tasks get the status `ending`.
 */
export function endGroupExecutor(
  turn: Turn,
  executor: ExecutorRecord,
  exit: Exit = finished,
  ending: TerminalStatus = parentTerminated,
): void {
  const members = openMembers(turn, executor);
  const ended: ExecutorRecord = { ...executor, phase: "ended", spec: undefined };
  saveExecutor(turn, ended); // Save the terminated executor first, so that terminating one task below does not trigger a kill of the rest of its group.
  for (const run of members) endRun(turn, run, ending);
  turn.effects.push({ kind: "destroyContainer", containerId: executor.containerId });
  turn.state.counters.executorsTerminated++;
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework?.terminating) sendExecutorExited(turn, executor.frameworkId, executor.executorId, exit);
  const remaining = findExecutor(turn.state, executor.frameworkId, executor.executorId);
  if (remaining) completeExecutor(turn, remaining);
}

const finished: Exit = { kind: "exited", code: 0 };
const parentTerminated: TerminalStatus = {
  state: "TASK_FAILED",
  source: "SOURCE_AGENT",
  reason: "REASON_EXECUTOR_TERMINATED",
  message: "The task group's container terminated",
};
