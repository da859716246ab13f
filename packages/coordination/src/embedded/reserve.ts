/**
 * Disk space that the embedded store sets aside so that it can still commit when the disk is full. The reserve consists of two
 * files of a fixed size. The store never frees this space in order to use it, because another process could take the space first.
 * Instead, a reserve file is renamed to become the log and is overwritten in place. Readers ignore the zeros after a log's last
 * frame, and so do earlier releases.
 *
 * When that log is full too, the latest value of each key in it is written to the second file, and the two files swap names. The
 * store can therefore commit indefinitely, as long as the data that has changed since the disk became full fits into one file.
 */
import type { Disk, DiskFile } from "../disk/disk.ts";
import type { Put } from "../interfaces.ts";
import { decodeFrame, encodeFrame } from "./frame.ts";
import { logName, readFrames, readGenerations, snapshotName } from "./read-generations.ts";

const names = ["reserve.0", "reserve.1"];

/**
 * The fraction of a reserve file that must be free after the log has been rewritten into it. With less free space, the log would
 * be rewritten after every few commits.
 */
const minFreeShare = 0.25;

/** A reserve file that has become the store's log. Its new name is durable only after the next `syncDir`. */
export interface ReserveLog {
  readonly file: DiskFile;
  readonly generation: number;
  readonly logBytes: number;
  /** The sequence number of the next frame, or undefined to continue the numbering of the previous log. */
  readonly nextSequence: number | undefined;
}

/** The store's current log. */
interface FullLog {
  readonly generation: number;
  /** Whether the log came from the reserve. */
  readonly isReserveLog: boolean;
  /** Truncates and syncs the log so that another log can follow it. */
  readonly seal: () => Promise<void>;
}

export class Reserve {
  readonly fileBytes: number;
  /** Whether both reserve files are allocated. Set by a successful `refill`, and cleared when the store uses a reserve file. */
  isComplete = false;
  readonly #disk: Disk;
  readonly #dir: string;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(disk: Disk, dir: string, fileBytes: number) {
    this.#disk = disk;
    this.#dir = dir;
    this.fileBytes = fileBytes;
  }

  /** Allocates the files that are missing. */
  refill(): Promise<void> {
    return this.#exclusively(async () => {
      const present = await this.#present();
      const draft = `${this.#dir}/reserve.draft`;
      for (const name of names.filter((one) => !present.includes(one))) {
        try {
          await (await this.#overwrite(draft, new Uint8Array())).close();
          await this.#disk.rename(draft, `${this.#dir}/${name}`);
        } catch (error) {
          await this.#disk.remove(draft);
          throw error;
        }
      }
      this.isComplete = true;
    });
  }

  /**
   * Turns a reserve file into a log that can hold a frame of `frameBytes`. Called when the disk is too full for that frame. Returns
   * undefined if the reserve is used up.
   */
  takeLog({ generation, isReserveLog, seal }: FullLog, frameBytes: number): Promise<ReserveLog | undefined> {
    return this.#exclusively(async () => {
      const [name, another] = await this.#present();
      this.isComplete = false;
      if (name === undefined) return undefined;
      const path = `${this.#dir}/${name}`;
      const rewritten = isReserveLog && another === undefined ? await this.#rewrite(path, generation, frameBytes) : undefined;
      if (rewritten) return rewritten;
      await seal();
      const file = await this.#install(path, new Uint8Array(), generation + 1);
      return { file, generation: generation + 1, logBytes: 0, nextSequence: undefined };
    });
  }

  /** Resolves when no operation is in progress. */
  async settled(): Promise<void> {
    await this.#queue;
  }

  /** Rewrites the log into a reserve file, as one frame with the last write of each key. The old log becomes a reserve file. */
  async #rewrite(path: string, generation: number, frameBytes: number): Promise<ReserveLog | undefined> {
    const logPath = `${this.#dir}/${logName(generation)}`;
    const net = await this.#netChanges(logPath, generation);
    if (!net || net.frame.length + frameBytes > (1 - minFreeShare) * this.fileBytes) return undefined;
    // Create a hard link to the old log, so that its disk blocks stay allocated when the new log replaces it. Do not open the
    // link: it refers to the current log until the replacement is durable.
    const recycled = `${this.#dir}/recycled.draft`;
    await this.#disk.remove(recycled);
    await this.#disk.link(logPath, recycled).catch(() => {});
    const file = await this.#install(path, net.frame, generation);
    try {
      await this.#disk.syncDir(this.#dir);
      await this.#disk.rename(recycled, path);
    } catch {
      // Ignore the error, because the new log is already in place. The reserve is one file short until it is refilled.
    }
    return { file, generation, logBytes: net.frame.length, nextSequence: net.sequence + 1 };
  }

  /** Builds one frame that holds the last write of each key in the log. A deletion is omitted if no older file has that key. */
  async #netChanges(logPath: string, generation: number): Promise<{ frame: Uint8Array; sequence: number } | undefined> {
    // Do not rewrite the log if its generation has a snapshot. Such a log is an ordinary log rather than a reserve file, and the
    // older files that are read below have already been removed.
    if ((await this.#disk.list(this.#dir)).includes(snapshotName(generation))) return undefined;
    const older = (await readGenerations(this.#disk, this.#dir, generation)).contents;
    const bytes = (await this.#disk.readFile(logPath)) ?? new Uint8Array();
    const first = decodeFrame(bytes, 0);
    if (!first || bytes.length > this.fileBytes) return undefined;
    const changes = new Map<string, Put>();
    const { endOffset } = await readFrames(bytes, undefined, (puts) => {
      for (const put of puts) {
        if (put.value || older.has(put.key)) changes.set(put.key, put);
        else changes.delete(put.key);
      }
    });
    // Nonzero bytes after the last frame mean that the log is damaged. Do not rewrite it, because that would hide the damage.
    if (bytes.subarray(endOffset).some((byte) => byte !== 0)) return undefined;
    return { frame: encodeFrame(first.sequence, [...changes.values()]), sequence: first.sequence };
  }

  async #install(path: string, content: Uint8Array, generation: number): Promise<DiskFile> {
    const file = await this.#overwrite(path, content);
    try {
      await this.#disk.rename(path, `${this.#dir}/${logName(generation)}`);
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /**
   * Writes `content` and pads it with zeros up to the fixed size. The zeros erase the old frames that a recycled file still
   * holds.
   */
  async #overwrite(path: string, content: Uint8Array): Promise<DiskFile> {
    const padded = new Uint8Array(this.fileBytes);
    padded.set(content);
    const file = await this.#disk.open(path);
    try {
      await file.write(padded, 0);
      await file.truncate(this.fileBytes);
      await file.sync();
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Lists the directory each time, because an operator may have deleted the files to free space. */
  async #present(): Promise<readonly string[]> {
    const found = await this.#disk.list(this.#dir);
    return names.filter((name) => found.includes(name));
  }

  /** Runs one operation at a time, so that a refill cannot replace a file that is about to become the log. */
  #exclusively<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(operation);
    this.#queue = result.catch(() => {});
    return result;
  }
}
