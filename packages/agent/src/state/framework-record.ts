import type { FrameworkInfo } from "@mesolite/wire";
import type { ExecutorRecord } from "./executor-record.ts";
import type { TaskRun } from "./task-run.ts";

/** What the agent knows of a framework that has, or had, executors here. The maps are owned by the core; the records in them are immutable. */
export interface FrameworkRecord {
  readonly id: string;
  info: FrameworkInfo;
  /** The scheduler's libprocess address; absent for schedulers on the v1 API. */
  pid: string | undefined;
  /** Its tasks by their ids, whoever runs them. */
  readonly runs: Map<string, TaskRun>;
  /** Those that host tasks, by their ids: the executor of a command is its task. */
  readonly executors: Map<string, ExecutorRecord>;
  /** Executors that are over, commands among them: oldest first, at most `maxCompletedExecutorsPerFramework`. */
  completedExecutors: readonly (TaskRun | ExecutorRecord)[];
  /** The master told us to end it: its containers are being killed, its updates are no longer wanted. */
  terminating: boolean;
}

export function newFramework(info: FrameworkInfo, id: string, pid: string | undefined): FrameworkRecord {
  return { id, info, pid, runs: new Map(), executors: new Map(), completedExecutors: [], terminating: false };
}

/** All executors of it, commands among them: whoever has a sandbox of its own. */
export function executorsOf({ runs, executors }: FrameworkRecord): readonly (TaskRun | ExecutorRecord)[] {
  return [...[...runs.values()].filter((run) => run.kind === "command"), ...executors.values()];
}

/** Nothing of it runs here, or waits for an acknowledgement. */
export function isIdle({ runs, executors }: FrameworkRecord): boolean {
  return runs.size === 0 && executors.size === 0;
}

/** A scheduler's address as a master sends it; for a scheduler on the v1 API it is empty, or `@0.0.0.0:0`. */
export function schedulerPid(text: string | undefined): string | undefined {
  return text === undefined || text === "" || text.startsWith("@") ? undefined : text;
}

/** Whether the framework announced a capability. */
export function hasCapability(info: FrameworkInfo, type: "PARTITION_AWARE" | "TASK_KILLING_STATE"): boolean {
  return (info.capabilities ?? []).some((capability) => capability.type === type);
}
