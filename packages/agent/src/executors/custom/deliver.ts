import { taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { save } from "../../updates/task-report.ts";
import type { Turn } from "../../state/turn.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { tasksOf } from "../../state/executor-table.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { sendToExecutor } from "./send-to-executor.ts";

/** Sends the queued tasks to a connected executor in launch order. A task group is sent as one event. */
export function deliverTasks(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework || !executor.connection || executor.kill) return;
  const waiting = tasksOf(framework, executor.executorId).filter(({ phase }) => phase === "launching");
  if (waiting.length === 0) return;
  resizeExecutor(turn, executor); // Raise the container's limits first, so that the resources are available when the tasks start.
  for (const run of waiting) {
    if (run.group === undefined) sendToExecutor(turn, executor, { type: "LAUNCH", launch: { task: run.task.info } });
    else if (run.group === taskIdOf(run)) sendGroup(turn, executor, run.group, waiting);
    save(turn, { ...run, phase: "running", startedAtMs: turn.nowMs });
  }
}

function sendGroup(turn: Turn, executor: ExecutorRecord, group: string, waiting: readonly TaskRun[]): void {
  const tasks = waiting.filter((run) => run.group === group).map((run) => run.task.info);
  sendToExecutor(turn, executor, { type: "LAUNCH_GROUP", launch_group: { task_group: { tasks } } });
}
