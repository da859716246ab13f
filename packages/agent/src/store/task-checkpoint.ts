import type { ContainerNetwork, ContainerSpec } from "@mesolite/base";
import { Task, TaskInfo } from "@mesolite/wire";
import { checkEnvironment } from "../containers/check-probe.ts";
import { withSandbox } from "../state/sandbox-path.ts";
import type { ContainerPhase, KillIntent, TaskRecord, TaskRun, TaskRunKind } from "../state/task-run.ts";
import { decodeRecord, encodeRecord } from "./record-codec.ts";

/** A task is stored as two records: an immutable one (`info`) and a small mutable one (`run`). */
interface InfoHeader {
  /**
   * The container spec. After the task has completed, only a few fields are kept, because the container is never launched or
   * recovered again.
   */
  readonly spec: ContainerSpec | CompletedSpec;
  /** Absent for a command task. */
  readonly kind?: TaskRunKind;
  readonly parentId?: string;
  readonly group?: string;
  readonly gpus?: readonly string[];
}

type CompletedSpec = Pick<ContainerSpec, "executorId" | "containerId" | "sandboxDir">;

interface RunHeader {
  readonly phase: ContainerPhase;
  readonly attempt: number;
  readonly launchedAtMs: number;
  readonly startedAtMs?: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  readonly isEvacuated?: true;
  readonly preemption?: string;
}

export function encodeTaskInfo(spec: InfoHeader["spec"], run: TaskRun): Uint8Array {
  const { kind, parentId, group, gpus } = run;
  const header: InfoHeader = kind === "command" ? { spec, gpus } : { spec, kind, parentId, group, gpus };
  return encodeRecord(header, TaskInfo.encode(run.task.info));
}

export function encodeTaskRun(run: TaskRun): Uint8Array {
  const { phase, attempt, launchedAtMs, startedAtMs, pid, network, kill, isEvacuated, preemption } = run;
  const header: RunHeader = { phase, attempt, launchedAtMs, startedAtMs, pid, network, kill, isEvacuated, preemption };
  return encodeRecord(header, Task.encode(statusesOnly(run.task)));
}

/** Returns a Task message that carries only the statuses. Its other fields are left empty, because the TaskInfo has them. */
function statusesOnly(task: TaskRecord): Task {
  return {
    name: "",
    task_id: task.info.task_id,
    framework_id: { value: task.frameworkId },
    agent_id: task.info.agent_id,
    state: task.state,
    statuses: task.statuses,
  };
}

/**
 * Decodes a task from its two records. Throws on malformed bytes. The state of checks is not stored: checks start over when
 * recovery finds the container running.
 * @param workDir the current work directory
 */
export function decodeTask(frameworkId: string, info: Uint8Array, runBytes: Uint8Array, workDir: string): TaskRun {
  const fixed = decodeRecord(info);
  const changing = decodeRecord(runBytes);
  const { spec, kind = "command", parentId, group, gpus } = fixed.header as InfoHeader;
  const header = changing.header as RunHeader;
  const taskInfo = TaskInfo.decode(fixed.message);
  const run: TaskRun = {
    kind,
    frameworkId,
    executorId: spec.executorId,
    containerId: spec.containerId,
    ...(kind !== "command" && { parentId, group }),
    ...(gpus && { gpus }),
    ...(header.phase !== "ended" && kind !== "hosted" && recoveryFields(taskInfo, spec as ContainerSpec)),
    ...header,
    task: taskRecord(taskInfo, frameworkId, kind === "command" ? undefined : spec.executorId, Task.decode(changing.message)),
  };
  return withSandbox(run, spec.sandboxDir, workDir);
}

/** Returns the fields needed to recover, relaunch and check a container that has not terminated. */
function recoveryFields(task: TaskInfo, spec: ContainerSpec): Pick<TaskRun, "spec" | "checkEnvironment"> {
  return { spec, checkEnvironment: checkEnvironment(task, spec) };
}

function taskRecord(info: TaskInfo, frameworkId: string, executorId: string | undefined, task: Task): TaskRecord {
  const { state, statuses = [] } = task;
  // Assume that the latest status has been forwarded and acknowledged. Pending updates, if there are any, are read from separate
  // records.
  const newest = statuses.at(-1);
  const forwarded = newest?.uuid && newest;
  return { info, frameworkId, executorId, state, statuses, forwarded };
}
