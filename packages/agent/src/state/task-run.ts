import type { ContainerNetwork, ContainerSpec, Environment } from "@mesolite/base";
import type { TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import type { GeneralCheckState } from "./checks/general-check.ts";
import type { HealthCheckState } from "./checks/health-check.ts";

/** The agent's record of a task. It is immutable and is replaced on every change. */
export interface TaskRecord {
  readonly info: TaskInfo;
  readonly frameworkId: string;
  /** The ID of the task's shared executor. Absent for a command task. */
  readonly executorId?: string;
  readonly state: TaskState;
  /** The statuses in order, without `data`. If consecutive statuses have the same state, only the last one is kept. */
  readonly statuses: readonly TaskStatus[];
  /**
   * The state and UUID of the last update that was forwarded to the master. The framework may not have seen that update yet. If
   * its status is still in `statuses`, this field refers to the same object.
   */
  readonly forwarded?: Pick<TaskStatus, "state" | "uuid">;
}

/**
 * The phase of a container:
 * - launching: requested, but neither started nor failed yet
 * - running: its command is running
 * - ended: terminated, and its terminal update is waiting for an acknowledgement
 */
export type ContainerPhase = "launching" | "running" | "ended";

/** A request to kill a container. It is persisted so that a restarted agent continues the kill with the same deadline. */
export interface KillIntent {
  readonly cause:
    | "requested"
    | "unhealthy"
    | "completionTime"
    | "frameworkRemoved"
    | "agentShutdown"
    /** Another task of its group failed or was killed. */
    | "groupEnded"
    /** The executor did not subscribe in time, or did not reconnect in time. */
    | "neverSubscribed"
    | "stayedAway";
  readonly startedAtMs: number;
  /** The time at which SIGKILL is sent. */
  readonly deadlineMs: number;
  /** A human-readable explanation, if the cause alone is not enough. */
  readonly reason?: string;
  /**
   * The ID of the task's running pre-kill command. The command is run like a check, so this is a check ID. SIGTERM is sent when the
   * command exits. While the command runs, `startedAtMs` holds the latest time for sending SIGTERM.
   */
  readonly command?: string;
  /** The error message if the pre-kill command failed. */
  readonly commandProblem?: string | undefined;
}

/**
 * How a task is run:
 * - command: the task has a command instead of an executor. Apache Mesos starts an executor process for such a task. In Mesolite
 * the agent does the executor's work, so no extra process is needed, and one record describes the executor, the container and the
 * task.
 * - grouped: the task belongs to a task group. It has its own container, which is nested in the container of the group's
 * executor. The agent does that executor's work too.
 * - hosted: a custom executor runs the task and reports its status. The task has no container of its own.
 */
export type TaskRunKind = "command" | "grouped" | "hosted";

/**
 * One task on this agent, from its launch until its terminal status is acknowledged. The record is immutable and is replaced on
 * every change.
 */
export interface TaskRun {
  readonly kind: TaskRunKind;
  readonly frameworkId: string;
  /** For a command task, this equals the task ID. */
  readonly executorId: string;
  /** For a hosted task, this is the executor's container. */
  readonly containerId: string;
  /** For a grouped task, the ID of its executor's container. */
  readonly parentId?: string;
  /** The task's group, identified by the ID of the group's first task. The tasks of a group are launched and killed together. */
  readonly group?: string;
  /** Set only if the sandbox is not at its default path. Use `sandboxOf` instead of reading this. */
  readonly sandboxDir?: string;
  /**
   * The container spec. It is kept in memory only until the container has started, because everything that is needed later can be
   * derived from the TaskInfo. The store keeps the spec for recovery.
   */
  readonly spec?: ContainerSpec;
  /** The container's environment. Set only if the task has command checks or a pre-kill command. */
  readonly checkEnvironment?: Environment;
  /** The IDs of the GPUs that are assigned to the task. Absent if it has none. */
  readonly gpus?: readonly string[];
  readonly attempt: number;
  /**
   * For a task of a custom executor, the phase is `launching` until the task is delivered to the executor, and then `running`
   * until the executor reports a terminal state.
   */
  readonly phase: ContainerPhase;
  readonly task: TaskRecord;
  readonly launchedAtMs: number;
  readonly startedAtMs?: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  /** Set if the framework kills the task as part of a drain. */
  readonly isEvacuated?: true;
  /** Set if the task is killed to free its resources for another task. This is the message for its status updates. */
  readonly preemption?: string;
  readonly health?: HealthCheckState;
  readonly check?: GeneralCheckState;
}

export function taskIdOf(run: TaskRun): string {
  return run.task.info.task_id.value;
}

/** The source of a container spec: a task's TaskInfo or an ExecutorInfo. */
export type Launchable = Pick<TaskInfo, "command" | "container" | "resources" | "limits">;
