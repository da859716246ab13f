import type { Attribute, CheckStatusInfo } from "@mesolite/wire";
import type { App, UnreachableStrategy } from "../runspec/app/app.ts";
import { isTerminal, type Condition } from "./condition.ts";
import type { Reservation } from "./reservation.ts";

/** Running: to be kept alive. Stopped: to be killed, and kept with its data. Decommissioned: to be killed and forgotten. */
type Goal = "Running" | "Stopped" | "Decommissioned";

/** One wanted copy of an app. It outlives its tasks: a task that ends is followed by one of the next incarnation. */
export interface Instance {
  readonly id: string;
  readonly appId: string;
  readonly role: string;
  /** Version of the definition that its task was launched from. */
  readonly runSpecVersion: string;
  /** That definition's lastConfigChangeAt: equal for all instances that differ in scale only. */
  readonly configVersion: string;
  readonly goal: Goal;
  readonly condition: Condition;
  /** Only of apps that number their instances. */
  readonly number?: number;
  /** When the condition was entered. */
  readonly sinceMs: number;
  /** When an instance with data last stopped being wanted; absent where an older release or the original has stored it. */
  readonly stoppedAtMs?: number;
  /** When the instance was made: the order of age of those that never ran. */
  readonly createdAtMs: number;
  readonly healthy?: boolean;
  readonly unreachableStrategy: UnreachableStrategy;
  readonly agent?: AgentInfo;
  readonly task?: Task;
  /** Only of apps with persistent volumes: what `agent` keeps for it, also between its tasks. */
  readonly reservation?: Reservation;
}

export interface AgentInfo {
  readonly agentId: string;
  readonly host: string;
  readonly region?: string;
  readonly zone?: string;
  readonly attributes: readonly Attribute[];
}

/** The present (or last) task of an instance. */
export interface Task {
  readonly id: string;
  readonly incarnation: number;
  readonly stagedAtMs: number;
  readonly startedAtMs?: number;
  /** One for each port with a host port, in the order of the app's ports. */
  readonly hostPorts: readonly number[];
  readonly ipAddresses: readonly { readonly ipAddress: string; readonly protocol: "IPv4" | "IPv6" }[];
  readonly message?: string;
  /** By which limit of its agent, and how much: a sentence about the task, which goes on. */
  readonly heldBack?: string;
  readonly unreachableSinceMs?: number;
  readonly checkStatus?: CheckStatusInfo;
  /** Only of a pod: what Mesos knows as tasks. The rest is of all of them together, and `id` that of their executor. */
  readonly containers?: readonly ContainerRun[];
}

/** What an instance of an app is as a whole, a container of a pod is for itself. */
export interface ContainerRun extends Pick<Instance, "condition" | "sinceMs" | "healthy"> {
  readonly name: string;
  /** Its executor looks after its health. */
  readonly isChecked: boolean;
  readonly task: Task;
}

/** Wants a (new) task. */
export function isScheduled(instance: Instance): boolean {
  return instance.goal === "Running" && (instance.condition === "Scheduled" || isTerminal(instance.condition));
}

/** Has a task that may be running somewhere. */
export function hasLiveTask(instance: Instance): boolean {
  return instance.task !== undefined && instance.condition !== "Scheduled" && !isTerminal(instance.condition);
}

/** Launched, and not yet known to run. */
export function isOnItsWay({ condition }: Instance): boolean {
  return condition === "Provisioned" || condition === "Staging" || condition === "Starting";
}

export function isUnreachable(instance: Instance): boolean {
  return instance.condition === "Unreachable" || instance.condition === "UnreachableInactive";
}

/** Counts towards the wanted number: one long unreachable is replaced and does not. */
export function counts(instance: Instance): boolean {
  return instance.goal === "Running" && instance.condition !== "UnreachableInactive";
}

/** Given up, and somebody can be asked whether it has gone. */
export function isLeaving(instance: Instance): boolean {
  return instance.goal !== "Running" && !isUnreachable(instance) && !isSuspended(instance);
}

/** Nothing of it runs, and it is not wanted now: what is left is its data. */
export function isSuspended(instance: Instance): boolean {
  return instance.goal === "Stopped" && !hasLiveTask(instance);
}

/** Running, and not known to be sick. */
export function isHealthy(instance: Instance, hasHealthChecks: boolean): boolean {
  return instance.condition === "Running" && (hasHealthChecks ? instance.healthy === true : instance.healthy !== false);
}

/** Whether the instance has this definition, apart from its scale. */
export function isNew(app: Pick<App, "versionInfo">, instance: Instance): boolean {
  return instance.configVersion === app.versionInfo.lastConfigChangeAt;
}
