/** The arithmetic of a rolling restart. Pure: counts in, counts out; called again whenever a count changes. */
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";

export interface ReplaceCounts {
  /** Instances wanted in the end. */
  readonly wanted: number;
  /** Old ones that are to live on for now: healthy, and not. */
  readonly oldHealthy: number;
  readonly oldUnhealthy: number;
  /** Old ones that are being killed and may still run. */
  readonly oldDying: number;
  /** New ones, whatever their state. */
  readonly newTotal: number;
  /** New ones that run, are healthy and ready. */
  readonly newReady: number;
  /** Old ones that stay beside canaries: healthy, and not. The bounds are those of all instances. */
  readonly staying?: { readonly healthy: number; readonly unhealthy: number };
}

export interface ReplaceMoves {
  readonly start: number;
  readonly killHealthy: number;
  readonly killUnhealthy: number;
  readonly isDone: boolean;
}

/** How an app wants to be upgraded, and whether it may never run more than it is wanted to: nobody else can have an instance's data. */
export type Strategy = App["upgradeStrategy"] & { readonly isResident?: boolean };

export interface CapacityBounds {
  readonly minHealthy: number;
  readonly maxCapacity: number;
}

/**
 * How few healthy instances an upgrade may leave and how many it may run at once.
 * Where both are the same number and that many are healthy nothing could move: then one more may run, or one less of a resident app.
 */
export function capacityBounds(wanted: number, strategy: Strategy, healthy: number): CapacityBounds {
  const minHealthy = Math.ceil(wanted * strategy.minimumHealthCapacity);
  const maxCapacity = Math.floor(wanted * (1 + strategy.maximumOverCapacity));
  if (minHealthy !== maxCapacity || healthy < minHealthy) return { minHealthy, maxCapacity };
  return strategy.isResident ? { minHealthy: minHealthy - 1, maxCapacity } : { minHealthy, maxCapacity: maxCapacity + 1 };
}

type Sizes = Pick<App, "container" | "upgradeStrategy" | "instanceNumbers" | "onEveryAgent">;

/** What an upgrade goes by. An external volume has one holder at a time: the old instance goes first, whatever the app asks for. */
export function strategyOf({ container, upgradeStrategy, instanceNumbers, onEveryAgent }: Sizes): Strategy {
  if (container && hasExternalVolume(container)) return { minimumHealthCapacity: 0, maximumOverCapacity: 0 };
  // A number, and an agent, is free when who had it is gone.
  if (instanceNumbers || onEveryAgent) return { ...upgradeStrategy, maximumOverCapacity: 0, isResident: true };
  return isResident({ container }) ? { ...upgradeStrategy, isResident: true } : upgradeStrategy;
}

/** How many instances of an app may run at once in any case. Dependent on health, an upgrade may run one less. */
export function mostAtOnce(app: Sizes & Pick<App, "instances">): number {
  return capacityBounds(app.instances, strategyOf(app), Infinity).maxCapacity;
}

/**
 * Healthy old instances are given up only as far as the minimum allows; unhealthy ones when a ready new one stands in for them, or
 * when they take the place that a new one needs. New ones are started as far as the maximum allows; what is dying still counts.
 */
export function replaceMoves(counts: ReplaceCounts, strategy: Strategy): ReplaceMoves {
  const { wanted, oldHealthy, oldUnhealthy, oldDying, newTotal, newReady, staying = { healthy: 0, unhealthy: 0 } } = counts;
  const stay = staying.healthy + staying.unhealthy;
  const healthy = staying.healthy + oldHealthy + newReady;
  const { minHealthy, maxCapacity } = capacityBounds(wanted + stay, strategy, healthy);
  const alive = stay + oldHealthy + oldUnhealthy + oldDying + newTotal;
  const start = clamp(Math.min(wanted - newTotal, maxCapacity - alive));
  // One failed check does not make an instance worthless: no more are under way at once than a healthy app could spare.
  const spared = Math.max(1, wanted + stay - minHealthy) - (newTotal - newReady) - oldDying;
  const missingRoom = Math.min(clamp(wanted - newTotal - start - oldDying), clamp(spared));
  const surplus = clamp(oldHealthy + oldUnhealthy + newReady - wanted);
  const killUnhealthy = Math.min(oldUnhealthy, Math.max(missingRoom, surplus));
  const killHealthy = Math.min(oldHealthy, clamp(healthy - minHealthy));
  return { start, killHealthy, killUnhealthy, isDone: newReady >= wanted && oldHealthy + oldUnhealthy + oldDying === 0 };
}

function clamp(value: number): number {
  return Math.max(0, value);
}
