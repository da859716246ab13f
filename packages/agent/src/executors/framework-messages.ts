import type { internal } from "@mesolite/wire";
import type { AgentState } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { findExecutor, isOpen } from "../state/executor-table.ts";
import { executorsOf, schedulerPid } from "../state/framework-record.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { completeRun, saveFramework } from "../tasks/completion.ts";
import { dropStream, resumeStreams, runOfTask } from "../updates/task-updates.ts";
import { sendToExecutor } from "./custom/send-to-executor.ts";
import { shutDownExecutor } from "./table.ts";

/**
 * Handles a scheduler failover or a change of the FrameworkInfo. The pending updates are resent, because a new scheduler has not
 * seen them.
 */
export function onUpdateFramework(turn: Turn, body: internal.UpdateFrameworkMessage): void {
  resumeStreams(turn, body.framework_id.value);
  const framework = turn.state.frameworks.get(body.framework_id.value);
  if (!framework || framework.terminating) return;
  framework.pid = schedulerPid(body.pid);
  framework.info = body.framework_info ?? framework.info;
  saveFramework(turn, framework);
}

/** Shuts down a framework by killing its containers and dropping its pending updates, which will never be acknowledged. */
export function onShutdownFramework(turn: Turn, frameworkId: string, cause: "frameworkRemoved" | "agentShutdown"): void {
  const { state } = turn;
  for (const stream of [...state.streams.values()]) {
    if (stream.frameworkId === frameworkId) dropStream(turn, frameworkId, stream.taskId);
  }
  const framework = state.frameworks.get(frameworkId);
  if (!framework || framework.terminating) return;
  log(turn, "info", `Shutting down framework ${frameworkId}`);
  framework.terminating = true;
  for (const run of [...framework.runs.values()]) if (run.phase === "ended") completeRun(turn, frameworkId, taskIdOf(run));
  for (const executor of executorsOf(framework)) shutDownExecutor(turn, executor, cause);
}

/** Handles a scheduler's SHUTDOWN call, which terminates the executor and all its tasks. */
export function onShutdownExecutor(turn: Turn, { framework_id, executor_id }: internal.ShutdownExecutorMessage): void {
  const executor = executorOf(turn.state, framework_id?.value ?? "", executor_id?.value ?? "");
  if (executor) shutDownExecutor(turn, executor, "requested");
}

/**
 * Forwards a scheduler's message to an executor. A command task has no executor to receive it, but the message still counts as
 * valid if the task exists.
 */
export function onFrameworkMessage(turn: Turn, body: internal.FrameworkToExecutorMessage): void {
  const { counters } = turn.state;
  const executor = executorOf(turn.state, body.framework_id.value, body.executor_id.value);
  if (!executor || !isOpen(executor)) counters.invalidFrameworkMessages++;
  else {
    counters.validFrameworkMessages++;
    if (executor.kind === "custom") sendToExecutor(turn, executor, { type: "MESSAGE", message: { data: body.data } });
  }
}

function executorOf(state: AgentState, frameworkId: string, executorId: string): TaskRun | ExecutorRecord | undefined {
  const run = runOfTask(state, frameworkId, executorId);
  return run?.kind === "command" ? run : findExecutor(state, frameworkId, executorId);
}
