/**
 * Saves volumes as of one moment, with a short pause of their writers. restic reads busy or small volumes from a local copy, and the
 * pause covers the last changes to that copy. A copy would make restic read everything again, so it reads a large, quiet volume
 * itself: most of it before the pause, and the last changes in it. It also does that if there is no space for a copy.
 */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { constants, type FileHandle, open } from "node:fs/promises";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { type BackupRepository, type BackupTransfer, errorMessage, must } from "@mesolite/base";
import { recentSeconds } from "../copy/change-tracking.ts";
import type { MirrorSource } from "../mirror/mirror.ts";
import { type LocalVolume, type TransferContext, TransferError } from "../transfer-context.ts";
import { syncVolume } from "../volume-scripts.ts";
import { type ResticProcess, type StartRestic, withRestic } from "./run-restic.ts";
import { copyAtOneMoment, planCopy } from "./stable-view.ts";
import { markWrittenFiles, measureFiles } from "./volume-files.ts";
import { type ConsistentRead, longPauseError, pauseLimitMs, whilePaused, withHooks } from "./writers.ts";

interface SavedVolume extends LocalVolume {
  readonly name: string;
  readonly isLive: boolean;
}

/** A snapshot that restic took from the volumes themselves, and in which it therefore recognizes unchanged files. */
interface Pass {
  readonly snapshotId: string;
  readonly startedAtMs: number;
  /** The duration of the part that needs a pause. */
  readonly readMs: number;
}

interface RunOptions {
  readonly volumes: readonly SavedVolume[];
  readonly parent: string | undefined;
  /** The snapshot is only a parent for the next run. */
  readonly isDraft?: boolean;
  /** A FIFO at which restic waits before it reads a volume. */
  readonly gate?: string;
}

interface Run extends ResticProcess {
  /** Resolves when restic has read the volumes that are not live. */
  hasRead(): Promise<void>;
  snapshotId(): Promise<string>;
}

/** The size of the changed files that restic may read during a pause, unless there is no space for a local copy. */
const smallBytes = 32 * 2 ** 20;
/** restic collects this much new data in a local file before it uploads any. It is the largest value that restic accepts. */
const packMiB = 128;
/** The first draft reads a day's changes, the second one those since the first, and the third shows what a pause would take. */
const maxDrafts = 3;
const maxRemembered = 1_000;
/** By the paths of the volumes. Without an entry, a backup only takes one more pass. */
const lastPasses = new Map<string, Pass>();

/** @returns the ID of the snapshot @throws TransferError */
export function backupVolumes(transfer: BackupTransfer, repository: BackupRepository, context: TransferContext): Promise<string> {
  const volumes = transfer.volumes.map(({ from, name, isLive = false }) => ({
    ...context.volume(from),
    name,
    isLive: isLive || transfer.maxPauseMs === 0,
  }));
  if (volumes.some(({ name }) => name.includes("/")))
    throw new TransferError("The name of a volume in a backup cannot contain /");
  return withRestic(repository, context, (start) =>
    withHooks(context, { ...transfer, volumes }, async () => {
      const backup = new Backup(transfer, volumes, start, context);
      try {
        return await backup.run(transfer.parentSnapshotId);
      } catch (error) {
        // Retention may have removed the parent since Marathon chose it.
        if (!/invalid id|no matching ID|failed to load snapshot/i.test(errorMessage(error))) throw error;
        return backup.run(undefined);
      }
    }),
  );
}

class Backup {
  readonly #tags: readonly string[];
  readonly #volumes: readonly SavedVolume[];
  /** Has only the volumes that are not live. */
  readonly #read: ConsistentRead;
  readonly #start: StartRestic;
  readonly #context: TransferContext;

  constructor(transfer: BackupTransfer, volumes: readonly SavedVolume[], start: StartRestic, context: TransferContext) {
    this.#tags = transfer.tags;
    this.#volumes = volumes;
    this.#read = { ...transfer, volumes: volumes.filter(({ isLive }) => !isLive) };
    this.#start = start;
    this.#context = context;
  }

