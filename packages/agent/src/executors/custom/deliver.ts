import { taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { save } from "../../updates/task-report.ts";
import type { Turn } from "../../state/turn.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { tasksOf } from "../../state/executor-table.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { tellExecutor } from "./tell-executor.ts";

/** Tells a connected executor of the tasks that wait for it, in the order of their launch; a group as one. */
export function deliverTasks(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework || !executor.connection || executor.kill) return;
  const waiting = tasksOf(framework, executor.executorId).filter(({ phase }) => phase === "launching");
  if (waiting.length === 0) return;
  resizeExecutor(turn, executor); // Before its tasks need the room.
  for (const run of waiting) {
    if (run.group === undefined) tellExecutor(turn, executor, { type: "LAUNCH", launch: { task: run.task.info } });
    else if (run.group === taskIdOf(run)) tellGroup(turn, executor, run.group, waiting);
    save(turn, { ...run, phase: "running", startedAtMs: turn.nowMs });
  }
}

function tellGroup(turn: Turn, executor: ExecutorRecord, group: string, waiting: readonly TaskRun[]): void {
  const tasks = waiting.filter((run) => run.group === group).map((run) => run.task.info);
  tellExecutor(turn, executor, { type: "LAUNCH_GROUP", launch_group: { task_group: { tasks } } });
}
