import type { Gpu } from "@mesolite/base";
import type { AgentInfo, DrainConfig, internal, NetworkInfo, Operation, TaskState } from "@mesolite/wire";
import type { AgentConfig } from "./config.ts";
import type { AgentCounters } from "./counters.ts";
import type { LaunchContainer } from "./effect.ts";
import type { ExecutorRecord } from "./executor-record.ts";
import type { FrameworkRecord } from "./framework-record.ts";
import type { CheckpointedResources } from "./checkpointed-resources.ts";
import type { OversubscriptionState } from "./oversubscription.ts";
import type { TaskRun } from "./task-run.ts";

/**
 * The agent's phase:
 * - recovering: waiting for the state of the containers from the previous run
 * - disconnected: no leading master is known
 * - registering: the leading master has not confirmed this agent yet
 * - running: registered
 * - cleaning: killing the recovered containers before exiting (`--recover=cleanup`)
 * - terminating: shutting down, so no new work is accepted
 */
export type AgentPhase = "recovering" | "disconnected" | "registering" | "running" | "cleaning" | "terminating";

/** The agent's entire state. Only the core mutates it, inside `step`. */
export interface AgentState {
  phase: AgentPhase;
  readonly config: AgentConfig;
  /** The configured agent info. `id` is set by the first registration. */
  info: AgentInfo;
  /** The checkpointed reservations and volumes. `info.resources` lists only the underlying resources. */
  kept: CheckpointedResources;
  readonly pid: string;
  /** The addresses of the cluster network, in CIDR notation. */
  clusterRange?: string | undefined;
  /** The network info with the agent's own address. It is reported for every container that uses the host network. */
  readonly hostNetworks: readonly NetworkInfo[];
  readonly bootId: string;
  /** Whether the host has rebooted since the containers in the store were started. */
  readonly rebooted: boolean;
  isDockerFailing?: boolean;
  /**
   * The version of the agent's resources: a UUID in text form that changes with every process start and registration attempt. If
   * a launch carries a different version, the master sent it before it knew which tasks are running on this agent. The agent
   * drops such a launch, because the master may since have offered the same resources again.
   */
  resourceVersion: string;
  /** The drain in progress, if any. */
  drain: Drain | undefined;
  /** While the machine shuts down, the agent waits for the acknowledgement of its notices, for its tasks, and for its last updates. */
  machineShutdown?: "notifying" | "stopping" | "reporting";
  masterPid: string | undefined;
  /** The timeout that the master sent with its last registration confirmation. */
  pingTimeoutMs: number;
  /** The number of the pending or most recent registration attempt. `registrationDue` timers for earlier attempts are stale. */
  registrationAttempt: number;
  /**
   * Whether the connection broke after the last registration attempt was sent. If so, the master may have missed messages that the
   * agent sent after that attempt.
   */
  isReportCut: boolean;
  authentication: Authentication;
  /** When the agent last logged that the master is not responding. */
  silenceLoggedAtMs: number;
  /**
   * Whether the agent requested `detectMaster` while it already knew a master. If so, the result is treated as a change of master
   * only if the detected master is a different one.
   */
  isRedetecting: boolean;
  /** The frameworks that have executors, by ID. */
  readonly frameworks: Map<string, FrameworkRecord>;
  /** The frameworks without executors, oldest first. The size is limited. */
  readonly completedFrameworks: Map<string, FrameworkRecord>;
  /**
   * The owner of each container, by container ID. The owner is either a task that has its own container, or a custom or default
   * executor.
   */
  readonly containers: Map<string, TaskRun | ExecutorRecord>;
  readonly gpus: readonly Gpu[];
  /** The launches that wait for another container to release a GPU, by container ID. Recovery rebuilds this map. */
  readonly deferredLaunches: Map<string, LaunchContainer>;
  /** The unacknowledged updates, by `frameworkId/taskId`. */
  readonly streams: Map<string, UpdateStream>;
  /** The operations whose terminal status has not been acknowledged, by UUID in text form. */
  readonly operations: Map<string, OperationRecord>;
  /** The UUIDs of recently acknowledged operations, oldest first. The size is limited. */
  readonly acknowledgedOperations: Set<string>;
  /** The sandboxes that are scheduled for GC, by path, oldest first. */
  readonly gc: Map<string, GcEntry>;
  /** An index of `gc`: maps the virtual directory of an executor to the path of its newest completed sandbox. */
  readonly newestSandboxes: Map<string, string>;
  gcMaxAgeMs: number;
  /** The agent info from the flags, from which `advertisedInfo` derives `info`. */
  readonly configuredInfo: AgentInfo;
  /** The volume directories that are not in the checkpoint, as ROLE/ID. A framework gets one back by creating it again. */
  unclaimedVolumes: readonly string[];
  /** The hostname in the checkpoint when the agent started. */
  readonly previousHostname: string | undefined;
  /** Why the disk of the work directory counts as full. Launches are rejected while this is set. */
  diskShortage?: string | undefined;
  isShortOfMemory?: boolean;
  /** What the roles with a disk limit store on this machine, and according to the master on all others. */
  storedMiB?: Readonly<Record<string, number>>;
  storedElsewhere?: readonly { readonly role: string; readonly mib: number }[] | undefined;
  readonly oversubscription: OversubscriptionState;
  readonly startedAtMs: number;
  recoveredAtMs: number | undefined;
  readonly counters: AgentCounters;
  /** Whether `exit` has been requested, after which all events are ignored. */
  exiting: boolean;
}