  async run(parent: string | undefined): Promise<string> {
    const [context, paths, key] = [this.#context, pathsOf(this.#read.volumes), pathsOf(this.#volumes).join("\n")];
    if (paths.length === 0) return this.#fromCopy([], parent);
    const remembered = lastPasses.get(key);
    let last = remembered && parent?.startsWith(remembered.snapshotId) ? remembered : undefined;
    // restic reads the volumes in the order of their names, so it could read a live one during the pause.
    const hasLive = paths.length < this.#volumes.length;
    for (let drafts = 0; ; drafts++) {
      const limitMs = pauseLimitMs(context, this.#read);
      const { totalBytes, changedBytes } = await measureFiles(paths, last?.startedAtMs ?? 0, context.signal);
      const fits = last !== undefined && last.readMs <= limitMs;
      const [isSmall, isQuiet] = [totalBytes <= smallBytes, changedBytes <= smallBytes];
      if (limitMs === Infinity) {
        if (isQuiet || drafts > 0) break;
      } else {
        const isBusy = !isQuiet && (drafts > 0 || (await this.#isBusyNow(paths)));
        const sources = (isSmall || hasLive || isBusy || (drafts > 1 && !fits)) && (await planCopy(context, paths));
        if (sources) return this.#fromCopy(sources, parent);
        if (fits && ((isQuiet && !hasLive) || drafts > 1)) break;
        if (drafts === maxDrafts) throw longPauseError(limitMs, last?.readMs);
      }
      last = await this.#pass(last?.snapshotId ?? parent, true);
    }
    const final = await this.#pass(last?.snapshotId ?? parent, false);
    if (lastPasses.size >= maxRemembered) lastPasses.clear();
    lastPasses.set(key, final);
    return final.snapshotId;
  }

  async #isBusyNow(paths: readonly string[]): Promise<boolean> {
    return (await measureFiles(paths, Date.now() - recentSeconds * 1000, this.#context.signal)).changedBytes > smallBytes;
  }

  /** @param sources one for each volume that is not live */
  async #fromCopy(sources: readonly MirrorSource[], parent: string | undefined): Promise<string> {
    const copies = sources.length === 0 ? [] : await copyAtOneMoment(this.#context, this.#read, sources);
    const volumes = this.#volumes.map((one) => (one.isLive ? one : { ...one, path: must(copies.shift(), "the volume's copy") }));
    const live = volumes.filter(({ isLive }) => isLive);
    return this.#inPlace(live, () => this.#restic({ volumes, parent }).snapshotId());
  }

  async #pass(parent: string | undefined, isDraft: boolean): Promise<Pass> {
    const startedAtMs = Date.now();
    return { startedAtMs, ...(await this.#inPlace(this.#volumes, () => this.#gatedRun(parent, isDraft))) };
  }

  /**
   * Saves the volumes themselves. restic reads a tag file beside them after it has locked the repository and loaded its index. That
   * file is a FIFO here, so the pause begins after those requests. It ends when restic has read the volumes, before the upload.
   */
  async #gatedRun(parent: string | undefined, isDraft: boolean): Promise<Omit<Pass, "startedAtMs">> {
    const context = this.#context;
    // restic looks for this name in every directory, so no volume may have it.
    const gate = `${await context.scratch()}/${randomUUID()}`;
    await promisify(execFile)("mkfifo", [gate]);
    const restic = this.#restic({ volumes: this.#volumes, parent, isDraft, gate });
    let writer: FileHandle | undefined;
    const read = async (signal: AbortSignal): Promise<number> => {
      const startMs = performance.now();
      signal.throwIfAborted();
      signal.addEventListener("abort", restic.stop);
      await writer?.write("-").catch(() => {}); // restic's own error explains a broken pipe.
      await restic.hasRead();
      return performance.now() - startMs;
    };
    try {
      while (!(writer = await open(gate, constants.O_WRONLY | constants.O_NONBLOCK).catch(() => undefined)))
        if (await Promise.race([restic.finished.then(() => true), sleep(10)]))
          throw new TransferError("restic did not read its tag file");
      const readMs = await (isDraft ? read(context.signal) : whilePaused(context, this.#read, read, { readerPid: restic.pid }));
      return { snapshotId: await restic.snapshotId(), readMs };
    } finally {
      // Closing the gate first would let restic continue without a pause.
      restic.stop();
      await restic.finished.catch(() => {});
      await writer?.close();
    }
  }

  /** Surrounds a run that reads these volumes themselves, so that the next run notices all later writes. */
  async #inPlace<T>(volumes: readonly SavedVolume[], save: () => Promise<T>): Promise<T> {
    const [{ signal }, syncedAtMs] = [this.#context, Date.now()];
    for (const { path } of volumes) await syncVolume(path, signal);
    const result = await save();
    if (volumes.length > 0) await markWrittenFiles(pathsOf(volumes), syncedAtMs, signal);
    return result;
  }

  #restic({ volumes, parent, isDraft = false, gate }: RunOptions): Run {
    // Without --force, restic would choose a parent itself, among the snapshots of all apps.
    const args = [
      "backup",
      "--json",
      "--host=mesolite",
      parent === undefined ? "--force" : `--parent=${parent}`,
      ...(isDraft ? ["unfinished"] : this.#tags).map((tag) => `--tag=${tag}`),
      // The gate never has this signature, so nothing is excluded.
      ...(gate === undefined ? [] : ["--verbose=2", `--exclude-if-present=${basename(gate)}:+`]),
      ...volumes.map(({ name }) => `/volumes/${name}`),
    ];
    const unread = new Set(volumes.flatMap(({ name, isLive }) => (isLive ? [] : name)));
    let onRead: () => void;
    const read = new Promise<void>((resolve) => (onRead = resolve));
    let snapshotId: string | undefined;
    const onLine = (line: string): void => {
      if (line.startsWith('{"message_type":"verbose_status"')) {
        // restic reports a directory after all of its contents.
        if (unread.delete(/,"item":"\/volumes\/([^/"]+)\/",/.exec(line)?.[1] ?? "") && unread.size === 0) onRead();
        return;
      }
      const field = (name: string): string | undefined => new RegExp(`[,{]"${name}":"?(\\w+)`).exec(line)?.[1];
      const total = field("total_bytes_processed") ?? field("total_bytes");
      if (total !== undefined)
        this.#context.progress(Number(field("total_bytes_processed") ?? field("bytes_done") ?? 0), Number(total));
      snapshotId ??= field("snapshot_id");
    };
    const restic = this.#start({
      args,
      volumes: gate === undefined ? volumes : [...volumes, { name: basename(gate), path: gate, isFile: true }],
      environment: gate === undefined || isDraft ? {} : { RESTIC_PACK_SIZE: String(packMiB) },
      onLine,
      maySkipFiles: isDraft || unread.size === 0,
      liveNames: volumes.flatMap(({ name, isLive }) => (isLive ? name : [])),
    });
    return {
      ...restic,
      hasRead: () => Promise.race([read, restic.finished]),
      snapshotId: () => restic.finished.then(() => must(snapshotId, "the snapshot ID in restic's output")),
    };
  }
}

function pathsOf(volumes: readonly LocalVolume[]): string[] {
  return volumes.map(({ path }) => path);
}
