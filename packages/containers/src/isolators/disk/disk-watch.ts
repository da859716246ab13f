/** How much disk each container's sandbox takes, measured again and again, and whether that is more than the container has. */
import { setTimeout as sleep } from "node:timers/promises";
import { basename } from "node:path";
import { type ContainerUsage, type ContainerVolume, formatBytes, type Limitation } from "@mesolite/base";
import { DuShell } from "./du-shell.ts";
import { afterMeasuring, firstDueMs, type Lane, type Measured, nextBatch } from "./measuring.ts";

export interface DiskWatchOptions {
  /** `--container_disk_watch_interval` */
  readonly intervalMs: number;
  /** `--enforce_container_disk_quota` */
  readonly enforce: boolean;
  /** `--default_container_disk`: for those that ask for none. Undefined: as much as there is. */
  readonly defaultBytes?: number | undefined;
  readonly log: (message: string) => void;
}

export interface WatchedContainer {
  readonly containerId: string;
  readonly sandboxDir: string;
  /** None and 0 are the same: it was promised none. */
  readonly diskMiB?: number | undefined;
  /** Persistent ones are measured as well, each against its own size. */
  readonly volumes: readonly ContainerVolume[];
}

/** Parts of a container that lie elsewhere. */
export interface Elsewhere {
  /** @returns bytes; may fail */
  readonly bytes: () => Promise<number>;
  /** Called after each measurement that found too much. */
  readonly onLimit: (limitation: Limitation) => void;
}

interface Entry extends Measured {
  readonly key: string;
  readonly elsewhere: Elsewhere | undefined;
}

const mib = 2 ** 20;
const none = (): Promise<number> => Promise.resolve(0);
const tickMs = 500;
/** A machine that can't start a process now is not asked for one all the time. */
const afterFailureMs = 5000;

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  /** Sandboxes by their containers' ids, and volumes. Whatever was measured last comes last. */
  readonly #entries = new Map<string, Entry>();
  /** Keys of the persistent volumes of containers that have some. */
  readonly #volumes = new Map<string, readonly string[]>();
  readonly #lanes: Readonly<Record<Lane, DuShell>>;
  readonly #busy = new Set<Lane>();
  readonly #timer: NodeJS.Timeout;
  #isTroubled = false;
  #isClosed = false;

  /** Starts processes: do it before the heap grows. */
  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#lanes = { quick: new DuShell(), slow: new DuShell() };
    this.#timer = setInterval(() => this.#tick(), tickMs).unref();
  }

  add({ containerId, sandboxDir, diskMiB, volumes }: WatchedContainer, elsewhere?: Elsewhere): void {
    this.#watch(containerId, sandboxDir, this.#limitOf(diskMiB), elsewhere);
    const keys: string[] = [];
    for (const { hostPath, isPersistent, sizeMiB } of volumes) {
      if (!isPersistent || hostPath === undefined) continue;
      keys.push(`${containerId} ${hostPath}`);
      this.#watch(
        `${containerId} ${hostPath}`,
        hostPath,
        sizeMiB === undefined ? undefined : sizeMiB * mib,
        elsewhere && { ...elsewhere, bytes: none },
      );
    }
    if (keys.length > 0) this.#volumes.set(containerId, keys);
  }

  #watch(key: string, directory: string, limitBytes: number | undefined, elsewhere: Elsewhere | undefined): void {
    const nowMs = performance.now();
    const dueMs = firstDueMs(nowMs, this.#options.intervalMs);
    const measured = { usedBytes: undefined, measuredAtMs: nowMs, dueMs, costMs: 0 };
    this.#entries.set(key, { key, directory, elsewhere, limitBytes, ...measured });
  }

  /** @param diskMiB as it is now */
  update(containerId: string, diskMiB: number | undefined): void {
    const entry = this.#entries.get(containerId);
    if (entry) this.#entries.set(containerId, { ...entry, limitBytes: this.#limitOf(diskMiB) });
  }

  remove(containerId: string): void {
    for (const key of [containerId, ...this.#volumesOf(containerId)]) this.#entries.delete(key);
    this.#volumes.delete(containerId);
  }

  usage(containerId: string): Pick<ContainerUsage, "diskLimitBytes" | "diskUsedBytes" | "volumes"> {
    const { limitBytes, usedBytes } = this.#entries.get(containerId) ?? {};
    const own = { diskLimitBytes: limitBytes, diskUsedBytes: usedBytes };
    const volumes = this.#volumesOf(containerId).flatMap((key) => this.#entries.get(key) ?? []);
    if (volumes.length === 0) return own;
    // A persistent volume's directory has its id as name.
    return {
      ...own,
      volumes: volumes.map((one) => ({ id: basename(one.directory), limitBytes: one.limitBytes, usedBytes: one.usedBytes })),
    };
  }

  #volumesOf(containerId: string): readonly string[] {
    return this.#volumes.get(containerId) ?? [];
  }

  /** Why a container has to end; undefined: it has not too much, or may. */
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
    const { limitBytes = Infinity, usedBytes = 0 } = this.#entries.get(key) ?? {};
    if (!this.#options.enforce || usedBytes <= limitBytes) return undefined;
    const used = Math.ceil(usedBytes / mib) * mib; // Rounded up: it never reads as if both were the same.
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
    for (const lane of ["quick", "slow"] as const) {
      if (this.#busy.has(lane)) continue;
      const batch = nextBatch(this.#entries.values(), lane, performance.now());
      if (batch.length === 0) continue;
      this.#busy.add(lane);
      void this.#measure(batch, lane)
        .then(() => (this.#isTroubled = false))
        .catch((error: Error) => {
          this.#say(error.message);
          return sleep(afterFailureMs, undefined, { ref: false });
        })
        .finally(() => {
          this.#busy.delete(lane);
          if (!this.#isClosed) this.#tick(); // There may be thousands.
        });
    }
  }

  async #measure(batch: readonly Entry[], lane: Lane): Promise<void> {
    const startedMs = performance.now();
    const sizes = await this.#lanes[lane].measure(batch.map(({ directory }) => directory));
    const shareMs = (performance.now() - startedMs) / batch.length;
    for (const one of batch) {
      const beganMs = performance.now();
      const elsewhere = one.elsewhere ? await one.elsewhere.bytes().catch(() => 0) : 0;
      const nowMs = performance.now();
      const usedBytes = (sizes.get(one.directory) ?? 0) + elsewhere;
      this.#learn(one, usedBytes, { startedMs, nowMs, costMs: shareMs + nowMs - beganMs });
    }
  }

  #learn({ key }: Entry, usedBytes: number, times: Readonly<Record<"startedMs" | "nowMs" | "costMs", number>>): void {
    const entry = this.#entries.get(key); // Its limit may have changed meanwhile.
    if (!entry) return;
    this.#entries.delete(key);
    const { intervalMs } = this.#options;
    this.#entries.set(key, { ...entry, ...afterMeasuring(entry, usedBytes, { ...times, intervalMs }) });
    const limitation = this.limitation(key.split(" ", 1)[0] ?? "");
    if (limitation) entry.elsewhere?.onLimit(limitation);
  }

  /** Once, however often it fails. */
  #say(problem: string): void {
    if (!this.#isTroubled && !this.#isClosed) this.#options.log(`cannot measure the disk usage of tasks: ${problem}`);
    this.#isTroubled = true;
  }
}
