import type { ContainerNetwork, ContainerSpec, Environment } from "@mesolite/base";
import type { TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import type { GeneralCheckState } from "./checks/general-check.ts";
import type { HealthCheckState } from "./checks/health-check.ts";

/** A task as the agent knows it. Immutable; replaced on every change. */
export interface TaskRecord {
  readonly info: TaskInfo;
  readonly frameworkId: string;
  /** Of the executor that it shares; a command has none. */
  readonly executorId?: string;
  readonly state: TaskState;
  /** In order; consecutive statuses of one state replace each other; `data` is dropped. */
  readonly statuses: readonly TaskStatus[];
  /** Of the update that was forwarded last, which the framework may not have seen yet: the status itself where it is still one of those. */
  readonly forwarded?: Pick<TaskStatus, "state" | "uuid">;
}

/**
 * Where a container stands:
 * launching - asked for, neither started nor failed so far;
 * running - its command runs;
 * ended - it is over and its terminal update waits for an acknowledgement.
 */
export type ContainerPhase = "launching" | "running" | "ended";

/** Somebody wants the container to end. Persisted, so that a restarted agent goes on with it and keeps the deadline. */
export interface KillIntent {
  readonly cause:
    | "requested"
    | "unhealthy"
    | "completionTime"
    | "frameworkRemoved"
    | "agentShutdown"
    /** Another task of its group failed or was killed. */
    | "groupEnded"
    /** An executor that has not subscribed in its time, or not come back. */
    | "neverSubscribed"
    | "stayedAway";
  readonly startedAtMs: number;
  /** When SIGTERM becomes SIGKILL. */
  readonly deadlineMs: number;
  /** For people, where the cause does not say it all. */
  readonly reason?: string;
  /** Id of the check as which the task's command before the kill runs. SIGTERM waits for its end: until `startedAtMs`, no longer. */
  readonly command?: string;
  /** What was wrong with that command, as a sentence. */
  readonly commandProblem?: string | undefined;
}

/**
 * Who runs a task:
 * command - it brought a command instead of an executor. The original starts an executor process for it; here the agent itself plays that
 *   executor (a task costs no process of ours), so that executor, container and task are one record;
 * grouped - it belongs to a task group: a container of its own, inside that of its group's executor, which the agent plays too;
 * hosted - an executor that its framework brought: no container of its own, and what becomes of it is the executor's word.
 */
export type TaskRunKind = "command" | "grouped" | "hosted";

/** One task on this agent, from its launch until its last status is acknowledged. Immutable; replaced on every change. */
export interface TaskRun {
  readonly kind: TaskRunKind;
  readonly frameworkId: string;
  /** Of a command: equal to the task's id. */
  readonly executorId: string;
  /** Hosted: the executor's. */
  readonly containerId: string;
  /** Of a task group: the container of its executor. */
  readonly parentId?: string;
  /** The id of the first task of the group with which it was launched, and with which it ends. */
  readonly group?: string;
  /** Only where its sandbox is not where it is by rule: to be asked of `sandboxOf`. */
  readonly sandboxDir?: string;
  /** Only until its container has started: what is asked for later follows from the TaskInfo. The store keeps it for the next process. */
  readonly spec?: ContainerSpec;
  /** The container's environment, where the task has checks that are commands. */
  readonly checkEnvironment?: Environment;
  readonly attempt: number;
  /** Hosted: launching until the executor was told of the task, running until it reported its end. */
  readonly phase: ContainerPhase;
  readonly task: TaskRecord;
  readonly launchedAtMs: number;
  readonly startedAtMs?: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  readonly health?: HealthCheckState;
  readonly check?: GeneralCheckState;
}

export function taskIdOf(run: TaskRun): string {
  return run.task.info.task_id.value;
}

/** What a container is made for: a command's TaskInfo, or an ExecutorInfo. */
export type Launchable = Pick<TaskInfo, "command" | "container" | "resources" | "limits">;
