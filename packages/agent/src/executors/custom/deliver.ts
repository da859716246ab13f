import type { TaskInfo } from "@mesolite/wire";
import { withGpuLabels } from "../../gpus/gpu-labels.ts";
import { taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { save } from "../../updates/task-report.ts";
import type { Turn } from "../../state/turn.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { tasksOf } from "../../state/executor-table.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { sendToExecutor } from "./send-to-executor.ts";

/**
 * Sends the queued tasks to a connected executor in launch order. A task group is sent as one event. A task with GPUs stays queued
 * until the executor can access them.
 */
export function deliverTasks(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework || !executor.connection || executor.kill) return;
  const queued = tasksOf(framework, executor.executorId).filter(({ phase }) => phase === "launching");
  const blocked = new Set(queued.filter((run) => !hasItsGpus(executor, run)).map((run) => run.group ?? taskIdOf(run)));
  const waiting = queued.filter((run) => !blocked.has(run.group ?? taskIdOf(run)));
  if (waiting.length === 0) return;
  resizeExecutor(turn, executor); // Raise the container's limits first, so that the resources are available when the tasks start.
  for (const run of waiting) {
    if (run.group === undefined) sendToExecutor(turn, executor, { type: "LAUNCH", launch: { task: deliveredInfo(turn, run) } });
    else if (run.group === taskIdOf(run)) sendGroup(turn, executor, run.group, waiting);
    save(turn, { ...run, phase: "running", startedAtMs: turn.nowMs });
  }
}

function hasItsGpus({ gpuUpdate, taskGpus = [] }: ExecutorRecord, { gpus }: TaskRun): boolean {
  return !gpus || (gpuUpdate === "applied" && gpus.every((id) => taskGpus.includes(id)));
}

/** The executor reads from the labels which of its GPUs belong to this task. */
function deliveredInfo({ state }: Turn, run: TaskRun): TaskInfo {
  const { info } = run.task;
  return run.gpus ? { ...info, labels: withGpuLabels(state, run, info.labels) } : info;
}

function sendGroup(turn: Turn, executor: ExecutorRecord, group: string, waiting: readonly TaskRun[]): void {
  const tasks = waiting.filter((run) => run.group === group).map((run) => deliveredInfo(turn, run));
  sendToExecutor(turn, executor, { type: "LAUNCH_GROUP", launch_group: { task_group: { tasks } } });
}
