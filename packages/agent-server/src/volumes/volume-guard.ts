/**
 * Keeps containers and transfers from damaging each other's data. No transfer fills a volume that a container has used, and no
 * container starts on a volume that is partly filled.
 *
 * Only an empty volume gets the marker `volumes/transfers/KEY.filling`. It is renamed to `KEY.filled` when the data is complete, and
 * the first launch removes it. A volume with data and no marker is therefore never written to, whichever release created it.
 */
import { createHash } from "node:crypto";
import { existsSync, unlinkSync } from "node:fs";
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type ContainerSpec, type VolumeLocation, volumesOf } from "@mesolite/base";
import type { Containerizer, LaunchOutcome } from "@mesolite/containers";
import { replaceFile } from "@mesolite/runtime/replace-file";
import type { ExtraDisks } from "./extra-disks.ts";
import { hostPathProblem, isBelow, missingHostPath, requirePlainDirectory } from "./host-paths.ts";
import { type LocalVolume, TransferError, type VolumeUser } from "./transfer-context.ts";
import { isEmptyVolume } from "./volume-scripts.ts";

interface Container {
  readonly spec: ContainerSpec;
  /** An exited container may have processes until it is destroyed. */
  phase: "launching" | "running" | "exited";
  pid?: number | undefined;
}

/** Marathon learns that a task has ended slightly before its container is destroyed. */
const destroyTimeoutMs = 10_000;

export class VolumeGuard {
  readonly #workDir: string;
  readonly #dir: string;
  readonly #volumes: () => readonly LocalVolume[];
  readonly #disks: ExtraDisks | undefined;
  readonly #containers = new Map<string, Container>();
  /** The latest container of each volume since the agent started, by key. */
  readonly #lastUsers = new Map<string, string>();
  readonly #filling = new Set<string>();
  readonly #delays = new Set<{ readonly volumes: readonly LocalVolume[]; readonly ended: Promise<void> }>();
  /** The launches that the containerizer has not seen yet. Removing one cancels it. */
  readonly #waiting = new Set<string>();

  constructor(workDir: string, volumes: () => readonly LocalVolume[], disks?: ExtraDisks) {
    this.#disks = disks;
    this.#workDir = workDir;
    this.#dir = `${workDir}/volumes/transfers`;
    this.#volumes = volumes;
  }

