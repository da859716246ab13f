import type { KillPolicy, Resource, Task, TaskState, TaskStatus } from "@mesolite/wire";

/**
 * The fields of a task that never change after launch. The type has the shape of the protobuf Task, so that its parts can be
 * shared with the incoming TaskInfo instead of being copied. The command is omitted because only the agent needs it.
 */
export type TaskDefinition = Omit<Task, "state" | "statuses" | "status_update_state" | "status_update_uuid">;

/** The master's view of one task: frequently used fields, the immutable definition and the statuses. */
export interface TaskRecord {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  /** Empty for a command task. */
  readonly executorId: string;
  /** The role to which the task's resources are allocated. */
  readonly role: string;
  readonly resources: readonly Resource[];
  readonly definition: TaskDefinition;
  /** The latest state known to the master, which can be ahead of what was sent to the scheduler. */
  readonly state: TaskState;
  /** The state and UUID of the last update forwarded to the scheduler, whether or not it was acknowledged. */
  readonly forwardedState?: TaskState;
  readonly forwardedUuid?: Uint8Array;
  /** The task's statuses, oldest first and without `data`. A status replaces the previous one if both have the same state. */
  readonly statuses: readonly TaskStatus[];
  /** Set if a kill was sent, or will be sent when the agent reconnects. */
  readonly kill?: { readonly policy?: KillPolicy };
  /** The time at which the task's agent was marked unreachable. Set only for an unreachable task. */
  readonly unreachableSinceMs?: number;
}

/**
 * Converts a record to a protobuf Task. The fields are listed explicitly because a spread is ten times slower and a response can
 * contain 200,000 tasks.
 */
export function toTask(record: TaskRecord): Task {
  const { definition } = record;
  return {
    name: definition.name,
    task_id: definition.task_id,
    framework_id: definition.framework_id,
    executor_id: definition.executor_id,
    agent_id: definition.agent_id,
    state: record.state,
    resources: definition.resources,
    statuses: record.statuses,
    status_update_state: record.forwardedState,
    status_update_uuid: record.forwardedUuid,
    labels: definition.labels,
    discovery: definition.discovery,
    container: definition.container,
    health_check: definition.health_check,
    kill_policy: definition.kill_policy,
    user: definition.user,
    limits: definition.limits,
  } satisfies { [Field in keyof Required<Task>]: Task[Field] };
}
