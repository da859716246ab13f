import type { CheckResult, ContainerNetwork, Exit, Limitation, RecoveredContainer } from "@mesolite/base";
import type { AgentInfo, TaskStatus, TaskStatus_Reason } from "@mesolite/wire";
import type { AgentConfig } from "./config.ts";
import type { ExecutorConnection } from "./executor-record.ts";
import type { AgentInbound } from "./message.ts";
import type { CpuSample, LoadAverages } from "./oversubscription.ts";

/**
 * The first event, which occurs exactly once. The core responds with `recoverContainers`, possibly with an empty list, or with
 * `exit`.
 */
export interface AgentStarted {
  readonly kind: "started";
  readonly seed: number;
  /** Everything in the agent's store, by key. */
  readonly recovered: ReadonlyMap<string, Uint8Array>;
  /** The configured agent info. It has no ID, because the core reads that from its store. */
  readonly agentInfo: AgentInfo;
  readonly config: AgentConfig;
  /** The agent's libprocess PID: `slave(1)@ip:port`. */
  readonly pid: string;
  /** The host's boot ID. If it has changed, no container from the previous run has survived. */
  readonly bootId: string;
  /**
   * Whether the operator has removed the agent's identity. The agent then kills the old containers and registers as a new agent.
   */
  readonly isForgotten?: boolean;
  /** The volume directories in the work directory, as ROLE/ID. Absent with --strict. */
  readonly volumeDirectories?: readonly string[] | undefined;
}

/** The result of `recoverContainers`. A container that is not listed counts as gone. */
export interface ContainersRecovered {
  readonly kind: "containersRecovered";
  readonly containers: readonly { readonly containerId: string; readonly state: RecoveredContainer }[];
}

/**
 * The container's command is running. This follows `launchContainer`, and never follows `containerExited` for the same container.
 */
export interface ContainerStarted {
  readonly kind: "containerStarted";
  readonly containerId: string;
  readonly pid?: number;
  /** Set if the container has its own network. Otherwise the agent's address is reported. */
  readonly network?: ContainerNetwork;
  readonly generatedHostName?: string;
  /** For Docker, the engine's inspect response as a JSON array with one element. It becomes the `data` of TASK_RUNNING. */
  readonly data?: Uint8Array;
}

/** The container has an address on the cluster network, and has not started yet. */
export interface ContainerAddressed {
  readonly kind: "containerAddressed";
  readonly containerId: string;
  readonly network: ContainerNetwork;
}

/** The fetch, pull or launch failed, and no process of the container is running. */
export interface ContainerLaunchFailed {
  readonly kind: "containerLaunchFailed";
  readonly containerId: string;
  /** The message for the task's status update, which says what failed and why. */
  readonly message: string;
  /** Defaults to REASON_CONTAINER_LAUNCH_FAILED. */
  readonly reason?: TaskStatus_Reason;
}

export interface ContainerExited {
  readonly kind: "containerExited";
  readonly containerId: string;
  readonly exit: Exit;
  readonly limitation?: Limitation;
}

/** A running container hit a limit and was throttled, but keeps running. */
export interface ContainerHeldBack {
  readonly kind: "containerHeldBack";
  readonly containerId: string;
  /** Describes the limit that was hit. */
  readonly message: string;
}

/** Data accumulates outside the volumes of a running container. Without `directory`, it no longer does. */
export interface LayerDataFound {
  readonly kind: "layerDataFound";
  readonly containerId: string;
  readonly directory: string | undefined;
}

/** The result of `measureUsage`. A container that could not be measured has no sample. */
export interface UsageMeasured {
  readonly kind: "usageMeasured";
  readonly samples: readonly CpuSample[];
  readonly load: LoadAverages;
}

/** The result of `setContainerGpus`. After an error, it is unknown which GPUs the container can access. */
export interface ContainerGpusSet {
  readonly kind: "containerGpusSet";
  readonly containerId: string;
  readonly gpus: readonly string[];
  readonly error?: string;
}

/** The result of `authenticate`. If the master stops responding, this event never occurs, and the core times out the attempt. */
export interface AuthenticationEnded {
  readonly kind: "authenticationEnded";
  readonly number: number;
  /**
   * `refused` means that the secret is wrong. `failed` means that the master cannot authenticate clients or that there was a
   * protocol error.
   */
  readonly outcome: "completed" | "refused" | "failed";
  /** The reason for the failure. */
  readonly problem?: string;
}

