/** Keeps the images and project files of the current definitions in the backup repository, and restores those that are lost. */
import { hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { BackupRepository } from "@mesolite/base";
import { clusterBackupTag } from "@mesolite/marathon/volume-backups";
import { listSnapshots, type ResticSnapshot, runRestic } from "@mesolite/service";
import type { ArtifactStore } from "../artifacts/artifact-store.ts";
import type { ArtifactRecord } from "../artifacts/catalog.ts";

const contentTag = "release-content";
/** The store may have 50 GiB, and the link may be slow. */
const timeoutMs = 12 * 3_600_000;
/** A cluster backup that is still being written may need a snapshot that has just been superseded. */
const keepLast = 3;
/** With more, the whole snapshot is restored, because the length of a command line is limited. */
const maxIncluded = 1_000;

type Restic = Parameters<typeof runRestic>[2];

export class ContentBackup {
  readonly #store: ArtifactStore;
  readonly #directory: string;
  /** Identify the content that was last saved, and the lost content that was last searched for. */
  #savedKey = keyOf([]);
  #searchedKey = keyOf([]);

  /** @param directory `--artifact_store` */
  constructor(store: ArtifactStore, directory: string) {
    this.#store = store;
    this.#directory = resolve(directory);
  }

  /** Runs restic only if something has changed. @param cluster the framework ID @throws ResticError */
  async sync(repository: BackupRepository, cluster: string, options: Restic): Promise<void> {
    const restic = { ...options, timeoutMs };
    await this.#store.replication.surveyed();
    if (keyOf(this.#lost()) === this.#searchedKey && keyOf(this.#local()) === this.#savedKey) return;
    const snapshots = snapshotsOf(await listSnapshots(repository, options), contentTag, cluster);
    if (keyOf(this.#lost()) !== this.#searchedKey)
      for (const { id } of snapshots) if (this.#lost().length > 0) await this.#restore(repository, id, restic);
    this.#searchedKey = keyOf(this.#lost());
    const [local, latest] = [this.#local(), snapshots[0]];
    const key = keyOf(local);
    if (local.length > 0 && !latest?.tags.includes(`content=${key}`)) {
      const tags = [contentTag, `cluster=${cluster}`, `content=${key}`].map((tag) => `--tag=${tag}`);
      const args = ["backup", "--quiet", "--host=mesolite", "--files-from-verbatim=-", ...tags];
      const input = [...new Set(local.map(({ sha256 }) => `${this.#directory}/.content/${sha256}\n`))].join("");
      await runRestic(repository, latest ? [...args, `--parent=${latest.id}`] : args, { ...restic, input });
    }
    this.#savedKey = key;
  }

  /** Shows a failure among the warnings of the artifact store, or clears it. */
  report(problem: string | undefined): void {
    this.#store.backupProblem = problem;
  }

  async #restore(repository: BackupRepository, snapshotId: string, restic: Restic): Promise<void> {
    const lost = new Map(this.#lost().map((record) => [record.sha256, record]));
    const target = join(this.#directory, ".restore");
    const included = lost.size > maxIncluded ? [] : [...lost.keys()].map((sha256) => `--include=${sha256}`);
    const clear = (): Promise<void> => rm(target, { recursive: true, force: true });
    await clear();
    await mkdir(target, { recursive: true, mode: 0o700 });
    try {
      await runRestic(repository, ["restore", snapshotId, `--target=${target}`, ...included], restic);
      for (const entry of await readdir(target, { recursive: true, withFileTypes: true })) {
        const [record, file] = [lost.get(entry.name), join(entry.parentPath, entry.name)];
        if (!record || !entry.isFile()) continue;
        // Agents can write to the repository, so its content is verified like an upload.
        const data = { [Symbol.asyncIterator]: () => createReadStream(file)[Symbol.asyncIterator]() };
        await this.#store.save({ path: record.path, data, expected: record, principal: record.uploadedBy });
        await rm(file);
      }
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
    return [...this.#store.currentBlobs].flatMap((path) => this.#store.catalog.get(path) ?? []);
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
