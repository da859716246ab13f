import { hostname as localHostname } from "node:os";
import { join } from "node:path";
import { type Rebuild, unconfirmedRebuild } from "@mesolite/api";
import type { BackupRepository } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { type MarathonState, usesRepository } from "@mesolite/marathon";
import { type BackupsCheckedEvent, repositoryProblem, tagValues } from "@mesolite/marathon/volume-backups";
import type { Log } from "@mesolite/runtime";
import {
  aboutPruning,
  archiveKeyId,
  type DamagedFiles,
  isFromUnconfirmedRebuild,
  listSnapshots,
  openLockedRepository,
  openRepository,
  pruneAccess,
  rejectDamage,
  removeEarlierKeys,
  repairRepository,
  type RepositorySettings,
  ResticError,
  resticError,
  type ResticSnapshot,
  runRestic,
  signedTags,
  tagsToStore,
  withOwnRebuilds,
} from "@mesolite/service";
import { inSlices } from "../in-slices.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { AbandonedLock } from "./abandoned-lock.ts";
import type { ContentBackup } from "./content-backup.ts";
import { expiredSnapshots, volumeBackupsIn } from "./expired-snapshots.ts";
import { corruptFiles, RepositoryChecker } from "./repository-checker.ts";

const checkIntervalMs = 3_000;
/** The repository is also read after backups, but at most every `minListIntervalMs`, which is also the delay after a failure. */
const listIntervalMs = 600_000;
const minListIntervalMs = 20_000;
/** A prune reads all indexes, and delays backups and restores. */
const pruneIntervalMs = 6 * 3_600_000;
const pruneTimeoutMs = 2 * 3_600_000;
/** Backups matter more than their deletion, so the schedule waits for an idle repository only in this part of each hour. */
const holdMs = 900_000;
/** A deletion that the server rejects locks the repository while restic retries it. */
const deniedDelayMs = 3_600_000;
/** Far below the kernel's limit for a command line. */
const maxForgotten = 1_000;

interface Parts {
  readonly options: Pick<MarathonOptions, "repository" | "latestRepository" | "rebuilds" | "repositoryCheck" | "dataDir"> & {
    readonly log: Log;
  };
  readonly content?: ContentBackup | undefined;
  readonly state: () => MarathonState;
  readonly feed: (event: BackupsCheckedEvent) => void;
}

