/** Runs the guards that protect a machine's disk space and memory from its tasks. */
import { type AgentEvent, type AgentState, locateVolumes, roleOfContainer } from "@mesolite/agent";
import { type Containerizer, MemoryMeter } from "@mesolite/containers";
import { policyOfRole } from "@mesolite/http-api";
import type { AgentOptions } from "./agent-options.ts";
import { DiskGuard } from "./disk-guard/disk-guard.ts";
import { type EvictableContainers, evictableContainers } from "./eviction/evictable-containers.ts";
import { MemoryGuard } from "./memory-guard/memory-guard.ts";
import { StorageGuard } from "./storage-guard/storage-guard.ts";

export interface GuardParts {
  readonly options: AgentOptions;
  /** The mount point of the disk for volumes, if the machine has one. */
  readonly volumeDisk: string | undefined;
  readonly state: () => AgentState;
  readonly feed: (event: AgentEvent) => void;
}

/** How often the free disk space and memory are read. */
const intervalMs = 200;
/** Without a container there is nothing to stop, and each launch checks the disk itself. */
const idleIntervalMs = 2_000;

export class Guards {
  /** The containerizer that the rest of the agent must use. */
  readonly containers: Containerizer;
  readonly #evictable: EvictableContainers;
  readonly #disks: readonly DiskGuard[];
  readonly #all: readonly { check(): Promise<void> }[];
  #timer: NodeJS.Timeout | undefined;
  #launches = 0;
  /** Defined during a long pause. */
  #wake: (() => void) | undefined;

  constructor(backends: Containerizer, { options, volumeDisk, state, feed }: GuardParts) {
    const { minFreeDiskBytes = 0, minFreeMemoryBytes = 0, acls } = options;
    const warn = (message: string): void => options.log.warn(message);
    const containers = evictableContainers(backends, warn);
    this.#evictable = containers;
    this.#disks = (minFreeDiskBytes > 0 ? [options.core.workDir, volumeDisk] : []).flatMap((workDir) =>
      workDir === undefined ? [] : new DiskGuard({ workDir, minFreeBytes: minFreeDiskBytes, containers, warn }),
    );
    const memory =
      minFreeMemoryBytes > 0 &&
      new MemoryGuard({
        minFreeBytes: minFreeMemoryBytes,
        containers,
        meter: new MemoryMeter(options.isolation.hierarchy),
        onShortage: (isShort) => feed({ kind: "memoryShortage", isShort }),
        warn,
      });
    const storage =
      acls &&
      new StorageGuard({
        containers,
        policyOf: (role) => policyOfRole(acls.current, role)?.policy,
        roleOf: (containerId) => roleOfContainer(state(), containerId),
        volumes: () => locateVolumes(state()),
        elsewhereMiB: (team) => state().storedElsewhere?.find(({ role }) => role === team)?.mib ?? 0,
        onMeasured: (storedMiB) => feed({ kind: "storageMeasured", storedMiB }),
        warn,
      });
    this.#all = [...this.#disks, memory, storage].flatMap((guard) => guard || []);
    const watched = storage?.watch(containers) ?? containers;
    const launch: Containerizer["launch"] = (...args) => {
      this.#launches++;
      this.#wake?.();
      return watched.launch(...args).finally(() => this.#launches--);
    };
    this.containers = { ...watched, launch };
  }

  /** @param onPoll called before each check, so that the caller can react to a change of `diskShortage` */
  start(onPoll: () => void): void {
    if (this.#all.length === 0) return;
    const schedule = (isIdle = false): void => {
      clearTimeout(this.#timer);
      this.#wake = isIdle ? schedule : undefined;
      this.#timer = setTimeout(check, isIdle ? idleIntervalMs : intervalMs).unref();
    };
    const check = (): void => {
      schedule(this.#launches === 0 && this.#evictable.running().length === 0);
      if (this.#disks.length > 0) onPoll();
      for (const guard of this.#all) void guard.check();
    };
    schedule();
  }

  stop(): void {
    this.#wake = undefined;
    clearTimeout(this.#timer);
  }

  /** Returns why no task may start, or undefined. */
  diskShortage(): string | undefined {
    return this.#disks.map((guard) => guard.shortage()).find(Boolean);
  }

  hasRecentLogs(sandboxDir: string): boolean {
    return this.#evictable.hasRecentLogs(sandboxDir);
  }
}
