/** Periodically measures the disk usage of each container's sandbox and compares it with the container's limit. */
import { setTimeout as sleep } from "node:timers/promises";
import { basename } from "node:path";
import { type ContainerUsage, type ContainerVolume, formatBytes, type Limitation } from "@mesolite/base";
import { DuShell } from "./du-shell.ts";
import { afterMeasuring, firstDueMs, type Lane, type Measured, nextBatch } from "./measuring.ts";
import { settledSizes } from "./settled-sizes.ts";

export interface DiskWatchOptions {
  /** `--container_disk_watch_interval` */
  readonly intervalMs: number;
  /** `--enforce_container_disk_quota` */
  readonly enforce: boolean;
  /** `--default_container_disk`: the limit for containers that request no disk. Undefined means unlimited. */
  readonly defaultBytes?: number | undefined;
  readonly log: (message: string) => void;
}

export interface WatchedContainer {
  readonly containerId: string;
  readonly sandboxDir: string;
  /** Undefined and 0 both mean that no disk was allocated. */
  readonly diskMiB?: number | undefined;
  /** Persistent volumes are also measured, each against its own size. */
  readonly volumes: readonly ContainerVolume[];
}

/** A container's storage outside its sandbox, such as a writable layer. */
export interface ExternalStorage {
  /** Returns the size in bytes. May reject. */
  readonly bytes: () => Promise<number>;
  /** Called after each measurement that exceeds the limit. */
  readonly onLimit: (limitation: Limitation) => void;
}

interface Entry extends Measured {
  readonly key: string;
  readonly external: ExternalStorage | undefined;
  /** The part of `usedBytes` that is in the external storage. */
  readonly externalBytes?: number | undefined;
  /** The effective size limit, if an earlier container has left the volume above its configured limit. */
  readonly inheritedBytes?: number | undefined;
}

