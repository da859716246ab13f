/** The input of the rolling update calculation. The calculation is a pure function and is repeated whenever a count changes. */
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";
import { sharesHostData } from "../runspec/app/host-data.ts";
import { writesNamedVolume } from "../runspec/app/named-mounts.ts";
import type { Instance } from "./instance.ts";
import { directExposuresOf } from "../runspec/service/direct-ports.ts";

export interface ReplaceCounts {
  /** The target number of new instances. */
  readonly wanted: number;
  /** The old instances that are not being killed yet, split by health. */
  readonly oldHealthy: number;
  readonly oldUnhealthy: number;
  /** Old instances that are being killed and may still be running. */
  readonly oldDying: number;
  /** New instances in any state. */
  readonly newTotal: number;
  /** New instances that are running, healthy and ready. */
  readonly newReady: number;
  /**
   * The old instances that are not replaced until the canaries are promoted, counted by health. They count towards the capacity
   * limits.
   */
  readonly staying?: { readonly healthy: number; readonly unhealthy: number };
}

export interface ReplaceMoves {
  readonly start: number;
  readonly killHealthy: number;
  readonly killUnhealthy: number;
  readonly isDone: boolean;
}

/**
 * An app's upgrade strategy. `isResident` means that a replacement cannot start before the old instance is gone, for example
 * because it needs the old instance's data.
 */
export type Strategy = App["upgradeStrategy"] & { readonly isResident?: boolean };

export interface CapacityBounds {
  readonly minHealthy: number;
  readonly maxCapacity: number;
}

/**
 * Returns the minimum number of healthy instances and the maximum total number of instances during an update. If the two limits
 * are equal and that many instances are healthy, the update would be stuck, because it could neither start nor kill an instance.
 * To avoid this, the maximum is raised by one. For a resident app, the minimum is lowered by one instead.
 */
export function capacityBounds(wanted: number, strategy: Strategy, healthy: number): CapacityBounds {
  const minHealthy = Math.ceil(wanted * strategy.minimumHealthCapacity);
  const maxCapacity = Math.floor(wanted * (1 + strategy.maximumOverCapacity));
  if (minHealthy !== maxCapacity || healthy < minHealthy) return { minHealthy, maxCapacity };
  return strategy.isResident ? { minHealthy: minHealthy - 1, maxCapacity } : { minHealthy, maxCapacity: maxCapacity + 1 };
}

type Sizes = Pick<App, "container" | "upgradeStrategy" | "instanceNumbers" | "onEveryAgent" | "labels" | "expose">;

/**
 * Returns the effective upgrade strategy. An external volume can be attached to only one instance, so the old instance is stopped
 * first regardless of the app's strategy.
 */
export function strategyOf(app: Sizes): Strategy {
  const { container, upgradeStrategy, instanceNumbers, onEveryAgent } = app;
  if (container && hasExternalVolume(container)) return { minimumHealthCapacity: 0, maximumOverCapacity: 0 };
  // The replacement needs the instance number, the agent or the ports of the old instance, so it cannot start until that is gone.
  if (instanceNumbers || onEveryAgent || directExposuresOf(app).length > 0)
    return { ...upgradeStrategy, maximumOverCapacity: 0, isResident: true };
  // As with Docker Compose, two versions of a service do not write to the same directory, unless the service has its own strategy.
  const { minimumHealthCapacity, maximumOverCapacity, canary } = upgradeStrategy;
  const isDefault = minimumHealthCapacity === 1 && maximumOverCapacity === 1 && !canary;
  if ((isDefault || maximumOverCapacity === 0) && sharesHostData(app))
    return { ...upgradeStrategy, maximumOverCapacity: 0, isResident: true };
  return isResident(app) || writesNamedVolume(app) ? { ...upgradeStrategy, isResident: true } : upgradeStrategy;
}

/**
 * Returns the maximum number of instances that an app may have at the same time. This is an upper bound: if some instances are
 * unhealthy, `capacityBounds` may allow one instance fewer.
 */
export function maxConcurrentInstances(app: Sizes & Pick<App, "instances">): number {
  return capacityBounds(app.instances, strategyOf(app), Infinity).maxCapacity;
}

/**
 * Decides how many instances to start and kill, using three rules:
 * - A healthy old instance is killed only if the app still has its minimum number of healthy instances afterwards.
 * - An unhealthy old instance is killed when its replacement is ready, or when a new instance needs its capacity.
 * - New instances are started until the total reaches the maximum. The total includes instances that are still being killed.
 */
export function replaceMoves(counts: ReplaceCounts, strategy: Strategy): ReplaceMoves {
  const { wanted, oldHealthy, oldUnhealthy, oldDying, newTotal, newReady, staying = { healthy: 0, unhealthy: 0 } } = counts;
  const stay = staying.healthy + staying.unhealthy;
  const healthy = staying.healthy + oldHealthy + newReady;
  const { minHealthy, maxCapacity } = capacityBounds(wanted + stay, strategy, healthy);
  const alive = stay + oldHealthy + oldUnhealthy + oldDying + newTotal;
  const start = clamp(Math.min(wanted - newTotal, maxCapacity - alive));
  // Do not kill all unhealthy instances at once, because an instance that failed one check may still be serving requests. Replace
  // only as many at a time as the upgrade strategy would allow if they were healthy.
  const spared = Math.max(1, wanted + stay - minHealthy) - (newTotal - newReady) - oldDying;
  const missingCapacity = Math.min(clamp(wanted - newTotal - start - oldDying), clamp(spared));
  const surplus = clamp(oldHealthy + oldUnhealthy + newReady - wanted);
  const killUnhealthy = Math.min(oldUnhealthy, Math.max(missingCapacity, surplus));
  const killHealthy = Math.min(oldHealthy, clamp(healthy - minHealthy));
  return { start, killHealthy, killUnhealthy, isDone: newReady >= wanted && oldHealthy + oldUnhealthy + oldDying === 0 };
}

/**
 * How long an instance without checks must run before it counts as working. A task whose program is missing or has an invalid
 * option exits within this time.
 */
const minUptimeMs = 2_000;

/** Returns the time from which a running instance that has passed its checks may replace another instance. */
export function provenAtMs({ healthChecks, readinessChecks }: App, { sinceMs }: Instance): number {
  return healthChecks.length + readinessChecks.length > 0 ? 0 : sinceMs + minUptimeMs;
}

function clamp(value: number): number {
  return Math.max(0, value);
}