/** Opens the backup repository for the leader, reports its content to the core, has it checked, and deletes expired backups. */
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
  /** Whether a lock has kept keys from being added. The next listing tries again. */
  #lacksKeys = false;
  /** Never rejects. While it is pending, restic may hold the repository's exclusive lock. */
  #cleaning: Promise<void> | undefined;
  /** The backup or restore of images and project files. Never rejects. */
  #syncing: Promise<void> | undefined;
  #syncedAtMs = -Infinity;
  #contentProblem: string | undefined;
  #checker: RepositoryChecker | undefined;
  #isChecking = false;
  /** When the last failed operation with the repository ended. */
  #failedAtMs = 0;
  #forged: readonly string[] = [];
  #deniedAtMs = -Infinity;
  #isDeleting = false;
  #abandoned: AbandonedLock | undefined;
  #isWorking = false;
  #awaitsConfirmation = false;
  #listed = { atMs: -Infinity, recorded: 0 };
  /** Changes when a snapshot is added or removed. */
  #listingKey = "";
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
    const [{ repository }, { check }] = [this.#parts.options, this.#parts.state().backups];
    // No later check would clear the findings about a repository that was removed from the settings.
    if (!repository) return check?.problem ? this.#report({ check: { location: "", atMs: 0, damagedIds: [] } }) : undefined;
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

  /** Returns the tags to save a backup with. @throws ResticError if there is damage that the backup's own check cannot find */
  approveBackup(tags: readonly string[]): readonly string[] {
    const [settings, { check }] = [this.#currentSettings(), this.#parts.state().backups];
    if (check?.location === settings.location) rejectDamage(settings, corruptFiles(check));
    return tagsToStore(signedTags(settings, tags, Date.now()), this.#rebuilds);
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
    this.#followConfirmation();
    const isRotating = this.#earlier.length > 0 && performance.now() - this.#reloadedAtMs < listIntervalMs;
    const isOutdated =
      isRotating || recorded !== this.#listed.recorded || this.#problems.problem !== undefined || this.#abandoned !== undefined;
    let checking: Promise<void> | undefined;
    try {
      if (performance.now() - this.#listed.atMs >= (isOutdated ? minListIntervalMs : listIntervalMs)) await this.#list(recorded);
      else if (!this.#isChecking) {
        if (this.#unchecked) await this.#applyRetention(this.#unchecked);
        if (this.#problems.problem === undefined && !this.#abandoned) checking = this.#checkIfDue(await this.#open());
      }
      if (this.#problems.problem === undefined && performance.now() - this.#syncedAtMs >= minListIntervalMs)
        void this.#syncContent();
    } catch (error) {
      this.#opened = this.#unchecked = this.#waitingSinceMs = undefined;
      this.#listed = { atMs: performance.now(), recorded };
      this.#setProblem("problem", error);
      await this.#parts.content?.noteFailure();
      this.#report();
    }
    this.#isWorking = false;
    await checking;
  }

  async #checkIfDue(repository: BackupRepository): Promise<void> {
    const { options, state } = this.#parts;
    const checker = (this.#checker ??= new RepositoryChecker(
      {
        options,
        signal: this.#stopped.signal,
        repair: (files) => this.#repair(files),
        report: (check) => {
          if (check.problem && check.problem !== state().backups.check?.problem && !this.#stopped.signal.aborted)
            options.log.warn(check.problem);
          this.#report({ check });
        },
      },
      repository.location,
      state().backups.check,
    ));
    let failedAtMs = 0;
    for (const { kind, step, finishedAtMs = 0 } of state().volumeOperations.finished.values())
      if (step === "failed" && usesRepository(kind)) failedAtMs = Math.max(failedAtMs, finishedAtMs);
    if (failedAtMs > this.#failedAtMs) checker.request();
    this.#failedAtMs = failedAtMs;
    if (!checker.isDue) return;
    this.#isChecking = true;
    await checker.run(repository);
    this.#isChecking = false;
  }

  /** New backups wait for the repair. One that is running makes it fail, with an error that is retried. */
  async #repair(files: DamagedFiles): Promise<void> {
    const options = { ...this.#restic, timeoutMs: pruneTimeoutMs };
    const repairing = this.#delete(await this.#open(), (access) => repairRepository(access, files, options));
    this.#cleaning = repairing.catch(() => {});
    await repairing;
  }

  #syncContent(): Promise<void> {
    const { content, state, options } = this.#parts;
    const { frameworkId } = state();
    if (!content || frameworkId === undefined) return Promise.resolve();
    const approve = (tags: readonly string[]): readonly string[] => this.approveBackup(tags);
    const cluster = { id: frameworkId, rebuilds: this.#rebuilds, approve };
    return (this.#syncing ??= this.repository()
      .then((repository) => content.sync(repository, { ...cluster, check: state().backups.check }, this.#restic))
      .then(
        () => undefined,
        ({ message }: Error) => `Cannot back up or restore images and project files: ${message}`,
      )
      .then((problem) => {
        if (problem && problem !== this.#contentProblem && !this.#stopped.signal.aborted) options.log.warn(problem);
        if (problem && problem !== this.#contentProblem) this.#checker?.request();
        [this.#contentProblem, this.#syncing, this.#syncedAtMs] = [problem, undefined, performance.now()];
      }));
  }

  get #rebuilds(): readonly Rebuild[] {
    return this.#parts.options.rebuilds?.current ?? [];
  }

  get #mayDelete(): boolean {
    return !unconfirmedRebuild(this.#rebuilds);
  }

  /** The retention and a repair, which have waited for the confirmation of a rebuild, follow it immediately. */
  #followConfirmation(): void {
    if (this.#awaitsConfirmation && this.#mayDelete) {
      this.#listed = { ...this.#listed, atMs: -Infinity };
      this.#checker?.request();
    }
    this.#awaitsConfirmation = !this.#mayDelete;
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

  #currentSettings(): RepositorySettings {
    this.#reloadSettings();
    if (!this.#settings) throw new Error(repositoryProblem(this.#parts.state()));
    return this.#settings;
  }

  async #open(): Promise<BackupRepository> {
    const [settings, state] = [this.#currentSettings(), this.#parts.state()];
    this.#opened ??= openRepository(settings, {
      ...this.#restic,
      mayCreate: state.backups.openedRepository !== settings.location,
    }).catch(async (error: unknown) => {
      const isLocked = error instanceof ResticError && error.code === "locked";
      const opened = isLocked && (await openLockedRepository(settings, this.#restic));
      if (!opened) throw error;
      this.#lacksKeys = true;
      return opened;
    });
    return this.#opened.catch((error: unknown) => {
      this.#opened = undefined;
      throw error;
    });
  }

  async #list(recorded: number): Promise<void> {
    if (this.#lacksKeys) [this.#opened, this.#lacksKeys] = [undefined, false];
    const stored = await listSnapshots(await this.#open(), this.#restic);
    const snapshots = withOwnRebuilds(stored, this.#rebuilds, this.#parts.state().frameworkId ?? "");
    const backups = await inSlices(volumeBackupsIn(snapshots));
    this.#listed = { atMs: performance.now(), recorded };
    this.#unchecked = snapshots;
    this.#problems.problem = undefined;
    const key = `${snapshots.length} ${snapshots[0]?.id}`;
    // A new backup may have brought back the data of damaged ones.
    if (key !== this.#listingKey && this.#parts.state().backups.check?.damagedIds.length) this.#checker?.request();
    this.#listingKey = key;
    this.#report({ listing: { backups, recorded } });
  }

  async #applyRetention(snapshots: readonly ResticSnapshot[]): Promise<void> {
    const [repository, state, nowMs] = [await this.#open(), this.#parts.state(), Date.now()];
    if (this.#abandoned) {
      this.#unchecked = undefined;
      if (await this.#abandoned.tryRemove(repository, this.#restic).catch(() => false)) this.#abandoned = undefined;
      return;
    }
    const verdict = await inSlices(expiredSnapshots(state, snapshots, this.#currentSettings(), nowMs));
    const expired = this.#mayDelete ? verdict.expired : [];
    this.#forged = verdict.forged;
    // Until a repair has finished, it is unknown which snapshots are intact.
    if (performance.now() - this.#deniedAtMs < deniedDelayMs || state.backups.check?.damage?.isRepaired === false)
      return void (this.#unchecked = this.#waitingSinceMs = undefined);
    const isBusy = [...state.volumeOperations.active.values()].some(({ kind, order }) => order && usesRepository(kind));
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
    // restic refuses to prune while a snapshot lacks data.
    const isDamaged = Boolean(this.#parts.state().backups.check?.damagedIds.length);
    if (this.#needsPrune && !isDamaged && performance.now() - this.#prunedAtMs >= pruneIntervalMs) {
      await this.#runExclusive(repository, ["prune", "--quiet", "--max-repack-size=5G"], pruneTimeoutMs);
      this.#prunedAtMs = performance.now();
      this.#needsPrune = false;
    }
    this.#problems.retentionProblem = undefined;
  }

  /** A rebuild needs the passphrase of the cluster's latest backup, so that one is not obsolete until there is a newer backup. */
  #obsoletePassphrases(snapshots: readonly ResticSnapshot[]): readonly string[] {
    if (this.#earlier.length === 0 || !this.#mayDelete) return [];
    const ids = new Set([this.#settings?.recoveryPassphrase ?? "", ...this.#earlier].map(archiveKeyId));
    const latest = snapshots.find(
      (one) => !isFromUnconfirmedRebuild(one) && tagValues(one.tags, "key").some((id) => ids.has(id)),
    );
    return this.#earlier.filter((one) => !latest?.tags.includes(`key=${archiveKeyId(one)}`));
  }

  async #removeEarlierKeys(repository: BackupRepository, snapshots: readonly ResticSnapshot[]): Promise<void> {
    const [settings, obsolete] = [this.#settings, this.#obsoletePassphrases(snapshots)];
    if (obsolete.length === 0 || settings?.passphrase !== repository.passphrase) return;
    const run = (args: readonly string[]): Promise<void> => this.#runExclusive(repository, args);
    await removeEarlierKeys(repository, { ...settings, earlierPassphrases: obsolete }, run, this.#restic);
    this.#earlier = this.#earlier.filter((one) => !obsolete.includes(one));
  }

  #runExclusive(repository: BackupRepository, args: readonly string[], timeoutMs?: number): Promise<void> {
    return this.#delete(repository, async (access) => {
      // Newer versions exit with status 0 although they could not delete a file.
      let refusal: string | undefined;
      const onLine = (line: string): void => void (/^Remove\(<(?!lock).* failed/.test(line) && (refusal = line));
      await runRestic(access, args, { ...this.#restic, timeoutMs, onLine });
      if (refusal !== undefined) throw resticError(access, refusal);
    });
  }

  /** Runs work that takes the exclusive lock, with the access that may delete. */
  async #delete(repository: BackupRepository, work: (access: BackupRepository) => Promise<void>): Promise<void> {
    if (!this.#mayDelete)
      throw new Error("A rebuilt cluster changes no existing backup before `mesolite cluster confirm-rebuild`");
    const settings = this.#currentSettings();
    this.#isDeleting = true;
    this.#report();
    try {
      await work(pruneAccess(settings, repository));
    } catch (error) {
      if (!(error instanceof ResticError) || error.code !== "denied") throw error;
      this.#deniedAtMs = performance.now();
      throw new ResticError(error.code, aboutPruning(error.message));
    } finally {
      this.#isDeleting = false;
    }
  }

  #setProblem(kind: "problem" | "retentionProblem", error: unknown): void {
    const message = errorMessage(error);
    if (message !== this.#problems[kind] && !this.#stopped.signal.aborted) this.#parts.options.log.warn(message);
    this.#problems[kind] = message;
  }

  #report(results?: Pick<BackupsCheckedEvent, "listing" | "check">): void {
    const forgery =
      this.#forged[0] &&
      `The backup repository has snapshots that this cluster did not order, such as ${this.#forged[0].slice(0, 8)}. An agent may be compromised. Remove them with \`restic forget\``;
    const warnings = [this.#problems.problem === undefined && this.#contentProblem, forgery].flatMap((text) => text || []);
    const waitedMs = performance.now() - (this.#waitingSinceMs ?? performance.now());
    const holdsSchedule = waitedMs % 3_600_000 > 3_600_000 - holdMs;
    const cleaner = this.#isDeleting ? localHostname() : this.#abandoned?.hostname;
    if (!this.#stopped.signal.aborted)
      this.#parts.feed({ kind: "backupsChecked", ...results, warnings, holdsSchedule, cleaner, ...this.#problems });
  }
}