const mib = 2 ** 20;
const none = (): Promise<number> => Promise.resolve(0);
const tickMs = 500;
/** How long to wait before retrying after a failed measurement. The host may be temporarily unable to start processes. */
const failureBackoffMs = 5000;

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  /** The directories to measure: sandboxes (keyed by container id) and volumes. Ordered from least to most recently measured. */
  readonly #entries = new Map<string, Entry>();
  /** The entry keys of each container's persistent volumes, if it has any. */
  readonly #volumes = new Map<string, readonly string[]>();
  /** The volumes that were last measured above their limit. The next container may stay there, so that it can delete files. */
  readonly #overfull = new Set<string>();
  readonly #lanes: Readonly<Record<Lane, DuShell>>;
  readonly #busy = new Set<Lane>();
  #timer: NodeJS.Timeout | undefined;
  #isFailing = false;
  #isClosed = false;

  /** Spawns processes, so call it early, while the heap is small and spawning is fast. */
  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#lanes = { quick: new DuShell(), slow: new DuShell() };
  }

  add({ containerId, sandboxDir, diskMiB, volumes }: WatchedContainer, external?: ExternalStorage): void {
    this.#watch(containerId, sandboxDir, this.#limitOf(diskMiB), external);
    const keys: string[] = [];
    for (const { hostPath, isPersistent, sizeMiB } of volumes) {
      if (!isPersistent || hostPath === undefined) continue;
      keys.push(`${containerId} ${hostPath}`);
      this.#watch(
        `${containerId} ${hostPath}`,
        hostPath,
        sizeMiB === undefined ? undefined : sizeMiB * mib,
        external && { ...external, bytes: none },
      );
    }
    if (keys.length > 0) this.#volumes.set(containerId, keys);
  }

  #watch(key: string, directory: string, limitBytes: number | undefined, external: ExternalStorage | undefined): void {
    const nowMs = performance.now();
    const dueMs = firstDueMs(nowMs, this.#options.intervalMs);
    const measured = { usedBytes: undefined, measuredAtMs: nowMs, dueMs, costMs: 0 };
    this.#entries.set(key, { key, directory, external, limitBytes, ...measured });
    if (!this.#isClosed) this.#timer ??= setInterval(() => this.#tick(), tickMs).unref();
  }

  /** @param diskMiB the new limit */
  update(containerId: string, diskMiB: number | undefined): void {
    const entry = this.#entries.get(containerId);
    if (entry) this.#entries.set(containerId, { ...entry, limitBytes: this.#limitOf(diskMiB) });
  }

  remove(containerId: string): void {
    for (const key of [containerId, ...this.#volumesOf(containerId)]) this.#entries.delete(key);
    this.#volumes.delete(containerId);
  }

  usage(containerId: string): Pick<ContainerUsage, "diskLimitBytes" | "diskUsedBytes" | "diskOutsideSandboxBytes" | "volumes"> {
    const { limitBytes, usedBytes, externalBytes } = this.#entries.get(containerId) ?? {};
    const own = { diskLimitBytes: limitBytes, diskUsedBytes: usedBytes, diskOutsideSandboxBytes: externalBytes };
    const volumes = this.#volumesOf(containerId).flatMap((key) => this.#entries.get(key) ?? []);
    if (volumes.length === 0) return own;
    // A persistent volume's directory is named after its id.
    return {
      ...own,
      volumes: volumes.map((one) => ({ id: basename(one.directory), limitBytes: one.limitBytes, usedBytes: one.usedBytes })),
    };
  }

  #volumesOf(containerId: string): readonly string[] {
    return this.#volumes.get(containerId) ?? [];
  }

  /**
   * Returns the disk limit that the container has exceeded, in which case the container must be killed. Returns undefined if the
   * container is within its limits, or if limits are not enforced.
   */
  limitation(containerId: string): Limitation | undefined {
    const own = this.#limitationOf(containerId, "Disk");
    if (own || !this.#volumes.has(containerId)) return own;
    for (const key of this.#volumesOf(containerId)) {
      const ofVolume = this.#limitationOf(key, `Persistent volume ${basename(this.#entries.get(key)?.directory ?? "")}`);
      if (ofVolume) return ofVolume;
    }
    return undefined;
  }

  #limitationOf(key: string, what: string): Limitation | undefined {
    const { limitBytes = Infinity, usedBytes = 0, inheritedBytes = 0 } = this.#entries.get(key) ?? {};
    if (!this.#options.enforce || usedBytes <= Math.max(limitBytes, inheritedBytes)) return undefined;
    const used = Math.ceil(usedBytes / mib) * mib; // Round up, so that the message never shows usage equal to the limit.
    return {
      reason: "REASON_CONTAINER_LIMITATION_DISK",
      message: `${what} limit exceeded: Requested: ${formatBytes(limitBytes)} Used: ${formatBytes(used)}`,
    };
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const shell of Object.values(this.#lanes)) shell.close();
  }

  #limitOf(diskMiB = 0): number | undefined {
    return diskMiB === 0 ? this.#options.defaultBytes : diskMiB * mib;
  }

  #tick(): void {
    if (this.#entries.size === 0) this.#timer = void clearInterval(this.#timer);
    for (const lane of ["quick", "slow"] as const) {
      if (this.#busy.has(lane)) continue;
      const batch = nextBatch(this.#entries.values(), lane, performance.now());
      if (batch.length === 0) continue;
      this.#busy.add(lane);
      void this.#measure(batch, lane)
        .then(() => (this.#isFailing = false))
        .catch((error: Error) => {
          this.#logFailure(error.message);
          return sleep(failureBackoffMs, undefined, { ref: false });
        })
        .finally(() => {
          this.#busy.delete(lane);
          if (!this.#isClosed) this.#tick(); // Continue immediately, because thousands of entries may be due.
        });
    }
  }

  async #measure(batch: readonly Entry[], lane: Lane): Promise<void> {
    const startedMs = performance.now();
    const limited = new Set(batch.flatMap(({ directory, limitBytes }) => (limitBytes === undefined ? [] : directory)));
    let walked: readonly string[] = [];
    const sizes = await settledSizes.measure(
      batch.map(({ directory }) => directory),
      (path) => limited.has(path),
      (paths) => this.#lanes[lane].measure((walked = paths)),
    );
    const shareMs = (performance.now() - startedMs) / walked.length;
    for (const one of batch) {
      const beganMs = performance.now();
      const externalBytes = await one.external?.bytes().catch(() => 0);
      const nowMs = performance.now();
      const usedBytes = (sizes.get(one.directory) ?? 0) + (externalBytes ?? 0);
      const externalMs = nowMs - beganMs;
      const costMs = walked.includes(one.directory) ? shareMs + externalMs : Math.max(one.costMs, externalMs);
      this.#record({ ...one, externalBytes }, usedBytes, { startedMs, nowMs, costMs });
    }
  }

  #record(
    { key, externalBytes }: Entry,
    usedBytes: number,
    times: Readonly<Record<"startedMs" | "nowMs" | "costMs", number>>,
  ): void {
    const entry = this.#entries.get(key); // Look the entry up again, because its limit may have changed in the meantime.
    if (!entry) return;
    this.#entries.delete(key);
    const { intervalMs } = this.#options;
    const isOverfull = key.includes(" ") && usedBytes > (entry.limitBytes ?? Infinity);
    const inherits = entry.usedBytes === undefined && this.#overfull.has(entry.directory);
    const inheritedBytes = isOverfull ? (inherits ? usedBytes + mib : entry.inheritedBytes) : undefined;
    if (isOverfull) this.#overfull.add(entry.directory);
    else this.#overfull.delete(entry.directory);
    this.#entries.set(key, {
      ...entry,
      externalBytes,
      inheritedBytes,
      ...afterMeasuring(entry, usedBytes, { ...times, intervalMs }),
    });
    const limitation = this.limitation(key.split(" ", 1)[0] ?? "");
    if (limitation) entry.external?.onLimit(limitation);
  }

  /** Logs only the first of a series of failures. */
  #logFailure(problem: string): void {
    if (!this.#isFailing && !this.#isClosed) this.#options.log(`cannot measure the disk usage of tasks: ${problem}`);
    this.#isFailing = true;
  }
}
