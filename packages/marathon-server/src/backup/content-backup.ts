/** Keeps the images and files of the current definitions in the backup repository, and restores those that are lost. */
import { hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import type { Rebuild } from "@mesolite/api";
import { type BackupRepository, parseBlobPath } from "@mesolite/base";
import { clusterBackupTag, type RepositoryCheck } from "@mesolite/marathon/volume-backups";
import {
  checkRunner,
  findLostFiles,
  listSnapshots,
  rejectDamage,
  ResticError,
  type ResticSnapshot,
  runRestic,
  withOwnRebuilds,
} from "@mesolite/service";
import type { ArtifactStore } from "../artifacts/artifact-store.ts";
import type { ArtifactRecord } from "../artifacts/catalog.ts";

const contentTag = "release-content";
/** The store may have 50 GiB, and the link may be slow. */
const timeoutMs = 12 * 3_600_000;
/** A cluster backup that is still being written may need a snapshot that has just been superseded. */
const keepLast = 3;
/** With more, the whole snapshot is restored, because the length of a command line is limited. */
const maxIncluded = 1_000;

/** After failures for this long, tasks stop waiting, because their agents may still have the content. */
const maxFailingMs = 300_000;

type Restic = Parameters<typeof runRestic>[2];

interface Cluster {
  /** The framework ID. */
  readonly id: string;
  readonly rebuilds?: readonly Rebuild[];
  readonly check?: RepositoryCheck | undefined;
  /** Returns the tags to save a snapshot with, or throws. */
  readonly approve: (tags: readonly string[]) => readonly string[];
}

export class ContentBackup {
  /** The paths of the blobs that tasks should wait for, because they may come back from the repository. */
  awaited: ReadonlySet<string> = new Set();
  onAwaitedChanged = (): void => {};
  readonly #store: ArtifactStore;
  readonly #directory: string;
  /** Identify the content that was last saved, and the lost content that was last searched for. */
  #savedKey = keyOf([]);
  #searchedKey = keyOf([]);
  #damageKey = "";
  #failingSinceMs: number | undefined;

  /** @param directory `--artifact_store` */
  constructor(store: ArtifactStore, directory: string) {
    this.#store = store;
    this.#directory = resolve(directory);
  }

  /** Call it before the core starts. It reads only the local replica, so that a failed master does not delay a new leader. */
  async findAwaited(): Promise<void> {
    const { catalog, replication } = this.#store;
    const local = replication.states().slice(0, 1);
    await replication.survey(local);
    const absent = [...catalog.total.names].flatMap(([sha256, records]) => (local[0]?.held.has(sha256) ? [] : [...records]));
    this.#await(absent.filter(({ path }) => parseBlobPath(path)));
  }

  /** Runs restic only if something has changed. @throws ResticError */
  async sync(repository: BackupRepository, cluster: Cluster, options: Restic): Promise<void> {
    await this.#store.replication.surveyed();
    const { damage, damagedIds = [] } = cluster.check ?? {};
    const damageKey = JSON.stringify([damage, damagedIds]);
    if (damageKey !== this.#damageKey) [this.#savedKey, this.#searchedKey, this.#damageKey] = [keyOf([]), keyOf([]), damageKey];
    const searches = keyOf(this.#lost()) !== this.#searchedKey;
    if (!searches || this.#failingSinceMs === undefined) this.#await(searches ? this.#lost() : []);
    if (!searches && keyOf(this.#local()) === this.#savedKey) return;
    try {
      const all = withOwnRebuilds(await listSnapshots(repository, options), cluster.rebuilds ?? [], cluster.id);
      const snapshots = snapshotsOf(all, contentTag, cluster.id);
      const intact = snapshots.filter(({ id }) => !damagedIds.includes(id));
      const failure = searches
        ? await this.#search(repository, new Set([...intact, ...snapshots]), { ...options, timeoutMs })
        : undefined;
      await this.#save(repository, cluster, intact[0], { ...options, timeoutMs });
      if (failure) throw failure;
      this.#failingSinceMs = undefined;
    } catch (error) {
      await this.noteFailure();
      throw error;
    }
  }

  /** Call it when the repository cannot be used. */
  async noteFailure(): Promise<void> {
    await this.#store.replication.surveyed();
    this.#failingSinceMs ??= performance.now();
    const keepsWaiting = performance.now() - this.#failingSinceMs < maxFailingMs;
    this.#await(this.#lost().filter(({ path }) => keepsWaiting && this.awaited.has(path)));
  }

  #await(records: readonly ArtifactRecord[]): void {
    if (records.length === this.awaited.size && records.every(({ path }) => this.awaited.has(path))) return;
    this.awaited = new Set(records.map(({ path }) => path));
    this.onAwaitedChanged();
  }

  /** @returns the error of a snapshot that may have had content that is still lost */
  async #search(repository: BackupRepository, snapshots: Iterable<ResticSnapshot>, restic: Restic): Promise<Error | undefined> {
    let failure: Error | undefined;
    for (const { id } of snapshots) {
      if (this.#lost().length === 0) break;
      await this.#restore(repository, id, restic).catch((error: Error) => {
        if (error instanceof ResticError && error.code === "unreachable") throw error;
        failure ??= error;
      });
      this.#await(this.#lost().filter(({ path }) => this.awaited.has(path)));
    }
    if (this.#lost().length === 0) failure = undefined;
    // Only a repair can change the outcome of another search in a damaged repository.
    if (!failure || (failure instanceof ResticError && failure.code === "damaged")) this.#searchedKey = keyOf(this.#lost());
    if (!failure) this.#await([]);
    return failure;
  }

  async #save(repository: BackupRepository, cluster: Cluster, latest: ResticSnapshot | undefined, restic: Restic): Promise<void> {
    const local = this.#local();
    const key = keyOf(local);
    if (local.length > 0 && !latest?.tags.includes(`content=${key}`)) {
      const tags = cluster.approve([contentTag, `cluster=${cluster.id}`, `content=${key}`]).map((tag) => `--tag=${tag}`);
      rejectDamage(repository, await findLostFiles(checkRunner(repository, restic)));
      const args = ["backup", "--quiet", "--host=mesolite", "--files-from-verbatim=-", ...tags];
      const input = [...new Set(local.map(({ sha256 }) => `${this.#directory}/.content/${sha256}\n`))].join("");
      await runRestic(repository, [...args, latest ? `--parent=${latest.id}` : "--force"], { ...restic, input });
    }
    this.#savedKey = key;
  }

  /** Also keeps the intact files of a damaged snapshot. */
  async #restore(repository: BackupRepository, snapshotId: string, restic: Restic): Promise<void> {
    const lost = new Map(this.#lost().map((record) => [record.sha256, record]));
    const target = join(this.#directory, ".restore");
    const included = lost.size > maxIncluded ? [] : [...lost.keys()].map((sha256) => `--include=${sha256}`);
    const clear = (): Promise<void> => rm(target, { recursive: true, force: true });
    await clear();
    await mkdir(target, { recursive: true, mode: 0o700 });
    try {
      const args = ["restore", "--no-lock", snapshotId, `--target=${target}`, ...included];
      const failure = await runRestic(repository, args, restic).then(
        () => undefined,
        (error: Error) => error,
      );
      for await (const file of filesBelow(target)) {
        const record = lost.get(basename(file));
        if (!record) continue;
        // Agents can write to the repository, so its content is verified like an upload.
        const data = { [Symbol.asyncIterator]: () => createReadStream(file)[Symbol.asyncIterator]() };
        await this.#store
          .save({ path: record.path, data, expected: record, principal: record.uploadedBy, isRestore: true })
          .catch((error: unknown) => {
            // A user may have replaced or deleted the file meanwhile.
            if (!failure && this.#store.catalog.get(record.path)?.sha256 === record.sha256) throw error;
          });
        await rm(file);
      }
      if (failure) throw failure;
    } finally {
      await clear();
    }
  }

  #lost(): readonly ArtifactRecord[] {
    const states = this.#store.replication.states();
    return this.#needed().filter(({ sha256 }) => !states.some(({ held }) => held.has(sha256)));
  }

  #local(): readonly ArtifactRecord[] {
    const [local] = this.#store.replication.states();
    return this.#needed().filter(({ sha256 }) => local?.held.has(sha256));
  }

  #needed(): readonly ArtifactRecord[] {
    return [...this.#store.currentPaths].flatMap((path) => this.#store.catalog.get(path) ?? []);
  }
}

/** Each backup of the cluster keeps the content that was saved just before and just after it. @param snapshots newest first */
export function expiredContent(snapshots: readonly ResticSnapshot[], cluster: string): readonly string[] {
  const own = snapshotsOf(snapshots, contentTag, cluster);
  const kept = new Set<ResticSnapshot | undefined>(own.slice(0, keepLast));
  for (const { timeMs } of snapshotsOf(snapshots, clusterBackupTag, cluster))
    kept.add(own.find((one) => one.timeMs <= timeMs)).add(own.findLast((one) => one.timeMs > timeMs));
  return own.flatMap((one) => (kept.has(one) ? [] : one.id));
}

function snapshotsOf(snapshots: readonly ResticSnapshot[], tag: string, cluster: string): readonly ResticSnapshot[] {
  return snapshots.filter(({ tags }) => tags.includes(tag) && tags.includes(`cluster=${cluster}`));
}

function keyOf(records: readonly ArtifactRecord[]): string {
  const hashes = records.map(({ sha256 }) => sha256).sort();
  return hash("sha256", hashes.join()).slice(0, 16);
}

/** A recursive `readdir` would follow symlinks in Node.js 26. */
async function* filesBelow(directory: string): AsyncGenerator<string> {
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) yield* filesBelow(join(directory, entry.name));
    else if (entry.isFile()) yield join(directory, entry.name);
  }
}
