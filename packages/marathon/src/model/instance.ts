import type { Attribute, CheckStatusInfo } from "@mesolite/wire";
import type { App, UnreachableStrategy } from "../runspec/app/app.ts";
import { isTerminal, type Condition } from "./condition.ts";
import type { Reservation } from "./reservation.ts";

/**
 * Running: keep a task running. Stopped: kill the task, but keep the instance and its volumes. Decommissioned: kill the task and
 * expunge the instance.
 */
type Goal = "Running" | "Stopped" | "Decommissioned";

/**
 * One replica of an app. An instance outlives its tasks: when a task terminates, a new one with the next incarnation number
 * replaces it.
 */
export interface Instance {
  readonly id: string;
  readonly appId: string;
  readonly role: string;
  /** The version of the definition that the task was launched from. */
  readonly runSpecVersion: string;
  /** The `lastConfigChangeAt` of that definition. Scaling does not change it. */
  readonly configVersion: string;
  readonly goal: Goal;
  readonly condition: Condition;
  /** Set only for apps with `instanceNumbers`. */
  readonly number?: number;
  /** For a Compose service, the number of the `Replica` that the instance runs as. Set at its first launch. */
  readonly replica?: number | undefined;
  /** When the instance entered its current condition. */
  readonly sinceMs: number;
  /** When an instance with persistent volumes was last stopped, if that is known. Apache Marathon does not record it. */
  readonly stoppedAtMs?: number;
  /** The creation time, which is used to sort instances by age if they have never run. */
  readonly createdAtMs: number;
  readonly healthy?: boolean;
  readonly unreachableStrategy: UnreachableStrategy;
  readonly agent?: AgentInfo;
  readonly task?: Task;
  /**
   * The resources and volumes that `agent` holds for the instance, even between tasks. Set only for apps with persistent volumes.
   */
  readonly reservation?: Reservation;
  /** Set when a client deletes the app. It becomes `isOptional` of the retained volumes. */
  readonly hasOptionalData?: true | undefined;
  /** For a sidecar, the task whose namespaces `task` has joined. */
  readonly ownerTaskId?: string | undefined;
}

export interface AgentInfo {
  readonly agentId: string;
  readonly host: string;
  readonly region?: string;
  readonly zone?: string;
  readonly attributes: readonly Attribute[];
}

/** The current or most recent task of an instance. */
export interface Task {
  readonly id: string;
  readonly incarnation: number;
  readonly stagedAtMs: number;
  /** The secrets of which the task got a `PendingValue`. */
  readonly pendingSecrets?: readonly { readonly name: string; readonly release: string }[] | undefined;
  readonly startedAtMs?: number;
  /** One entry for each port that is mapped to the host, in the order of the app's ports. */
  readonly hostPorts: readonly number[];
  readonly ipAddresses: readonly { readonly ipAddress: string; readonly protocol: "IPv4" | "IPv6" }[];
  /** The IDs of the task's networks, if its address is on the cluster network. */
  readonly networks?: readonly string[] | undefined;
  readonly message?: string;
  /**
   * Set while a resource limit throttles the task without killing it. This is the agent's message, which names the limit and the
   * extent of the throttling.
   */
  readonly heldBack?: string;
  /** The last report of a download, until the task has started. */
  readonly progress?: { readonly text: string; readonly atMs: number } | undefined;
  /** The directory in which, according to the agent, data accumulates outside the task's volumes. */
  readonly layerData?: string | undefined;
  /** Set if the task continues with the files of an earlier one. See `LeftFiles`. */
  readonly filesId?: string | undefined;
  /** No later task continues with its files. */
  readonly isWiped?: true;
  readonly unreachableSinceMs?: number;
  readonly checkStatus?: CheckStatusInfo;
  /** The Mesos tasks of a pod. If set, the other fields describe the pod as a whole, and `id` is the executor ID. */
  readonly containers?: readonly ContainerRun[];
}

/** The state of one container in a pod instance. */
export interface ContainerRun extends Pick<Instance, "condition" | "sinceMs" | "healthy"> {
  readonly name: string;
  /** Whether the container has a health check, which its executor runs. */
  readonly isChecked: boolean;
  readonly task: Task;
}

/** Whether the instance is waiting for a task to be launched. */
export function isScheduled(instance: Instance): boolean {
  return instance.goal === "Running" && (instance.condition === "Scheduled" || isTerminal(instance.condition));
}

/** Whether the instance has a task that may still be running. */
export function hasLiveTask(instance: Instance): boolean {
  return instance.task !== undefined && instance.condition !== "Scheduled" && !isTerminal(instance.condition);
}

/** Whether the task was launched but is not yet known to be running. */
export function isLaunching({ condition }: Instance): boolean {
  return condition === "Provisioned" || condition === "Staging" || condition === "Starting";
}

export function isUnreachable(instance: Instance): boolean {
  return instance.condition === "Unreachable" || instance.condition === "UnreachableInactive";
}

/**
 * Whether the instance counts towards the app's instance count. An inactive unreachable instance does not count, so that it gets
 * replaced.
 */
export function counts(instance: Instance): boolean {
  return instance.goal === "Running" && instance.condition !== "UnreachableInactive";
}

/**
 * Whether the instance is being stopped and its agent is reachable. Only then can Marathon expect a confirmation that the task
 * has terminated.
 */
export function isStopping(instance: Instance): boolean {
  return instance.goal !== "Running" && !isUnreachable(instance) && !isSuspended(instance);
}

/** Whether the instance is stopped and has no live task, so that only its persistent volumes remain. */
export function isSuspended(instance: Instance): boolean {
  return instance.goal === "Stopped" && !hasLiveTask(instance);
}

/**
 * Whether the instance is running and healthy. If the app has health checks, the instance must have passed them. Without health
 * checks, the instance counts as healthy unless it was reported as unhealthy.
 */
export function isHealthy(instance: Instance, hasHealthChecks: boolean): boolean {
  return instance.condition === "Running" && (hasHealthChecks ? instance.healthy === true : instance.healthy !== false);
}

/** Whether the instance has the configuration of this definition, ignoring the instance count. */
export function isNew(app: Pick<App, "versionInfo">, instance: Instance): boolean {
  return instance.configVersion === app.versionInfo.lastConfigChangeAt;
}
