import type { DurationInfo, internal, KillPolicy } from "@mesolite/wire";
import { agentIdOf } from "../state/agent-state.ts";
import { executorOfTask, isOpen, openMembers } from "../state/executor-table.ts";
import { hasCapability } from "../state/framework-record.ts";
import type { SandboxOwner } from "../state/sandbox-path.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { requestKill } from "../tasks/end-run.ts";
import { killGracefully } from "../tasks/kill-gracefully.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { preKillCommand } from "../tasks/pre-kill-command.ts";
import { renewResourceVersion, sendResourceVersion } from "../updates/resource-version.ts";
import { save } from "../updates/task-report.ts";
import { agentStatus } from "../updates/task-status.ts";
import { enqueueUpdate, runOfTask, streamKey } from "../updates/task-updates.ts";
import { killHosted } from "./custom/shutdown.ts";

/** Handles KillTaskMessage. An unknown task also gets a status update, because its framework would otherwise wait forever. */
export function onKillTask(turn: Turn, body: internal.KillTaskMessage): void {
  const frameworkId = body.framework_id.value;
  const taskId = body.task_id.value;
  const run = runOfTask(turn.state, frameworkId, taskId);
  const drain = body.kill_policy?.drain;
  if (run && drain) return killForDrain(turn, markEvacuated(turn, run), drain.max_grace_period);
  const preemption = body.kill_policy?.preemption_message;
  if (run && preemption !== undefined) return preemptTask(turn, run, preemption);
  if (run) return killRun(turn, run, body.kill_policy);
  // An agent that has no ID yet ignores launches, so the task is not running here. Do not send a status update: masters reject
  // updates without an agent ID, and the agent would retry the update forever.
  if (agentIdOf(turn.state) === undefined)
    return log(turn, "warn", `Ignoring the kill request for task ${taskId}: this agent has not been registered yet`);
  const framework = turn.state.frameworks.get(frameworkId) ?? turn.state.completedFrameworks.get(frameworkId);
  if (!framework || framework.terminating) {
    return log(turn, "warn", `Ignoring the kill request for task ${taskId}: framework ${frameworkId} is unknown`);
  }
  const finished = framework.completedExecutors.some((completed) => ranTask(completed, taskId));
  // The terminal update is already acknowledged or in flight, so the late kill needs no further update.
  if (finished || turn.state.streams.has(streamKey(frameworkId, taskId))) {
    return log(
      turn,
      "info",
      `Ignoring the kill request for task ${taskId} of framework ${frameworkId}: the task has already terminated`,
    );
  }
  // The kill may have overtaken the task's launch message. Renewing the resource version makes that launch fail when it arrives.
  renewResourceVersion(turn);
  sendResourceVersion(turn);
  enqueueUpdate(
    turn,
    agentStatus(turn, frameworkId, taskId, {
      state: hasCapability(framework.info, "PARTITION_AWARE") ? "TASK_DROPPED" : "TASK_LOST",
      source: "SOURCE_AGENT",
      reason: "REASON_EXECUTOR_TERMINATED",
      message: "The task to kill is not known to this agent",
    }),
  );
}

/**
 * Whether a completed executor ran the task. A command executor has the same ID as its task, while other executors keep a list of
 * their tasks.
 */
function ranTask(completed: SandboxOwner, taskId: string): boolean {
  if (!("agentId" in completed)) return completed.executorId === taskId;
  return completed.completedTasks.some((task) => task.info.task_id.value === taskId);
}

function markEvacuated(turn: Turn, run: TaskRun): TaskRun {
  if (run.isEvacuated || run.phase === "ended") return run;
  const marked: TaskRun = { ...run, isEvacuated: true };
  save(turn, marked);
  return marked;
}

/**
 * Kills a task within a drain's maximum grace period. A task without a grace period gets that maximum. If the task has a pre-kill
 * command, the maximum must cover both that command and the task's own grace period.
 */
export function killForDrain(turn: Turn, run: TaskRun, maxGrace: DurationInfo | undefined): void {
  const own = run.task.info.kill_policy?.grace_period;
  const isCapped = maxGrace && !preKillCommand(run) && (!own || maxGrace.nanoseconds < own.nanoseconds);
  killRun(turn, run, isCapped ? { grace_period: maxGrace } : undefined, maxGrace && maxGrace.nanoseconds / 1e6);
}

/**
 * Kills a task and the rest of its group, each with its own pre-kill command and grace period, and reports them as preempted. A task
 * that is already being killed keeps its original reason.
 */
export function preemptTask(turn: Turn, target: TaskRun, message: string): void {
  const group = target.group === undefined ? [target] : groupOf(turn, target);
  const victims = group.filter((run) => isOpen(run) && !run.kill);
  // Mark all tasks first, because killing one task can terminate the others.
  for (const run of victims) save(turn, { ...run, preemption: message });
  if (victims.length > 0) turn.state.counters.executorsPreempted++;
  for (const victim of victims) {
    log(turn, "info", `Preempting task ${taskIdOf(victim)} of framework ${victim.frameworkId}: ${message}`);
    const run = runOfTask(turn.state, victim.frameworkId, taskIdOf(victim));
    if (run) killRun(turn, run, undefined);
  }
}

function groupOf(turn: Turn, member: TaskRun): readonly TaskRun[] {
  return openMembers(turn, executorOfTask(turn.state, member)).filter((run) => run.group === member.group);
}

/**
 * Kills one task, either directly or through its executor.
 * @param maxMs see `GracefulKill`
 */
function killRun(turn: Turn, run: TaskRun, policy: KillPolicy | undefined, maxMs?: number): void {
  if (run.kind === "hosted") return killHosted(turn, run, policy);
  const graceMs = killGraceMs(turn.state.config, run.task.info, policy);
  killGracefully(turn, run, { cause: "requested", graceMs, maxMs });
}

/** Kills a task without a grace period because it has exceeded its max_completion_time. */
export function onCompletionTimeReached(turn: Turn, run: TaskRun): void {
  if (run.phase !== "running" || run.kill) return;
  log(turn, "info", `Task ${taskIdOf(run)} has reached its max_completion_time: killing it`);
  requestKill(turn, run, "completionTime", 0);
}
