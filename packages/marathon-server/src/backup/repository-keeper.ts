import { hostname as localHostname } from "node:os";
import { join } from "node:path";
import type { BackupRepository } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { appsPerSlice, type MarathonState, type Sliced } from "@mesolite/marathon";
import {
  type BackupsCheckedEvent,
  expiredClusterBackups,
  expiredVolumeBackups,
  repositoryProblem,
  type SavedBackup,
  savedBackupOf,
  tagValues,
} from "@mesolite/marathon/volume-backups";
import type { Log } from "@mesolite/runtime";
import {
  archiveKeyId,
  listSnapshots,
  openRepository,
  removeEarlierKeys,
  type RepositorySettings,
  ResticError,
  type ResticSnapshot,
  runRestic,
} from "@mesolite/service";
import { inSlices } from "../in-slices.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { AbandonedLock } from "./abandoned-lock.ts";
import { type ContentBackup, expiredContent } from "./content-backup.ts";

const checkIntervalMs = 3_000;
/** The repository is also read after backups, but at most every `minListIntervalMs`, which is also the delay after a failure. */
const listIntervalMs = 600_000;
const minListIntervalMs = 20_000;
/** A prune reads all indexes, and delays backups and restores. */
const pruneIntervalMs = 6 * 3_600_000;
const pruneTimeoutMs = 2 * 3_600_000;
/** Backups matter more than their deletion, so the schedule waits for an idle repository only in this part of each hour. */
const holdMs = 900_000;
/** No backup that is still running needs a first pass of this age. */
const unfinishedAgeMs = 86_400_000;
/** Far below the kernel's limit for a command line. */
const maxForgotten = 1_000;

interface Parts {
  readonly options: Pick<MarathonOptions, "repository" | "latestRepository" | "dataDir"> & { readonly log: Log };
  readonly content?: ContentBackup | undefined;
  readonly state: () => MarathonState;
  readonly feed: (event: BackupsCheckedEvent) => void;
}

