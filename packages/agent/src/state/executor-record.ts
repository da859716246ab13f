import type { ContainerNetwork, ContainerSpec } from "@mesolite/base";
import type { ExecutorInfo } from "@mesolite/wire";
import type { ContainerPhase, KillIntent, TaskRecord } from "./task-run.ts";

/** The connection to an executor. */
export type ExecutorConnection =
  /** A v1 API subscription: an open streaming response, identified by an ID that the agent server assigns. */
  | { readonly kind: "stream"; readonly streamId: string }
  /** A v0 driver, identified by its libprocess address. */
  | { readonly kind: "driver"; readonly pid: string };

/**
 * An executor whose container holds several tasks. The record is immutable and is replaced on every change. Its tasks have their
 * own records. There are two kinds:
 * - custom: a process supplied by the framework, which runs the tasks and reports their status
 * - default: no process. The agent runs each task of a group in a container nested in this one
 */
export interface ExecutorRecord {
  readonly kind: "custom" | "default";
  readonly frameworkId: string;
  readonly executorId: string;
  readonly containerId: string;
  /** The agent ID at the time of the launch, which is part of the sandbox path. */
  readonly agentId: string;
  /** Set only if the sandbox is not at its default path. Use `sandboxOf` instead of reading this. */
  readonly sandboxDir?: string;
  readonly info: ExecutorInfo;
  /** Used to launch and to recover the executor's container. */
  readonly spec?: ContainerSpec;
  readonly attempt: number;
  readonly phase: ContainerPhase;
  readonly launchedAtMs: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  /** The connection to a custom executor. Absent before the executor subscribes and while it is disconnected. */
  readonly connection?: ExecutorConnection;
  /** Whether a custom executor has ever subscribed, including to a previous agent process. */
  readonly hasSubscribed: boolean;
  /** The address of a v0 driver that has subscribed. A restarted agent uses it to request a reconnect. */
  readonly driverPid?: string;
  /**
   * The GPUs that a custom executor may be able to access for its tasks. A GPU is added before access is granted, and removed
   * after access has been revoked. The executor's own GPUs are in `spec`.
   */
  readonly taskGpus?: readonly string[];
  /** The state of the last `setContainerGpus`. It is not persisted, so a restarted agent repeats the request. */
  readonly gpuUpdate?: "pending" | "applied";
  /** The acknowledged terminal tasks, oldest first. They are kept for the API. */
  readonly completedTasks: readonly TaskRecord[];
}

/** Whether the executor accepts more tasks. */
export function acceptsTasks(executor: ExecutorRecord): boolean {
  return executor.phase !== "ended" && executor.kill === undefined;
}
