import type { FrameworkInfo } from "@mesolite/wire";
import type { ExecutorRecord } from "./executor-record.ts";
import type { TaskRun } from "./task-run.ts";

/**
 * The agent's record of a framework that has or had executors on this agent. The core mutates the maps, but the records in them
 * are immutable.
 */
export interface FrameworkRecord {
  readonly id: string;
  info: FrameworkInfo;
  /** The scheduler's libprocess address. Undefined for schedulers that use the v1 API. */
  pid: string | undefined;
  /** All of the framework's tasks, by task ID. */
  readonly runs: Map<string, TaskRun>;
  /** The custom and default executors, by ID. Command tasks are their own executors and are not listed. */
  readonly executors: Map<string, ExecutorRecord>;
  /** The completed executors, including command tasks, oldest first. Limited to `maxCompletedExecutorsPerFramework`. */
  completedExecutors: readonly (TaskRun | ExecutorRecord)[];
  /** Whether the master has shut the framework down. Its containers are being killed, and its updates are dropped. */
  terminating: boolean;
}

export function newFramework(info: FrameworkInfo, id: string, pid: string | undefined): FrameworkRecord {
  return { id, info, pid, runs: new Map(), executors: new Map(), completedExecutors: [], terminating: false };
}

/** Returns all of a framework's executors, including command tasks. Each has its own top-level sandbox. */
export function executorsOf({ runs, executors }: FrameworkRecord): readonly (TaskRun | ExecutorRecord)[] {
  return [...[...runs.values()].filter((run) => run.kind === "command"), ...executors.values()];
}

/** Whether the framework has nothing running here and no task that is waiting for an acknowledgement. */
export function isIdle({ runs, executors }: FrameworkRecord): boolean {
  return runs.size === 0 && executors.size === 0;
}

/** Normalizes a scheduler address from the master. For a v1 API scheduler, the master sends an empty string or `@0.0.0.0:0`. */
export function schedulerPid(text: string | undefined): string | undefined {
  return text === undefined || text === "" || text.startsWith("@") ? undefined : text;
}

/** Whether the framework has declared a capability. */
export function hasCapability(info: FrameworkInfo, type: "PARTITION_AWARE" | "TASK_KILLING_STATE"): boolean {
  return (info.capabilities ?? []).some((capability) => capability.type === type);
}
