/** Decides which containers are filling a disk. Amounts are either all bytes or all inodes. */

export interface DiskSample {
  readonly free: number;
  /** The storage of the running containers, by path or another stable name. */
  readonly stores: ReadonlyMap<string, MeasuredStore>;
}

export interface MeasuredStore {
  /** The top-level container. */
  readonly containerId: string;
  /** Undefined if the measurement failed. */
  readonly used: number | undefined;
  /** Whether it may have had content before its container started. */
  readonly isVolume: boolean;
}

export interface Verdict {
  /** The growth of each container that must be stopped. */
  readonly fillers: ReadonlyMap<string, number>;
  /** The sample to compare the next one with. */
  readonly baseline: DiskSample;
}

/**
 * Blames growth and never size, because the largest task is usually a database that has done nothing wrong. Containers are stopped
 * if together they caused most of the loss since the baseline, and the same growth again would fill the disk.
 * @param minGrowth a container that has grown by less is never stopped
 */
export function findFillers(baseline: DiskSample, sample: DiskSample, minGrowth: number): Verdict {
  const stores = new Map<string, MeasuredStore>();
  const growth = new Map<string, number>();
  for (const [name, store] of sample.stores) {
    const known = baseline.stores.get(name);
    const before = known?.used ?? (known || store.isVolume ? store.used : 0);
    stores.set(name, { ...store, used: before });
    if (store.used !== undefined)
      growth.set(store.containerId, (growth.get(store.containerId) ?? 0) + store.used - (before ?? 0));
  }
  const total = [...growth.values()].reduce((sum, amount) => sum + Math.max(0, amount), 0);
  if (total < (baseline.free - sample.free) / 2) return { fillers: new Map(), baseline: sample };
  const threshold = Math.max(minGrowth, Math.max(...growth.values()) / 2);
  const fillers = new Map(total < sample.free ? [] : [...growth].filter(([, amount]) => amount >= threshold));
  return { fillers, baseline: fillers.size > 0 ? sample : { free: Math.max(baseline.free, sample.free), stores } };
}
