/** Decides which containers are filling a disk. Amounts are either all bytes or all inodes. */

export interface DiskSample {
  readonly free: number;
  /** The wall-clock time at the end of the measurement. */
  readonly atMs: number;
  /** The storage of the running containers, by path or another stable name. */
  readonly stores: ReadonlyMap<string, MeasuredStore>;
}

export interface MeasuredStore {
  /** The top-level container. */
  readonly containerId: string;
  /** Undefined if the measurement failed. */
  readonly used: number | undefined;
  /** Whether it may have had content at the baseline, even if the baseline does not list it. */
  readonly mayBeOld: boolean;
  /** The path as the container sees it, if this is an open file. It may be inside another store. */
  readonly openFile?: string;
}

export interface Growth {
  readonly amount: number;
  /** The file that has grown most, if the growth is outside the container's own storage. */
  readonly openFile?: string | undefined;
}

export interface Verdict {
  /** The growth of each container that must be stopped. */
  readonly fillers: ReadonlyMap<string, Growth>;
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
  const parts = new Map<string, Growth[]>();
  for (const [name, store] of sample.stores) {
    const known = baseline.stores.get(name);
    const before = known?.used ?? (known || store.mayBeOld ? store.used : 0);
    stores.set(name, { ...store, used: before });
    if (!parts.has(store.containerId)) parts.set(store.containerId, []);
    if (store.used !== undefined)
      parts.get(store.containerId)?.push({ amount: store.used - (before ?? 0), openFile: store.openFile });
  }
  const growth = [...parts].map(([containerId, own]) => [containerId, combine(own)] as const);
  const total = sum(growth.map(([, one]) => one));
  if (total < (baseline.free - sample.free) / 2) return { fillers: new Map(), baseline: sample };
  const threshold = Math.max(minGrowth, Math.max(...growth.map(([, { amount }]) => amount)) / 2);
  const fillers = new Map(total < sample.free ? [] : growth.filter(([, { amount }]) => amount >= threshold));
  return { fillers, baseline: fillers.size > 0 ? sample : { ...sample, free: Math.max(baseline.free, sample.free), stores } };
}

/** Open files may also be part of the container's directories, so they count only if those do not explain the growth. */
function combine(parts: readonly Growth[]): Growth {
  const files = parts.filter(({ openFile }) => openFile !== undefined).sort((a, b) => b.amount - a.amount);
  const own = Math.max(0, sum(parts) - sum(files));
  return sum(files) > 2 * own ? { amount: sum(files), openFile: files[0]?.openFile } : { amount: own };
}

function sum(parts: readonly Growth[]): number {
  return parts.reduce((total, { amount }) => total + amount, 0);
}
