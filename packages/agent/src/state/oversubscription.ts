import type { Resource } from "@mesolite/wire";

/** The source of the revocable resources that the agent reports to the master. */
export type ResourceEstimator =
  /** Always the same resources. They are marked as revocable. */
  | { readonly kind: "fixed"; readonly resources: readonly Resource[] }
  /**
   * The CPUs that regular tasks have been allocated but do not use. Revocable tasks are evicted when these CPUs are needed again.
   * `margin` is the fraction of the unused CPUs that is not offered.
   */
  | { readonly kind: "usage"; readonly margin: number; readonly hostCpus: number };

export interface LoadAverages {
  readonly fiveMinutes: number;
  readonly fifteenMinutes: number;
}

export interface OversubscriptionConfig {
  readonly estimator?: ResourceEstimator | undefined;
  /** The thresholds of the load QoS controller. A threshold that is not set is `Infinity`. */
  readonly loadThresholds?: LoadAverages | undefined;
  /** `--oversubscribed_resources_interval`. The sampling and smoothing times are multiples of it. */
  readonly reportIntervalMs: number;
  /** `--qos_correction_interval_min` */
  readonly minEvictionIntervalMs: number;
}

/** The CPU time that a container has used since it started. */
export interface CpuSample {
  readonly containerId: string;
  readonly cpuSecs: number;
  readonly atMs: number;
}

/** The usage history of an owner, which is a container that holds non-revocable CPUs. All amounts are CPUs. */
export interface OwnerUsage {
  readonly allocated: number;
  readonly sample: CpuSample | undefined;
  /** The usage between the last two samples, or 0 if it is unknown. */
  readonly latest: number;
  /** The part of its allocation that the owner used in both of the last two periods. Evictions are based on this value. */
  readonly sustained: number;
  /** Rises with the usage immediately, and decays slowly. The estimate is based on this value. */
  readonly peak: number;
  /** A moving average. It identifies the owner whose usage has risen most. */
  readonly average: number;
}

/** This state is not persisted. A restarted agent assumes that all owners are busy until it has measured them. */
export interface OversubscriptionState {
  /** The revocable resources last reported to the master, including those that tasks already use. */
  estimate: readonly Resource[];
  reportedAtMs: number;
  evictedAtMs: number;
  /** By container ID. */
  owners: ReadonlyMap<string, OwnerUsage>;
}

export function newOversubscriptionState(config: OversubscriptionConfig | undefined): OversubscriptionState {
  const estimate = config?.estimator?.kind === "fixed" ? config.estimator.resources : [];
  return { estimate, reportedAtMs: -Infinity, evictedAtMs: -Infinity, owners: new Map() };
}
