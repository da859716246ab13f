/** Provides containers with the uploaded files that they mount. */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, stat, writeFile } from "node:fs/promises";
import { posix } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type ContainerSpec,
  type ContainerVolume,
  type UploadLosses,
  type UploadQuery,
  type UploadSource,
  type UploadStatus,
  volumesOf,
} from "@mesolite/base";
import { guardDisk } from "../download/guard-disk.ts";
import type { Fetcher } from "../fetcher/fetcher.ts";
import { addLine } from "../sandbox/add-line.ts";
import { makeBelow } from "../sandbox/directory-handle.ts";
import { archivedEntries, giveEntries, readIndex, writeEntry } from "./file-tree.ts";
import { SeededVolume, type WantedUpload } from "./seeded-volume.ts";

/** The directory of the containers' copies, in the work directory. It is outside the sandboxes, which viewers can browse. */
export const copiesDirectoryName = "uploaded-files";

/** Marathon expects a report within a second. A slower check is reported the next time. */
const maxReportWaitMs = 900;
/** Launches on the same volume wait for this long at most. */
const restoreTimeoutMs = 5 * 60_000;
const statusTtlMs = 5 * 60_000;
/** Each check holds an index of up to 32 MiB in memory. */
const concurrentChecks = 4;
/** Marathon does not wait much longer for a preview, so a slower result is kept for the next attempt. The launch compares again. */
const slowPreviewMs = 3_000;
const maxPreviews = 64;

type Give = (uid: number) => Promise<void>;

interface Check {
  status?: UploadStatus | undefined;
  running?: Promise<void> | undefined;
  atMs: number;
}

export class Uploads {
  readonly #root: string;
  readonly #fetcher: Pick<Fetcher, "withBlob">;
  /** The end of the queue of work on each volume. */
  readonly #queues = new Map<string, Promise<unknown>>();
  /** The volumes of the containers with uploaded files, in the order of their launches. */
  readonly #mounts = new Map<string, readonly ContainerVolume[]>();
  readonly #runningChecks = new Set<Promise<unknown>>();
  /** By volume and upload. */
  readonly #previews = new Map<string, Promise<UploadLosses>>();
  #checks = new Map<string, Check>();

  constructor(workDir: string, fetcher: Pick<Fetcher, "withBlob">) {
    this.#root = `${workDir}/${copiesDirectoryName}`;
    this.#fetcher = fetcher;
  }