/** An executor has subscribed or resubscribed. */
export interface ExecutorSubscribed {
  readonly kind: "executorSubscribed";
  readonly frameworkId: string;
  readonly executorId: string;
  readonly connection: ExecutorConnection;
  /** The IDs of the tasks that the executor has received, but for which no status update has been acknowledged yet. */
  readonly unacknowledgedTasks: readonly string[];
  readonly unacknowledgedUpdates: readonly TaskStatus[];
}

/** The core's timers. When one expires, it is delivered to the core as an event. Stale timers are harmless. */
export type AgentTimer =
  | { readonly kind: "registrationDue"; readonly attempt: number }
  | { readonly kind: "pingTimedOut" }
  | { readonly kind: "updateRetryDue"; readonly frameworkId: string; readonly taskId: string }
  | { readonly kind: "operationRetryDue"; readonly key: string }
  | { readonly kind: "killGraceExpired"; readonly containerId: string }
  | { readonly kind: "completionTimeReached"; readonly containerId: string }
  | { readonly kind: "checkDue"; readonly containerId: string; readonly check: "health" | "general" }
  | { readonly kind: "executorSilent"; readonly containerId: string }
  | { readonly kind: "diskWatchDue" }
  | { readonly kind: "usageDue" }
  | { readonly kind: "machineShutdownDue" }
  | { readonly kind: "shutdownGraceExpired" };

/** A directory that the agent server found in `<work_dir>/slaves` at startup. */
export interface AgentDirectory {
  readonly path: string;
  readonly modifiedAtMs: number;
}

export type AgentEvent =
  | AgentStarted
  | ContainersRecovered
  | { readonly kind: "clusterRangeChanged"; readonly range: string | undefined }
  /** The agent has started without its Docker Engine, or has connected to it since. */
  | { readonly kind: "dockerChanged"; readonly isFailing: boolean }
  | ContainerAddressed
  /** More of a container's files or image has arrived. */
  | { readonly kind: "launchProgressed"; readonly containerId: string; readonly text: string }
  | ContainerStarted
  | ContainerLaunchFailed
  | ContainerExited
  | ContainerHeldBack
  | LayerDataFound
  | UsageMeasured
  | ContainerGpusSet
  /**
   * Carries the leading master's PID, if one is known. Sent when the leader changes, when the leader responds again after an
   * outage (`isBack`), and as the result of `detectMaster`.
   */
  | { readonly kind: "masterDetected"; readonly pid?: string; readonly isBack?: boolean }
  | { readonly kind: "messageReceived"; readonly from: string; readonly message: AgentInbound }
  | { readonly kind: "linkBroken"; readonly pid: string }
  | AuthenticationEnded
  | ExecutorSubscribed
  /** The IDs of the completed steps, and an error message for each failed step. */
  | { readonly kind: "volumesArranged"; readonly done: readonly string[]; readonly problems: readonly string[] }
  /** A call from an executor that subscribed over HTTP, already validated by `executorCallProblem`. */
  | { readonly kind: "executorUpdated"; readonly frameworkId: string; readonly executorId: string; readonly status: TaskStatus }
  | { readonly kind: "executorSpoke"; readonly frameworkId: string; readonly executorId: string; readonly data: Uint8Array }
  | { readonly kind: "executorDisconnected"; readonly streamId: string }
  | { readonly kind: "checkFinished"; readonly checkId: string; readonly result: CheckResult }
  /**
   * The result of `measureDisk`: the used fraction of the work directory's file system, from 0 to 1. The event is also sent when
   * the disk becomes full or has free space again. `shortage` says why the disk is full.
   */
  | { readonly kind: "diskUsage"; readonly fraction: number; readonly shortage?: string | undefined }
  /** The machine has become short of available memory, or has enough again. */
  | { readonly kind: "memoryShortage"; readonly isShort: boolean }
  /** What the roles with a disk limit store on this machine. */
  | { readonly kind: "storageMeasured"; readonly storedMiB: Readonly<Record<string, number>> }
  /** The result of `removePath`. If `error` is set, the failure is counted and the removal is retried later. */
  | { readonly kind: "pathRemoved"; readonly path: string; readonly error?: string }
  /** The contents of `<work_dir>/slaves`. Sent once after startup. */
  | { readonly kind: "agentDirectoriesFound"; readonly directories: readonly AgentDirectory[] }
  /** An operator has asked the agent to leave the cluster. */
  | { readonly kind: "unregisterRequested" }
  /** The machine is about to reboot or power off. */
  | { readonly kind: "machineStopping" }
  | AgentTimer;