/** Returns the agent ID, or undefined if no master has assigned one yet. */
export function agentIdOf(state: AgentState): string | undefined {
  return state.info.id?.value;
}

/** An unacknowledged update. `sequence` is its position among the task's updates and is part of its store key. */
export interface PendingUpdate {
  readonly sequence: number;
  readonly update: internal.StatusUpdate;
}

/**
 * The unacknowledged updates of one task. They are sent one at a time, oldest first, and each is retried until it is
 * acknowledged. A stream is never empty.
 */
export interface UpdateStream {
  readonly frameworkId: string;
  readonly taskId: string;
  readonly pending: readonly PendingUpdate[];
  /** How long to wait for an acknowledgement after the next send before retrying. */
  readonly retryMs: number;
}

/** An operation that this agent received, kept until its terminal status is acknowledged. */
export interface OperationRecord {
  /** The operation as it is reported. `latest_status` is always terminal, because operations are applied synchronously. */
  readonly operation: Operation;
  /** How long to wait for an acknowledgement after the next send before retrying. */
  readonly retryMs: number;
}

/** The sandbox of a terminated container, or the directory of a former agent. */
export interface GcEntry {
  readonly path: string;
  readonly completedAtMs: number;
  /**
   * The entry's store key. Directories that were discovered on disk are not stored and have no key, because the agent discovers
   * them again at its next start.
   */
  readonly key?: string;
  /** Whether a removal is in progress. */
  readonly removing: boolean;
  /** The earliest time to retry a failed removal. */
  readonly retryAtMs?: number;
  /** Absent for the directory of a former agent, and possibly for a sandbox that an earlier release completed. */
  readonly summary?: SandboxSummary | undefined;
}

/** The facts that are needed to find and authorize a sandbox. They outlive the executor's record in `completedExecutors`. */
export interface SandboxSummary {
  /** The users that ACLs for the whole sandbox are checked against. */
  readonly users: readonly string[];
  /** The role that the sandbox belongs to. Absent for `*`, for Marathon's tasks, and in the entries of earlier releases. */
  readonly role?: string;
  /** The newest tasks, oldest first. */
  readonly tasks: readonly TaskSummary[];
}

export interface TaskSummary {
  readonly id: string;
  readonly state: TaskState;
  /** The time of the last status, in seconds since the epoch. */
  readonly timestamp: number;
  readonly message?: string | undefined;
  /** Set for a task in a group, which has its own nested sandbox. */
  readonly containerId?: string | undefined;
  /** Set for a task in a group. */
  readonly user?: string;
}

/** The progress of authentication with the master. The agent authenticates again whenever it starts to register. */
export interface Authentication {
  /** The number of the current attempt. Results of earlier attempts are ignored. */
  readonly number: number;
  /** The number of attempts since registration started. */
  readonly attempts: number;
  readonly isDone: boolean;
  /**
   * The most recently logged reason why the master rejected this agent. It is kept so that the same reason is not logged twice.
   */
  readonly lastLogged?: string;
}

export const notAuthenticated: Authentication = { number: 0, attempts: 0, isDone: false };

/**
 * A request from the master to kill all tasks on this agent. It is persisted so that the drain continues after an agent restart,
 * and is deleted once no tasks are left.
 */
export interface Drain {
  readonly config: DrainConfig;
  readonly startedAtMs: number;
}