/** Opens the backup repository for the leader, reports its content to the core, and deletes the backups that have expired. */
export class RepositoryKeeper {
  readonly #parts: Parts;
  readonly #stopped = new AbortController();
  readonly #restic: { readonly cacheDir: string; readonly signal: AbortSignal };
  #timer: NodeJS.Timeout | undefined;
  #settings: RepositorySettings | undefined;
  #reloadedAtMs = performance.now();
  /** The earlier recovery passphrases that may still have keys in the repository. */
  #earlier: readonly string[] = [];
  #opened: Promise<BackupRepository> | undefined;
  /** Never rejects. While it is pending, restic may hold the repository's exclusive lock. */
  #cleaning: Promise<void> | undefined;
  /** The backup or restore of images and project files. Never rejects. */
  #syncing: Promise<void> | undefined;
  #syncedAtMs = -Infinity;
  #contentProblem: string | undefined;
  #isDeleting = false;
  #abandoned: AbandonedLock | undefined;
  #isWorking = false;
  #listed = { atMs: -Infinity, recorded: 0 };
  /** The last listing, until the retention has been applied to it. */
  #unchecked: readonly ResticSnapshot[] | undefined;
  #waitingSinceMs: number | undefined;
  #unlockedAtMs = -Infinity;
  #prunedAtMs = -Infinity;
  #needsPrune = false;
  readonly #problems: { problem?: string | undefined; retentionProblem?: string | undefined } = {};

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#restic = { cacheDir: join(parts.options.dataDir, "restic-cache"), signal: this.#stopped.signal };
  }

  start(): void {
    if (!this.#parts.options.repository) return;
    this.#timer = setInterval(() => void this.check(), checkIntervalMs).unref();
    void this.check();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#stopped.abort();
  }

  /** Call it only for a transfer that the core has ordered, which keeps a prune from starting. @throws an error for the user */
  async repository(): Promise<BackupRepository> {
    await this.#cleaning;
    return this.#open();
  }

  /** Saves the current images and project files. Call it only when `repository` may be called. @returns the problem, if any */
  async saveContent(): Promise<string | undefined> {
    await this.#syncing;
    await this.#syncContent();
    return this.#contentProblem;
  }

  /** Lets the core run the schedule, and does the work that is due. */
  async check(): Promise<void> {
    const { cleaner, checkedAtMs } = this.#parts.state().backups;
    if (checkedAtMs === 0 && cleaner !== undefined) this.#abandoned ??= new AbandonedLock(cleaner);
    this.#report();
    if (this.#isWorking) return;
    this.#isWorking = true;
    const { recorded } = this.#parts.state().backups;
    this.#reloadSettings();
    const isRotating = this.#earlier.length > 0 && performance.now() - this.#reloadedAtMs < listIntervalMs;
    const isOutdated =
      isRotating || recorded !== this.#listed.recorded || this.#problems.problem !== undefined || this.#abandoned !== undefined;
    try {
      if (performance.now() - this.#listed.atMs >= (isOutdated ? minListIntervalMs : listIntervalMs)) await this.#list(recorded);
      else if (this.#unchecked) await this.#applyRetention(this.#unchecked);
      if (this.#problems.problem === undefined && performance.now() - this.#syncedAtMs >= minListIntervalMs)
        void this.#syncContent();
    } catch (error) {
      this.#opened = this.#unchecked = this.#waitingSinceMs = undefined;
      this.#listed = { atMs: performance.now(), recorded };
      this.#setProblem("problem", error);
      this.#report();
    }
    this.#isWorking = false;
  }

  #syncContent(): Promise<void> {
    const { content, state, options } = this.#parts;
    const { frameworkId } = state();
    if (!content || frameworkId === undefined) return Promise.resolve();
    return (this.#syncing ??= this.repository()
      .then((repository) => content.sync(repository, frameworkId, this.#restic))
      .then(
        () => undefined,
        ({ message }: Error) => `Cannot back up or restore images and project files: ${message}`,
      )
      .then((problem) => {
        if (problem && problem !== this.#contentProblem && !this.#stopped.signal.aborted) options.log.warn(problem);
        content.report(problem);
        [this.#contentProblem, this.#syncing, this.#syncedAtMs] = [problem, undefined, performance.now()];
      }));
  }

  #reloadSettings(): void {
    const { latestRepository, repository } = this.#parts.options;
    const settings = latestRepository?.current ?? repository;
    if (settings === this.#settings) return;
    this.#settings = settings;
    this.#reloadedAtMs = performance.now();
    this.#earlier = settings?.earlierPassphrases ?? [];
    this.#opened = undefined;
    this.#listed = { ...this.#listed, atMs: -Infinity };
  }

  async #open(): Promise<BackupRepository> {
    this.#reloadSettings();
    const [settings, state] = [this.#settings, this.#parts.state()];
    if (!settings) throw new Error(repositoryProblem(state));
    this.#opened ??= openRepository(settings, {
      ...this.#restic,
      mayCreate: state.backups.openedRepository !== settings.location,
    });
    return this.#opened.catch((error: unknown) => {
      this.#opened = undefined;
      throw error;
    });
  }

  async #list(recorded: number): Promise<void> {
    const snapshots = await listSnapshots(await this.#open(), this.#restic);
    const backups = await inSlices(volumeBackupsIn(snapshots));
    this.#listed = { atMs: performance.now(), recorded };
    this.#unchecked = snapshots;
    this.#problems.problem = undefined;
    this.#report({ backups, recorded });
  }

  async #applyRetention(snapshots: readonly ResticSnapshot[]): Promise<void> {
    const [repository, state, nowMs] = [await this.#open(), this.#parts.state(), Date.now()];
    if (this.#abandoned) {
      this.#unchecked = undefined;
      if (await this.#abandoned.tryRemove(repository, this.#restic).catch(() => false)) this.#abandoned = undefined;
      return;
    }
    const isLeftover = ({ hostname, tags, timeMs }: ResticSnapshot): boolean =>
      hostname === "mesolite" && tags.join() === "unfinished" && nowMs - timeMs > unfinishedAgeMs;
    const expired = [
      ...(await inSlices(expiredVolumeBackups(state, nowMs))),
      ...expiredClusterBackups(snapshots, state.frameworkId ?? "", nowMs),
      ...expiredContent(snapshots, state.frameworkId ?? ""),
      ...snapshots.filter(isLeftover).map(({ id }) => id),
    ];
    const isBusy = [...state.volumeOperations.active.values()].some(
      ({ kind, order }) => order && (kind === "backup" || kind === "restore"),
    );
    const hasWork = expired.length + this.#obsoletePassphrases(snapshots).length > 0;
    this.#waitingSinceMs = isBusy && hasWork ? (this.#waitingSinceMs ?? performance.now()) : undefined;
    if (isBusy || this.#syncing) return;
    this.#unchecked = undefined;
    this.#cleaning = this.#clean(repository, expired.slice(-maxForgotten))
      .then(() => this.#removeEarlierKeys(repository, snapshots))
      .catch((error: unknown) => {
        // A cluster backup or another cluster is using the repository. The next listing leads to another attempt.
        if (!(error instanceof ResticError && error.isRetryable)) this.#setProblem("retentionProblem", error);
      });
    await this.#cleaning;
  }

  async #clean(repository: BackupRepository, expired: readonly string[]): Promise<void> {
    if (expired.length > 0 || performance.now() - this.#unlockedAtMs >= listIntervalMs) {
      await runRestic(repository, ["unlock"], this.#restic); // This removes only the locks of processes that have died.
      this.#unlockedAtMs = performance.now();
    }
    if (expired.length > 0) {
      await this.#runExclusive(repository, ["forget", "--quiet", ...expired]);
      this.#parts.options.log.info(`Expired backups deleted from ${repository.location}: ${expired.length}`);
      this.#needsPrune = true;
      await this.#list(this.#parts.state().backups.recorded);
      this.#unchecked = undefined;
    }
    if (this.#needsPrune && performance.now() - this.#prunedAtMs >= pruneIntervalMs) {
      await this.#runExclusive(repository, ["prune", "--quiet", "--max-repack-size=5G"], pruneTimeoutMs);
      this.#prunedAtMs = performance.now();
      this.#needsPrune = false;
    }
    this.#problems.retentionProblem = undefined;
  }

  /** A rebuild needs the passphrase of the cluster's latest backup, so that one is not obsolete until there is a newer backup. */
  #obsoletePassphrases(snapshots: readonly ResticSnapshot[]): readonly string[] {
    if (this.#earlier.length === 0) return [];
    const ids = new Set([this.#settings?.recoveryPassphrase ?? "", ...this.#earlier].map(archiveKeyId));
    const latest = snapshots.find(({ tags }) => tagValues(tags, "key").some((id) => ids.has(id)));
    return this.#earlier.filter((one) => !latest?.tags.includes(`key=${archiveKeyId(one)}`));
  }

  async #removeEarlierKeys(repository: BackupRepository, snapshots: readonly ResticSnapshot[]): Promise<void> {
    const [settings, obsolete] = [this.#settings, this.#obsoletePassphrases(snapshots)];
    if (obsolete.length === 0 || settings?.passphrase !== repository.passphrase) return;
    const run = (args: readonly string[]): Promise<void> => this.#runExclusive(repository, args);
    await removeEarlierKeys(repository, { ...settings, earlierPassphrases: obsolete }, run, this.#restic);
    this.#earlier = this.#earlier.filter((one) => !obsolete.includes(one));
  }

  async #runExclusive(repository: BackupRepository, args: readonly string[], timeoutMs?: number): Promise<void> {
    this.#isDeleting = true;
    this.#report();
    await runRestic(repository, args, { ...this.#restic, timeoutMs }).finally(() => (this.#isDeleting = false));
  }

  #setProblem(kind: "problem" | "retentionProblem", error: unknown): void {
    const message = errorMessage(error);
    if (message !== this.#problems[kind] && !this.#stopped.signal.aborted) this.#parts.options.log.warn(message);
    this.#problems[kind] = message;
  }

  #report(listing?: BackupsCheckedEvent["listing"]): void {
    const waitedMs = performance.now() - (this.#waitingSinceMs ?? performance.now());
    const holdsSchedule = waitedMs % 3_600_000 > 3_600_000 - holdMs;
    const cleaner = this.#isDeleting ? localHostname() : this.#abandoned?.hostname;
    if (!this.#stopped.signal.aborted)
      this.#parts.feed({ kind: "backupsChecked", listing, holdsSchedule, cleaner, ...this.#problems });
  }
}

function* volumeBackupsIn(snapshots: readonly ResticSnapshot[]): Sliced<readonly SavedBackup[]> {
  const backups: SavedBackup[] = [];
  for (let at = 0; at < snapshots.length; at += appsPerSlice) {
    backups.push(...snapshots.slice(at, at + appsPerSlice).flatMap((one) => savedBackupOf(one) ?? []));
    yield appsPerSlice;
  }
  return backups;
}
