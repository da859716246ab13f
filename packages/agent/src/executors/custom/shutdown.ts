import type { KillPolicy } from "@mesolite/wire";
import { configOfExecutor } from "../../state/config.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { executorOfTask, isOpen, tasksOf } from "../../state/executor-table.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { log, type Turn } from "../../state/turn.ts";
import { saveExecutor } from "../../store/executor-checkpoint.ts";
import { completeRun } from "../../tasks/completion.ts";
import { mergeKill } from "../../tasks/kill-policy.ts";
import { armKillTimer } from "../../tasks/kill-timer.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { report, save } from "../../updates/task-report.ts";
import { sendToExecutor } from "./send-to-executor.ts";

/** Asks an executor to shut down with all its tasks. Its container is killed when the grace period expires. */
export function shutDownCustom(turn: Turn, executor: ExecutorRecord, cause: KillIntent["cause"]): void {
  terminateCustom(turn, executor, cause, configOfExecutor(turn.state.config, executor.info).executorShutdownGracePeriodMs);
}

/** Kills an executor that did not subscribe or reconnect in time. */
export function killUnresponsive(turn: Turn, executor: ExecutorRecord): void {
  log(turn, "warn", `Executor ${executor.executorId} of framework ${executor.frameworkId} is not responding: killing it`);
  terminateCustom(turn, executor, executor.hasSubscribed ? "stayedAway" : "neverSubscribed", 0);
}

export function terminateCustom(
  turn: Turn,
  executor: ExecutorRecord,
  cause: KillIntent["cause"],
  graceMs: number,
  reason?: string,
): void {
  if (executor.phase === "ended") return;
  const kill = mergeKill(executor.kill, cause, graceMs, turn.nowMs);
  if (!kill) return;
  const ending: ExecutorRecord = { ...executor, kill: reason === undefined ? kill : { ...kill, reason } };
  saveExecutor(turn, ending);
  if (!executor.kill && !sendToExecutor(turn, ending, { type: "SHUTDOWN" }))
    turn.effects.push({ kind: "killContainer", containerId: executor.containerId, signal: "SIGTERM" });
  armKillTimer(turn, ending);
}

/**
 * Shuts down an executor that has no tasks left if it would block a drain or the machine's shutdown. Apache Mesos
 * waits for such an executor indefinitely.
 */
export function shutDownIfIdle(turn: Turn, { frameworkId, executorId }: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(frameworkId);
  const executor = framework?.executors.get(executorId);
  if (!turn.state.drain && !turn.state.machineShutdown) return;
  if (!framework || executor?.kind !== "custom" || executor.kill || !isOpen(executor)) return;
  if (!tasksOf(framework, executorId).some(isOpen)) shutDownCustom(turn, executor, "requested");
}

/** Sends KILL for one task to its executor, which decides how to kill the task and reports the result. */
export function killHosted(turn: Turn, run: TaskRun, policy: KillPolicy | undefined): void {
  const executor = executorOfTask(turn.state, run);
  if (run.phase === "ended") return;
  if (run.phase === "launching") return killQueued(turn, executor, run);
  // Persist the kill request, so that it can be resent if the executor is currently disconnected.
  const kill: KillIntent = run.kill ?? { cause: "requested", startedAtMs: turn.nowMs, deadlineMs: turn.nowMs };
  save(turn, { ...run, kill });
  sendToExecutor(turn, executor, { type: "KILL", kill: { task_id: run.task.info.task_id, kill_policy: policy } });
}

/** Kills a task that has not been delivered to its executor, together with the rest of its group. */
function killQueued(turn: Turn, executor: ExecutorRecord, killed: TaskRun): void {
  const framework = turn.state.frameworks.get(killed.frameworkId);
  if (!framework) return;
  const together = tasksOf(framework, executor.executorId).filter(
    (run) => run === killed || (killed.group !== undefined && run.group === killed.group),
  );
  for (const run of together) {
    const message = "The task was killed before it was delivered to its executor";
    const reason = "REASON_TASK_KILLED_DURING_LAUNCH";
    save(turn, report(turn, { ...run, phase: "ended" }, { state: "TASK_KILLED", source: "SOURCE_AGENT", reason, message }));
    if (framework.terminating) completeRun(turn, run.frameworkId, taskIdOf(run));
  }
  resizeExecutor(turn, executor);
  shutDownIfIdle(turn, executor);
}