  /**
   * Updates the container's volumes, makes its copies, and adds their mounts to `body`.
   * @returns a function that gives the files to the container's user, if there are any
   * @throws an error with a user-facing message
   */
  async place(
    spec: ContainerSpec,
    { HostConfig }: { HostConfig: { Mounts?: object[] } },
    signal: AbortSignal,
  ): Promise<Give | undefined> {
    const volumes = volumesOf(spec);
    if (!volumes.some(({ files }) => files)) return undefined;
    await this.remove(spec.containerId);
    this.#mounts.set(spec.containerId, volumes);
    const gives: Give[] = [];
    const placed: ContainerVolume[] = [];
    for (const [i, volume] of volumes.entries()) {
      const { files, persistentRoot, containerPath, readOnly } = volume;
      const fail = (cause: Error): never => {
        throw new Error(`cannot provide the uploaded files at ${containerPath}: ${cause.message}`, { cause });
      };
      if (files && persistentRoot === undefined) {
        const base = `${this.#root}/${spec.containerId}`;
        const paths = await this.#copy(files, base, `${i}`, signal).catch(fail);
        gives.push(async (uid) => {
          const owner = uid || files.uid;
          if (owner) await giveEntries(base, paths, owner);
        });
        (HostConfig.Mounts ??= []).push({ Type: "bind", Source: `${base}/${i}`, Target: containerPath, ReadOnly: readOnly });
        placed.push({ ...volume, hostPath: `${base}/${i}` });
      } else placed.push(volume);
      if (!files || persistentRoot === undefined) continue;
      const note = await this.#seed(files, persistentRoot, signal).catch(fail);
      if (note !== undefined) addLine(spec.sandboxDir, `Uploaded files at ${containerPath}: ${note}`);
      if (!readOnly) gives.push((uid) => this.#inTurn(persistentRoot, (seeded) => seeded.giveTo(uid, files.uid)));
    }
    await makeMountPoints(placed, spec.docker?.parameters ?? []);
    return async (uid) => {
      if (process.getuid?.() === 0) for (const give of gives) await give(uid);
    };
  }

  /** Never rejects. The next start of the agent removes what is left. */
  async remove(containerId: string): Promise<void> {
    this.#release(containerId);
    const base = `${this.#root}/${containerId}`;
    if (existsSync(base)) await rm(base, { recursive: true, force: true }).catch(() => undefined);
  }

  /** Adopts these containers, and removes the copies of all others. */
  async recover(specs: readonly ContainerSpec[]): Promise<void> {
    for (const spec of specs) if (volumesOf(spec).some(({ files }) => files)) this.#mounts.set(spec.containerId, volumesOf(spec));
    const kept = new Set(specs.map(({ containerId }) => containerId));
    for (const id of await readdir(this.#root).catch(() => [])) if (!kept.has(id)) await this.remove(id);
  }

  /** @param directories those of all volumes of the agent */
  async statuses(directories: readonly string[], isFresh: boolean): Promise<ReadonlyMap<string, UploadStatus | undefined>> {
    const checks = new Map<string, Check>(directories.map((path) => [path, this.#checks.get(path) ?? { atMs: -Infinity }]));
    this.#checks = checks;
    const running = [...checks].flatMap(([path, check]) => {
      if (!isFresh && performance.now() - check.atMs < statusTtlMs) return [];
      return (check.running ??= this.#statusOf(path).then(
        (status) => void Object.assign(check, { status, running: undefined, atMs: performance.now() }),
      ));
    });
    await Promise.race([Promise.all(running), sleep(maxReportWaitMs, undefined, { ref: false })]);
    return new Map([...checks].map(([path, { status }]) => [path, status]));
  }

  /** Returns what an upload would destroy in a volume. @throws an error with a user-facing message */
  async preview(directory: string, query: Omit<UploadQuery, "volume">): Promise<UploadLosses> {
    const upload = this.#wanted(query, AbortSignal.timeout(restoreTimeoutMs));
    const key = `${directory} ${upload.sha256}`;
    const known = this.#previews.get(key);
    if (known) return known;
    if (this.#previews.size >= maxPreviews) throw new Error("the agent is comparing too many uploads");
    const startMs = performance.now();
    const losses = this.#check(directory, (volume) => volume.preview(upload, query.index ?? upload.sha256));
    const forget = (): boolean => this.#previews.get(key) === losses && this.#previews.delete(key);
    this.#previews.set(key, losses);
    await losses.then(
      () => (performance.now() - startMs < slowPreviewMs ? forget() : setTimeout(forget, statusTtlMs).unref()),
      forget,
    );
    return losses;
  }

  #statusOf(directory: string): Promise<UploadStatus | undefined> {
    return this.#check(directory, (volume) => {
      const running = this.#latest(directory);
      return volume.status(running && this.#wanted(running, AbortSignal.timeout(restoreTimeoutMs)));
    }).catch(() => undefined);
  }

  async #check<T>(directory: string, work: (volume: SeededVolume) => Promise<T>): Promise<T> {
    await this.#queues.get(directory); // A download to one volume must not delay the checks of others.
    const running = this.#runningChecks;
    while (running.size >= concurrentChecks) await Promise.race(running);
    const result = this.#inTurn(directory, work);
    const end: Promise<unknown> = Promise.allSettled([result]).then(() => running.delete(end));
    running.add(end);
    return result;
  }

  /** Returns the upload of the container that was launched last on a volume. */
  #latest(directory: string): UploadSource | undefined {
    return [...this.#mounts.values()].flat().findLast((one) => one.files && one.persistentRoot === directory)?.files;
  }

  /** A rollback does not restart the containers that a failed update has not reached, so they get their files back here. */
  #release(containerId: string): void {
    // If another container was launched later, that launch decides which files the volume has.
    const own = (this.#mounts.get(containerId) ?? []).filter(
      ({ files, persistentRoot }) => persistentRoot !== undefined && files === this.#latest(persistentRoot),
    );
    this.#mounts.delete(containerId);
    for (const { files, persistentRoot } of own) {
      if (!files || persistentRoot === undefined) continue;
      const latest = this.#latest(persistentRoot);
      const terms = { undoes: files.terms?.isRequired ? files.uri.slice(-64) : undefined };
      // After a failure, the next launch places its files.
      if (latest && latest.uri.slice(-64) !== files.uri.slice(-64))
        this.#seed({ ...latest, terms }, persistentRoot, AbortSignal.timeout(restoreTimeoutMs)).catch(() => undefined);
    }
  }

  async #copy(source: UploadSource, base: string, name: string, cancel: AbortSignal): Promise<readonly string[]> {
    await mkdir(base, { recursive: true, mode: 0o700 });
    const paths: string[] = [];
    const extract = async (file: string, signal: AbortSignal): Promise<void> => {
      for (const entry of archivedEntries(file, await readIndex(file))) {
        signal.throwIfAborted();
        const path = posix.join(name, entry.path);
        await writeEntry(base, { ...entry, path });
        paths.push(path);
      }
    };
    await this.#fetcher.withBlob(source, cancel, (file) => guardDisk((signal) => extract(file, signal), base, cancel));
    return paths;
  }

  #seed(source: UploadSource, directory: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#inTurn(directory, (volume) => {
      const check = this.#checks.get(directory);
      if (check) check.atMs = -Infinity;
      if (check?.status?.isBehind) check.status = undefined;
      for (const key of this.#previews.keys()) if (key.startsWith(`${directory} `)) this.#previews.delete(key);
      return guardDisk((stop) => volume.update(this.#wanted(source, stop), source.terms ?? {}), directory, signal);
    });
  }

  #wanted({ uri, owner, earlier = [] }: UploadSource, signal: AbortSignal): WantedUpload {
    const withArchive: WantedUpload["withArchive"] = (sha256, use) =>
      this.#fetcher.withBlob({ uri: uri.slice(0, -64) + sha256, owner }, signal, use);
    return { sha256: uri.slice(-64), earlier, signal, withArchive };
  }

