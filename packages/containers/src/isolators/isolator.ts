/**
 * An isolator isolates, limits or measures one aspect of a container. Both containerizers (process and Docker) use isolators.
 * Each isolator has its own directory next to this file, and a row in `table.ts` that lists its --isolation names. To affect a
 * launch, an isolator returns a partial launch plan. All methods are optional.
 */
import {
  type ContainerResources,
  type ContainerSpec,
  type ContainerUsage,
  errorMessage,
  type Limitation,
  ok,
  type Result,
} from "@mesolite/base";
import type { LaunchProgress } from "../containerizer.ts";
import { type DeviceAccess, emptyPlan, extendPlan, type LaunchPlan, type Limits } from "../launch-plan.ts";
import type { SystemUser } from "../sandbox/system-user.ts";
import type { Sandbox } from "../sandbox/create-sandbox.ts";

/** A container that is about to start. Its sandbox already exists. For a process container, its cgroup exists too. */
export interface PreparedContainer {
  readonly spec: ContainerSpec;
  readonly sandbox: Sandbox;
  /** The owner of the sandbox. Undefined means the agent's user. */
  readonly user: SystemUser | undefined;
  /** Aborts when the launch is cancelled. */
  readonly signal: AbortSignal;
  readonly progress?: (step: LaunchProgress) => void;
}

export interface RunningContainer {
  /** The host pid of the main process or its supervisor, if there is one. */
  readonly pid?: number | undefined;
  /** The writable layer of a container with an image. Calling `onLimit` kills the container without waiting for the next poll. */
  readonly writableLayer?: { readonly bytes: () => Promise<number>; readonly onLimit: (limitation: Limitation) => void };
}

export interface MeasuredContainer {
  readonly containerId: string;
  readonly cpus: number;
  readonly cpuLimit?: number | undefined;
  /**
   * Returns the host pids of a process container and its nested containers. Without cgroups, this scans all processes on the
   * host.
   */
  readonly pids?: () => Promise<readonly number[]>;
}

export interface Isolator {
  /** Called once per launch, before anything is fetched. An error or an exception fails the launch. */
  prepare?(container: PreparedContainer): Promise<Result<Partial<LaunchPlan> | void>> | Result<Partial<LaunchPlan> | void>;
  /** Called when the command has started. An exception is logged, and the container keeps running. */
  started?(spec: ContainerSpec, container: RunningContainer): void;
  /** Called when the resources of a running container change. Returns the new limits. */
  update?(containerId: string, resources: ContainerResources): Limits | void;
  /** Called when the GPUs of a running process container change. Returns its new access to devices. */
  setGpus?(containerId: string, gpus: readonly string[]): DeviceAccess;
  /**
   * Polled every 2 s, so it must be cheap. Returns the limit that the container has exceeded, if any. The container is then
   * killed.
   */
  limitation?(containerId: string): Limitation | undefined;
  /** Explains why a process container was killed with SIGKILL, although neither it nor its ancestors have exceeded a limit. */
  causeOfFailure?(containerId: string): Limitation | undefined;
  /**
   * Polled together with `limitation`. If the container was throttled, returns a notice, which is sent to the framework and
   * written to the sandbox. The isolator itself must limit how often it returns a notice.
   */
  throttleNotice?(containerId: string): string | undefined;
  /** Returns this isolator's part of the container's statistics. */
  usage?(container: MeasuredContainer): Promise<Partial<ContainerUsage>> | Partial<ContainerUsage>;
  /** Called when all processes of the container are gone. Also called for failed launches, and for ids that were never prepared. */
  release?(containerId: string): Promise<void> | void;
  /**
   * Called instead of `prepare` and `started` for a container that survived an agent restart. Returns the container's limits so
   * that they are applied again, in case the restart interrupted an update. Docker containers keep the limits that the engine has
   * stored.
   */
  recover?(spec: ContainerSpec, container: RunningContainer): Promise<Limits | void> | Limits | void;
}

/** Calls `prepare` of each isolator in order, and merges the results. */
export async function planLaunch(isolators: readonly Isolator[], container: PreparedContainer): Promise<Result<LaunchPlan>> {
  let plan = emptyPlan;
  for (const isolator of isolators) {
    const part = await isolator.prepare?.(container);
    if (part?.ok === false) return part;
    if (!part?.value) continue;
    const extended = extendPlan(plan, part.value);
    if (!extended.ok) return extended;
    plan = extended.value;
  }
  return ok(plan);
}

export function notifyStarted(
  isolators: readonly Isolator[],
  spec: ContainerSpec,
  container: RunningContainer,
  log: (message: string) => void,
): void {
  for (const isolator of isolators) {
    try {
      isolator.started?.(spec, container);
    } catch (error) {
      log(`an isolator failed after container ${spec.containerId} started: ${errorMessage(error)}`);
    }
  }
}

export function updateLimits(isolators: readonly Isolator[], containerId: string, resources: ContainerResources): Limits {
  return isolators.reduce<Limits>((limits, isolator) => Object.assign(limits, isolator.update?.(containerId, resources)), {});
}

export async function recoverLimits(
  isolators: readonly Isolator[],
  spec: ContainerSpec,
  container: RunningContainer,
): Promise<Limits> {
  const limits: Limits = {};
  for (const isolator of isolators) Object.assign(limits, await isolator.recover?.(spec, container));
  return limits;
}

export async function measureUsage(isolators: readonly Isolator[], container: MeasuredContainer): Promise<ContainerUsage> {
  const usage: ContainerUsage = { timestampMs: Date.now() };
  for (const isolator of isolators) Object.assign(usage, await isolator.usage?.(container));
  return usage;
}
