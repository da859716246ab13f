import type { ContainerNetwork, ContainerSpec } from "@mesolite/base";
import type { ExecutorInfo } from "@mesolite/wire";
import type { ContainerPhase, KillIntent, TaskRecord } from "./task-run.ts";

/** How an executor can be spoken to. */
export type ExecutorConnection =
  /** A subscription of the v1 API: an open answer of this agent, by the id that the shell gave it. */
  | { readonly kind: "stream"; readonly streamId: string }
  /** An old driver, at its libprocess address. */
  | { readonly kind: "driver"; readonly pid: string };

/**
 * An executor with a container in which several tasks live. Immutable; replaced on every change. Its tasks are records of their own.
 * custom - a process that the framework brought, which runs the tasks and says what becomes of them;
 * default - none: the agent runs the tasks of a group itself, each in a container inside this one.
 */
export interface ExecutorRecord {
  readonly kind: "custom" | "default";
  readonly frameworkId: string;
  readonly executorId: string;
  readonly containerId: string;
  /** The agent's id of when it was launched: its sandbox is named after it. */
  readonly agentId: string;
  /** Only where its sandbox is not where it is by rule: to be asked of `sandboxOf`. */
  readonly sandboxDir?: string;
  readonly info: ExecutorInfo;
  /** To start its container, and to find it again. */
  readonly spec?: ContainerSpec;
  readonly attempt: number;
  readonly phase: ContainerPhase;
  readonly launchedAtMs: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  /** Custom: absent until it has subscribed, and while it is away. */
  readonly connection?: ExecutorConnection;
  /** Custom: it has subscribed once, in whatever life of this agent. */
  readonly hasSubscribed: boolean;
  /** Address of an old driver that has: a restarted agent speaks to it first. */
  readonly driverPid?: string;
  /** Tasks that are over and acknowledged, oldest first: to look at. */
  readonly completedTasks: readonly TaskRecord[];
}

/** Whether it takes another task. */
export function takesTasks(executor: ExecutorRecord): boolean {
  return executor.phase !== "ended" && executor.kill === undefined;
}
