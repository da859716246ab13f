import type { ExecutorInfo, Resource, TaskInfo } from "@mesolite/wire";
import {
  commandExecutorInfo,
  executorName,
  executorOverheadMemMiB,
  executorResources,
} from "../containers/command-executor-info.ts";
import { containerResources } from "../containers/container-spec.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isOpen } from "../state/executor-table.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import type { TaskRecord, TaskRun } from "../state/task-run.ts";

/** A custom or default executor and its tasks. A task is included until its terminal update has been acknowledged. */
export interface HostSnapshot {
  readonly executor: ExecutorRecord;
  readonly tasks: readonly TaskRun[];
}

/**
 * An executor as listed in API responses. A command task is its own executor. Holds references to records instead of copies,
 * because there may be thousands.
 */
export type ShownExecutor = TaskRun | HostSnapshot;

/**
 * A uniform view of an executor, whether it is a command task or a custom or default executor. Views are created one at a time
 * during serialization.
 */
export interface ExecutorView {
  readonly executorId: string;
  readonly frameworkId: string;
  readonly containerId: string;
  readonly pid: number | undefined;
  readonly name: string;
  readonly source: string;
  readonly directory: string;
  readonly labels: ExecutorInfo["labels"];
  /** The executor's own resources. The resources of its tasks are in `held`. */
  readonly resources: readonly Resource[];
  readonly held: readonly Resource[];
  /** The IDs of the GPUs of the executor and its non-terminal tasks. */
  readonly gpus: readonly string[];
  readonly queued: readonly TaskRecord[];
  readonly launched: readonly TaskRecord[];
  /** Terminal tasks whose final update has not been acknowledged. */
  readonly terminated: readonly TaskRecord[];
  readonly completed: readonly TaskRecord[];
  /** The memory limit of the executor's container. `Infinity` means unlimited. */
  readonly memLimitMiB: number;
}

/** The location of the sandboxes, and a filter for the tasks that the caller may view. */
export interface ViewOptions {
  readonly workDir: string;
  readonly sees: (task: TaskRecord) => boolean;
}

export function viewExecutor(shown: ShownExecutor, viewOptions: ViewOptions): ExecutorView {
  return "executor" in shown ? viewHost(shown, viewOptions) : viewCommand(shown, viewOptions);
}

function viewCommand(run: TaskRun, { workDir, sees }: ViewOptions): ExecutorView {
  const { info } = run.task;
  const { executorId, frameworkId, containerId, pid } = run;
  return {
    executorId,
    frameworkId,
    containerId,
    pid,
    name: executorName(info),
    source: info.task_id.value,
    directory: sandboxOf(run, workDir),
    labels: info.labels,
    resources: executorResources(info),
    held: isOpen(run) ? (info.resources ?? []) : [],
    gpus: gpusOf([run]),
    ...listsOf([run], sees),
    completed: [],
    memLimitMiB: memLimitOf(info, executorOverheadMemMiB),
  };
}

function viewHost({ executor, tasks }: HostSnapshot, { workDir, sees }: ViewOptions): ExecutorView {
  const { info, executorId, frameworkId, containerId, pid } = executor;
  const held = tasks.filter(isOpen).flatMap(({ task }) => task.info.resources ?? []);
  return {
    executorId,
    frameworkId,
    containerId,
    pid,
    name: info.name ?? "",
    source: info.source ?? "",
    directory: sandboxOf(executor, workDir),
    labels: info.labels,
    resources: isOpen(executor) ? (info.resources ?? []) : [],
    held,
    gpus: [...(executor.spec?.gpus ?? []), ...gpusOf(tasks)],
    ...listsOf(tasks, sees),
    completed: executor.completedTasks.filter(sees),
    memLimitMiB: memLimitOf({ resources: [...(info.resources ?? []), ...held] }, 0),
  };
}

function gpusOf(runs: readonly TaskRun[]): readonly string[] {
  return runs.flatMap((run) => (isOpen(run) && run.gpus) || []);
}

function memLimitOf(task: Pick<TaskInfo, "resources" | "limits">, allowanceMemMiB: number): number {
  const { memMiB, memLimitMiB = memMiB } = containerResources(task, allowanceMemMiB);
  return memLimitMiB;
}

function listsOf(runs: readonly TaskRun[], sees: ViewOptions["sees"]): Pick<ExecutorView, "queued" | "launched" | "terminated"> {
  const inPhase = (phase: TaskRun["phase"]): readonly TaskRecord[] =>
    runs.filter((run) => run.phase === phase && sees(run.task)).map(({ task }) => task);
  return { queued: inPhase("launching"), launched: inPhase("running"), terminated: inPhase("ended") };
}

/** For a command task, returns the ExecutorInfo that Apache Mesos would generate. */
export function shownExecutorInfo(shown: ShownExecutor, launcherDir: string): ExecutorInfo {
  if ("executor" in shown) return { ...shown.executor.info, framework_id: { value: shown.executor.frameworkId } };
  return commandExecutorInfo(shown.task.info, shown.frameworkId, launcherDir);
}
