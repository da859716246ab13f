/** Implements --min_free_disk. Checking the free space is cheap and frequent. Containers are measured only when it has changed. */
import { statfsSync } from "node:fs";
import { formatBytes } from "@mesolite/base";
import type { EvictableContainers } from "../eviction/evictable-containers.ts";
import { type DiskSample, findFillers, type Growth } from "./find-fillers.ts";
import { measureOpenFiles } from "./measure-open-files.ts";
import { type DiskUnit, measureStores } from "./measure-stores.ts";

export interface DiskGuardOptions {
  readonly workDir: string;
  readonly minFreeBytes: number;
  readonly containers: Pick<EvictableContainers, "running" | "evict" | "storage" | "removeExited">;
  readonly warn: (message: string) => void;
  readonly statfs?: (path: string) => Readonly<Record<"bsize" | "blocks" | "bavail" | "files" | "ffree", number>>;
}

interface Watch {
  readonly unit: DiskUnit;
  baseline?: DiskSample;
  /** The volumes that were in use at the baseline. */
  volumePaths?: ReadonlySet<string>;
  measuredAtMs: number;
  notBeforeMs: number;
}

const mib = 2 ** 20;
const minFreeInodes = 10_000;
/** Limits both minimums on a small file system. */
const maxProtectedShare = 0.1;
/** More than the logs of a quiet task, and less than the smallest part of a machine's disk reserve. */
const minGrowth = { bytes: mib / 2, inodes: 16 };
/** The baseline is renewed when the free space has changed by this share, so that earlier growth is not blamed for a sudden loss. */
const driftShare = 1 / 8;
const maxBaselineAgeMs = 600_000;
/** The pause after a measurement, as a multiple of its duration. It is skipped when the free space halves. */
const idlePerCost = 9;
const minPauseMs = 500;

export class DiskGuard {
  readonly #options: DiskGuardOptions;
  readonly #watches: readonly Watch[] = (["bytes", "inodes"] as const).map((unit) => ({ unit, measuredAtMs: 0, notBeforeMs: 0 }));
  readonly #lastFree = { bytes: Infinity, inodes: Infinity };
  readonly #busy = new Set<Watch>();

  constructor(options: DiskGuardOptions) {
    this.#options = options;
  }

  /** Returns why no task may start, or undefined. */
  shortage(): string | undefined {
    for (const { unit } of this.#watches) {
      const { free, min } = this.#space(unit);
      if (free < min) return `${this.#options.workDir} has less than ${amountText(min, unit)} free`;
    }
    return undefined;
  }

  /** Measures the containers if that is due, and stops those that are filling the disk. */
  async check(nowMs = performance.now()): Promise<void> {
    const due = this.#watches.filter((watch) => !this.#busy.has(watch) && this.#isDue(watch, nowMs));
    await Promise.all(
      due.map(async (watch) => {
        this.#busy.add(watch);
        await this.#measure(watch, nowMs).catch((error: Error) => {
          watch.notBeforeMs = nowMs + 5_000;
          this.#options.warn(`Cannot check which task fills the disk: ${error.message}`);
        });
        this.#busy.delete(watch);
      }),
    );
  }

  #isDue({ unit, baseline, volumePaths, measuredAtMs, notBeforeMs }: Watch, nowMs: number): boolean {
    const { free, min } = this.#space(unit);
    if (min === 0) return false;
    if (free < this.#lastFree[unit] / 2) return true;
    if (nowMs < notBeforeMs) return false;
    if (!baseline || free < min || nowMs - measuredAtMs > maxBaselineAgeMs) return true;
    return (
      Math.abs(free - baseline.free) > baseline.free * driftShare || this.#volumePaths().some((path) => !volumePaths?.has(path))
    );
  }

  async #measure(watch: Watch, nowMs: number): Promise<void> {
    const { containers, workDir } = this.#options;
    const { unit } = watch;
    const before = this.#space(unit);
    this.#lastFree[unit] = before.free;
    watch.volumePaths = new Set(this.#volumePaths());
    if (before.free < before.min) void containers.removeExited?.();
    const startedMs = performance.now();
    const [directories, files] = await Promise.all([
      measureStores(containers.running(), unit, workDir, containers),
      unit === "bytes" ? measureOpenFiles(containers.running(), workDir, watch.baseline?.atMs ?? Infinity) : [],
    ]);
    const stores = new Map([...directories, ...files]);
    watch.measuredAtMs = nowMs;
    watch.notBeforeMs = nowMs + Math.max(minPauseMs, (1 + idlePerCost) * (performance.now() - startedMs));
    // The sizes may not include what was written during the measurement, so that loss is left for the next one.
    const sample = { free: Math.max(before.free, this.#space(unit).free), stores, atMs: Date.now() };
    if (!watch.baseline || sample.free >= before.min) {
      // If the disk became full in the meantime, the sizes may already include the growth that caused it.
      if (!watch.baseline || this.#space(unit).free > sample.free / 2) watch.baseline = sample;
      return;
    }
    const { fillers, baseline } = findFillers(watch.baseline, sample, minGrowth[unit]);
    watch.baseline = baseline;
    const message = ({ amount, openFile }: Growth): string =>
      `Killed because the agent's disk is full and this task was filling it: it added ${amountText(amount, unit)}${openFile ? ` to ${openFile}` : ""}, and ${amountText(sample.free, unit)} were left. Its sandbox was emptied except for the logs, and its volumes are kept`;
    await Promise.all(
      [...fillers].map(([containerId, growth]) =>
        containers.evict(
          containerId,
          { reason: "REASON_CONTAINER_LIMITATION_DISK", message: message(growth) },
          { freesDisk: true },
        ),
      ),
    );
  }

  #volumePaths(): readonly string[] {
    return this.#options.containers.running().flatMap(({ volumePaths }) => volumePaths);
  }

  /** The minimum is 0 if the file system does not report its size or its inodes. */
  #space(unit: DiskUnit): { readonly free: number; readonly min: number } {
    const { workDir, minFreeBytes, statfs = (path) => statfsSync(path) } = this.#options;
    try {
      const { bsize, blocks, bavail, files, ffree } = statfs(workDir);
      return { free: unit === "bytes" ? bavail * bsize : ffree, min: protectedSpace(minFreeBytes, blocks * bsize, files)[unit] };
    } catch {
      return { free: 0, min: 0 };
    }
  }
}

/** Returns what the guard keeps free on a file system of the given size. */
export function protectedSpace(minFreeBytes: number, bytes: number, inodes: number): Readonly<Record<DiskUnit, number>> {
  return {
    bytes: Math.min(minFreeBytes, bytes * maxProtectedShare),
    inodes: Math.min(minFreeInodes, inodes * maxProtectedShare),
  };
}

function amountText(amount: number, unit: DiskUnit): string {
  return unit === "bytes" ? formatBytes(Math.ceil(amount / mib) * mib) : `${Math.ceil(amount)} inodes`;
}