  #inTurn<T>(directory: string, work: (volume: SeededVolume) => Promise<T>): Promise<T> {
    const own = (this.#queues.get(directory) ?? Promise.resolve()).then(() => work(new SeededVolume(directory)));
    const end: Promise<unknown> = Promise.allSettled([own]).then(
      () => this.#queues.get(directory) === end && this.#queues.delete(directory),
    );
    this.#queues.set(directory, end);
    return own;
  }
}

/** The engine cannot create a mount point in a read-only mount. It reports any mount point that is still unusable. */
async function makeMountPoints(
  volumes: readonly ContainerVolume[],
  parameters: readonly { readonly key: string; readonly value: string }[],
): Promise<void> {
  const others = parameters.flatMap(({ key, value }): ContainerVolume | [] =>
    /^(tmpfs|volume)$/.test(key)
      ? { containerPath: /:(\/[^:]*)/.exec(value)?.[1] ?? value.replace(/:.*/, ""), readOnly: false }
      : [],
  );
  const mounts = [...volumes, ...others]
    .filter(({ containerPath }) => containerPath.startsWith("/"))
    .map((volume) => ({ ...volume, target: posix.resolve(volume.containerPath) }))
    .sort((a, b) => b.target.length - a.target.length);
  for (const { target, hostPath = "" } of mounts) {
    const parent = mounts.find((one) => target.startsWith(`${one.target}/`));
    const base = parent?.persistentRoot ?? parent?.hostPath;
    if (!parent?.files || !parent.readOnly || base === undefined) continue;
    const names = posix.join(parent.subPath ?? "", posix.relative(parent.target, target)).split("/");
    const stats = hostPath.startsWith("/") ? await stat(hostPath).catch(() => undefined) : undefined;
    const file = stats?.isDirectory() === false ? names.pop() : undefined;
    await makeBelow(base, names, undefined, 0o755, async (directory) => {
      if (file !== undefined) await writeFile(`${directory}/${file}`, "", { flag: "wx" });
    }).catch(() => undefined);
  }
}