  volume({ role, persistenceId, hostPath }: VolumeLocation): LocalVolume {
    if (hostPath !== undefined) requirePlainDirectory(this.#workDir, hostPath);
    const volume =
      hostPath !== undefined
        ? { role, persistenceId, hostPath, path: hostPath }
        : this.#volumes().find((one) => one.role === role && one.persistenceId === persistenceId);
    // The request may overtake the operation that creates the volume.
    if (!volume) throw new TransferError(`The agent on ${hostname()} has no volume ${persistenceId}`, true);
    const problem = hostPath === undefined ? this.diskProblem(volume) : hostPathProblem(this.#workDir, hostPath);
    if (problem !== undefined) throw new TransferError(`${hostname()}: ${problem}`);
    if (!existsSync(volume.path)) throw new TransferError(`The directory ${volume.path} is missing on ${hostname()}`);
    return volume;
  }

  diskProblem({ path }: LocalVolume): string | undefined {
    return this.#disks?.problemOf(path);
  }

  users(volumes: readonly LocalVolume[]): readonly VolumeUser[] {
    return this.#containersOf(volumes)
      .filter(({ phase }) => phase !== "exited")
      .map(({ spec, phase, pid }) => ({
        spec,
        pid,
        isStarted: phase === "running",
        isWriter: mountsOf(spec, volumes).some(({ readOnly }) => !readOnly),
      }));
  }

  delayLaunches(volumes: readonly LocalVolume[]): () => void {
    let end: () => void;
    const delay = { volumes, ended: new Promise<void>((resolve) => (end = resolve)) };
    this.#delays.add(delay);
    return () => {
      this.#delays.delete(delay);
      end();
    };
  }

  /** Returns a function that rejects if a container uses one of the volumes, or was started on one after this call. */
  idleCheck(locations: readonly VolumeLocation[]): () => Promise<void> {
    const lastUsers = (): string => locations.map((location) => this.#lastUsers.get(keyOf(location))).join();
    const before = lastUsers();
    return async () => {
      const volumes = locations.map((location) => this.volume(location));
      const isStopping = (): boolean => this.#containersOf(volumes).some(({ phase }) => phase === "exited");
      for (let waitedMs = 0; waitedMs < destroyTimeoutMs && isStopping(); waitedMs += 10) await sleep(10);
      if (this.#containersOf(volumes).length > 0 || lastUsers() !== before)
        throw new TransferError(`A container on ${hostname()} still uses the volume, so the copy would be incomplete`, true);
    };
  }

  /** A directory for the state of a copy into the volume. It is removed at the first launch. */
  stateDir(volume: LocalVolume): string {
    return `${this.#dir}/${keyOf(volume)}`;
  }

  /**
   * Lets `write` fill the volumes. Does nothing if they already have this content, unless `isRefresh` is set.
   * @param content identifies the source of the data
   * @param write returns whether the data is complete and durable
   */
  async fill(volumes: readonly LocalVolume[], content: string, isRefresh: boolean, write: () => Promise<boolean>): Promise<void> {
    await this.#removeStaleState();
    const markers = volumes.map((volume) => this.stateDir(volume));
    const filled = await Promise.all(markers.map((path) => readFile(`${path}.filled`, "utf8").catch(() => undefined)));
    for (const [index, volume] of volumes.entries()) {
      const isNew =
        filled[index] === undefined && (existsSync(`${markers[index]}.filling`) || (await isEmptyVolume(volume.path)));
      if (!isNew && filled[index] !== content) throw usedError(volume);
    }
    // Nothing is awaited between this check and the lock.
    for (const volume of volumes) if (this.#lastUsers.has(keyOf(volume))) throw usedError(volume);
    if (!isRefresh && !filled.includes(undefined)) return;
    for (const path of markers) this.#filling.add(path);
    try {
      if (await mkdir(this.#dir, { recursive: true })) await syncPath(dirname(this.#dir));
      for (const path of markers) {
        if (existsSync(`${path}.filled`)) await rename(`${path}.filled`, `${path}.filling`);
        await writeFile(`${path}.filling`, content, { mode: 0o600 });
        await syncPath(`${path}.filling`);
      }
      await syncPath(this.#dir);
      if (!(await write())) return;
      for (const path of markers) await rename(`${path}.filling`, `${path}.filled`);
      await syncPath(this.#dir);
    } finally {
      for (const path of markers) this.#filling.delete(path);
    }
  }

  /** Records that another copy has replaced the volume, so that a Marathon with a restored state cannot start a task on it. */
  async markOutdated(persistenceId: string, ageMs?: number): Promise<void> {
    for (const volume of this.#volumes().filter((one) => one.persistenceId === persistenceId)) {
      if (await mkdir(this.#dir, { recursive: true })) await syncPath(dirname(this.#dir));
      await replaceFile(`${this.stateDir(volume)}.outdated`, ageMs === undefined ? "" : String(Date.now() - ageMs), {
        durability: "full",
      });
    }
  }

  /** Returns a containerizer through which the guard sees every container. */
  watch(inner: Containerizer): Containerizer {
    inner.onExit(({ containerId }) => {
      const container = this.#containers.get(containerId);
      if (container?.spec.docker) this.#containers.delete(containerId);
      else if (container) container.phase = "exited";
    });
    return {
      ...inner,
      launch: (spec, attempt, progress) => {
        const missing = volumesOf(spec).map(missingHostPath).find(Boolean);
        if (missing !== undefined) return Promise.resolve(failedLaunch(missing));
        const launch = (): Promise<LaunchOutcome> => inner.launch(spec, attempt, progress);
        const volumes = this.#volumesOf(spec);
        return volumes.length + hostMountsOf(spec).length === 0 ? launch() : this.#launch(spec, volumes, launch);
      },
      kill: (containerId, signal) => {
        this.#waiting.delete(containerId);
        return inner.kill(containerId, signal);
      },
      destroy: (containerId) => {
        this.#waiting.delete(containerId);
        return inner.destroy(containerId).finally(() => this.#containers.delete(containerId));
      },
      recover: async (specs) => {
        const found = await inner.recover(specs);
        for (const spec of specs) {
          const [state, volumes] = [found.get(spec.containerId), this.#volumesOf(spec)];
          if (state?.kind === "running" && volumes.length + hostMountsOf(spec).length > 0)
            this.#add({ spec, phase: "running", pid: state.pid }, volumes);
        }
        return found;
      },
    };
  }

  async #launch(
    spec: ContainerSpec,
    volumes: readonly LocalVolume[],
    launch: () => Promise<LaunchOutcome>,
  ): Promise<LaunchOutcome> {
    const { containerId } = spec;
    const container: Container = { spec, phase: "launching" };
    this.#waiting.add(containerId);
    try {
      // The iteration also visits the delays that are added in the meantime.
      for (const delay of this.#delays) if (mountsOf(spec, delay.volumes).length > 0) await delay.ended;
      const [problem] = [
        ...volumes.flatMap((volume) => this.diskProblem(volume) ?? []),
        ...hostMountsOf(spec).flatMap((path) => hostPathProblem(this.#workDir, path) ?? []),
      ];
      if (problem !== undefined) return failedLaunch(problem);
      const markers = volumes.map((volume) => this.stateDir(volume));
      if (markers.some((path) => this.#filling.has(path) || existsSync(`${path}.filling`)))
        return failedLaunch(
          "A persistent volume is incomplete, because the move, restore or import that fills it has not finished",
        );
      if (markers.some((path) => existsSync(`${path}.outdated`)))
        return failedLaunch("A persistent volume is an old copy, which a move, restore or import has replaced");
      this.#add(container, volumes);
      const filled = markers.filter((path) => existsSync(`${path}.filled`));
      for (const path of filled) unlinkSync(`${path}.filled`);
      if (filled.length > 0) await Promise.all([syncPath(this.#dir), ...filled.map(remove)]);
      if (!this.#waiting.has(containerId)) return failedLaunch("The container was killed before it started");
      const outcome = await launch();
      if (outcome.kind === "started" && container.phase === "launching")
        Object.assign(container, { phase: "running", pid: outcome.pid });
      return outcome;
    } finally {
      this.#waiting.delete(containerId);
      if (container.phase === "launching") this.#containers.delete(containerId);
    }
  }

  #add(container: Container, volumes: readonly LocalVolume[]): void {
    const { containerId } = container.spec;
    this.#containers.set(containerId, container);
    for (const volume of volumes) this.#lastUsers.set(keyOf(volume), containerId);
    if (this.#lastUsers.size <= 2 * this.#volumes().length) return;
    const keys = new Set(this.#volumes().map(keyOf));
    for (const key of this.#lastUsers.keys()) if (!keys.has(key)) this.#lastUsers.delete(key);
  }

  #volumesOf(spec: ContainerSpec): readonly LocalVolume[] {
    return volumesOf(spec).length === 0 ? [] : this.#volumes().filter((volume) => mountsOf(spec, [volume]).length > 0);
  }

  #containersOf(volumes: readonly LocalVolume[]): readonly Container[] {
    return [...this.#containers.values()].filter(({ spec }) => mountsOf(spec, volumes).length > 0);
  }

  async #removeStaleState(): Promise<void> {
    const names = await readdir(this.#dir).catch(() => []);
    const keys = new Set(this.#volumes().map(keyOf));
    for (const name of names) if (!keys.has(name.replace(/\..*/, ""))) await remove(`${this.#dir}/${name}`);
  }
}

function keyOf({ role, persistenceId }: VolumeLocation): string {
  return createHash("sha256").update(`${role}\0${persistenceId}`).digest("hex").slice(0, 32);
}

function mountsOf(spec: ContainerSpec, volumes: readonly LocalVolume[]): ContainerSpec["volumes"] {
  // A mount of the root directory belongs to a monitor, which a backup must not pause.
  const reaches = (mount: string, { path, hostPath }: LocalVolume): boolean =>
    isBelow(mount, path) || (hostPath !== undefined && mount !== "/" && isBelow(path, mount));
  return volumesOf(spec).filter(({ hostPath }) => hostPath && volumes.some((volume) => reaches(hostPath, volume)));
}

/** Returns the paths of the machine that a container can write to. */
function hostMountsOf(spec: ContainerSpec): readonly string[] {
  return volumesOf(spec).flatMap(({ hostPath, readOnly, isPersistent, persistentRoot, isShared }) =>
    hostPath?.startsWith("/") && !readOnly && !isPersistent && !persistentRoot && !isShared ? hostPath : [],
  );
}

function usedError({ persistenceId }: LocalVolume): TransferError {
  return new TransferError(`The volume ${persistenceId} has already been used, so the agent does not overwrite it`);
}

function failedLaunch(message: string): LaunchOutcome {
  return { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
}

function remove(path: string): Promise<void> {
  return rm(path, { recursive: true, force: true });
}

async function syncPath(path: string): Promise<void> {
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
