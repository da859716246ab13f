/** How tasks end. One that is killed may be over at once, and the end of one may kill the rest of its group: so all of it stands here. */
import { type Exit, must } from "@mesolite/base";
import type { TaskState } from "@mesolite/wire";
import type { TerminalStatus } from "../containers/exit-status.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { findExecutor, openMembers, waitsForExecutor } from "../state/executor-table.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../state/task-run.ts";
import { clearTimer, type Turn } from "../state/turn.ts";
import { saveExecutor } from "../store/executor-checkpoint.ts";
import { tellExecutorExited } from "../updates/exited-executor.ts";
import { report, reportKilling, save } from "../updates/task-report.ts";
import { runOfTask } from "../updates/task-updates.ts";
import { endCommand } from "./before-kill.ts";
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

/** An ended executor needs nothing of what its container was started and checked with. */
const over = { phase: "ended", spec: undefined, checkEnvironment: undefined, health: undefined, check: undefined } as const;

/** The container is over: its terminal status goes out, and the executor waits for the acknowledgement. */
export function endRun(turn: Turn, run: TaskRun, ending: TerminalStatus): void {
  stopChecks(turn, run);
  clearTimer(turn, killTimerId(run.containerId));
  clearTimer(turn, completionTimerId(run.containerId));
  const memory = run.task.info.resources?.filter((resource) => resource.name === "mem");
  const limitation = ending.reason === "REASON_CONTAINER_LIMITATION_MEMORY" ? { resources: memory } : undefined;
  save(turn, report(turn, { ...run, ...over }, { ...ending, limitation }));
  turn.effects.push({ kind: "destroyContainer", containerId: run.containerId });
  turn.state.counters.executorsTerminated++;
  const framework = must(turn.state.frameworks.get(run.frameworkId), "the framework of an executor");
  if (framework.terminating) completeRun(turn, run.frameworkId, taskIdOf(run));
  if (run.kind === "grouped") memberEnded(turn, run, ending.state);
}

/**
 * Wants the container to end: SIGTERM now, SIGKILL when the grace is over. Repeated requests can only shorten the grace. A command before the kill
 * that runs is not waited for any longer.
 */
export function requestKill(turn: Turn, asked: TaskRun, cause: KillIntent["cause"], graceMs: number, reason?: string): void {
  // The end of a task may take others along, which whoever ends several of them still holds for open.
  const present = runOfTask(turn.state, asked.frameworkId, taskIdOf(asked));
  if (!present || present.phase === "ended") return;
  const run = endCommand(turn, asked, "it was interrupted by a more urgent kill");
  if (run !== asked) save(turn, run);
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

/** A member that failed or was killed takes the rest of its group along; one that finished doesn't. The last one ends the executor. */
function memberEnded(turn: Turn, ended: TaskRun, state: TaskState): void {
  const executor = findExecutor(turn.state, ended.frameworkId, ended.executorId);
  if (!executor || executor.phase === "ended") return;
  if (state !== "TASK_FINISHED") {
    const reason = `Killed because task ${taskIdOf(ended)} of its group ended with ${state}`;
    for (const run of openMembers(turn, executor)) {
      if (run.group !== ended.group) continue;
      requestKill(turn, run, "groupEnded", killGraceMs(turn.state.config, run.task.info, undefined), reason);
    }
  }
  // Ends that came of these kills may have ended it.
  const now = findExecutor(turn.state, ended.frameworkId, ended.executorId);
  if (!now || now.phase === "ended") return;
  if (openMembers(turn, now).length === 0) endGroupExecutor(turn, now);
  else resizeExecutor(turn, now);
}

/** Its container is over, or of no more use; members that were still open end with it, as `ending` says. */
export function endGroupExecutor(
  turn: Turn,
  executor: ExecutorRecord,
  exit: Exit = finished,
  ending: TerminalStatus = unseen,
): void {
  const members = openMembers(turn, executor);
  const ended: ExecutorRecord = { ...executor, phase: "ended", spec: undefined };
  saveExecutor(turn, ended); // First: what ends now takes nothing along.
  for (const run of members) endRun(turn, run, ending);
  turn.effects.push({ kind: "destroyContainer", containerId: executor.containerId });
  turn.state.counters.executorsTerminated++;
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework?.terminating) tellExecutorExited(turn, executor.frameworkId, executor.executorId, exit);
  const left = findExecutor(turn.state, executor.frameworkId, executor.executorId);
  if (left) completeExecutor(turn, left);
}

const finished: Exit = { kind: "exited", code: 0 };
const unseen: TerminalStatus = {
  state: "TASK_FAILED",
  source: "SOURCE_AGENT",
  reason: "REASON_EXECUTOR_TERMINATED",
  message: "The task group's container terminated",
};
