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
import { tellExecutor } from "./tell-executor.ts";

/** Asks an executor to end, with all its tasks; its container is killed when the grace is over. */
export function shutDownCustom(turn: Turn, executor: ExecutorRecord, cause: KillIntent["cause"]): void {
  endCustom(turn, executor, cause, configOfExecutor(turn.state.config, executor.info).executorShutdownGracePeriodMs);
}

/** It has not subscribed, or not come back, in its time. */
export function killForSilence(turn: Turn, executor: ExecutorRecord): void {
  log(turn, "warn", `Executor ${executor.executorId} of framework ${executor.frameworkId} is not responding: killing it`);
  endCustom(turn, executor, executor.hasSubscribed ? "stayedAway" : "neverSubscribed", 0);
}

export function endCustom(turn: Turn, executor: ExecutorRecord, cause: KillIntent["cause"], graceMs: number): void {
  if (executor.phase === "ended") return;
  const kill = mergeKill(executor.kill, cause, graceMs, turn.nowMs);
  if (!kill) return;
  const ending: ExecutorRecord = { ...executor, kill };
  saveExecutor(turn, ending);
  if (!executor.kill && !tellExecutor(turn, ending, { type: "SHUTDOWN" }))
    turn.effects.push({ kind: "killContainer", containerId: executor.containerId, signal: "SIGTERM" });
  armKillTimer(turn, ending);
}

/** Of an agent that is drained: an executor that waits for more tasks would keep it from being empty. The original's waits for it for ever. */
export function endIdle(turn: Turn, { frameworkId, executorId }: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(frameworkId);
  const executor = framework?.executors.get(executorId);
  if (!turn.state.drain || !framework || executor?.kind !== "custom" || executor.kill || !isOpen(executor)) return;
  if (!tasksOf(framework, executorId).some(isOpen)) shutDownCustom(turn, executor, "requested");
}

/** A KILL for one task of an executor: that one decides how, and reports it. */
export function killHosted(turn: Turn, run: TaskRun, policy: KillPolicy | undefined): void {
  const executor = executorOfTask(turn.state, run);
  if (run.phase === "ended") return;
  if (run.phase === "launching") return killWaiting(turn, executor, run);
  // Remembered, in case that nobody listens now.
  const kill: KillIntent = run.kill ?? { cause: "requested", startedAtMs: turn.nowMs, deadlineMs: turn.nowMs };
  save(turn, { ...run, kill });
  tellExecutor(turn, executor, { type: "KILL", kill: { task_id: run.task.info.task_id, kill_policy: policy } });
}

/** It never got to its executor; neither does the rest of its group. */
function killWaiting(turn: Turn, executor: ExecutorRecord, killed: TaskRun): void {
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
  endIdle(turn, executor);
}
