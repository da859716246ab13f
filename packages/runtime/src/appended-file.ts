import { closeSync, fstatSync, openSync, renameSync, statSync, writeSync } from "node:fs";
import { isOutOfSpace } from "@mesolite/base";

interface Options {
  readonly mode: number;
  readonly maxBytes?: number;
  readonly nowMs?: () => number;
  /** Called before the file is first opened, and before each retry until that succeeds. */
  readonly prepare?: () => void;
}

/** The default size limit per file, and the number of rotated files to keep. Together, the files take up to 300 MB. */
const defaultMaxBytes = 50 * 2 ** 20;
const maxRotatedFiles = 5;

/** The minimum interval between checks for whether the file was moved or needs rotation. It keeps frequent writes cheap. */
const checkIntervalMs = 1_000;

/**
 * An append-only file with size-based rotation: at the limit, `x.log` becomes `x.log.1`, which becomes `x.log.2`, and the oldest
 * is deleted. If the file is moved or removed externally, as by logrotate, a new one is opened within a second.
 * @throws if the file cannot be opened, unless the disk is full, in which case each write retries
 */
export class AppendedFile {
  readonly #path: string;
  readonly #mode: number;
  readonly #maxBytes: number;
  readonly #nowMs: () => number;
  readonly #prepare: () => void;
  #file: number | undefined;
  #inode = 0;
  #bytes = 0;
  #checkedAtMs: number;

  constructor(path: string, { mode, maxBytes = defaultMaxBytes, nowMs = Date.now, prepare = () => {} }: Options) {
    this.#path = path;
    this.#mode = mode;
    this.#maxBytes = maxBytes;
    this.#nowMs = nowMs;
    this.#prepare = prepare;
    this.#checkedAtMs = this.#nowMs();
    try {
      this.#opened();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
  }

  /**
   * @returns false if only a part of the text was written
   * @throws if nothing could be written
   */
  write(text: string): boolean {
    const file = this.#opened();
    try {
      this.#rotateIfNeeded(file);
    } catch {
      // Rotation failed because the directory is read-only or gone. Keep writing to the open file, so that nothing is lost, and
      // retry in a second.
      this.#bytes = 0;
    }
    const bytes = Buffer.from(text);
    const written = writeSync(this.#opened(), bytes);
    this.#bytes += written;
    return written === bytes.length;
  }

  /** A later write opens the file again. */
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #opened(): number {
    if (this.#file !== undefined) return this.#file;
    this.#prepare();
    return this.#reopen();
  }

  #rotateIfNeeded(file: number): void {
    const isFull = this.#bytes >= this.#maxBytes;
    const nowMs = this.#nowMs();
    if (!isFull && Math.abs(nowMs - this.#checkedAtMs) < checkIntervalMs) return;
    this.#checkedAtMs = nowMs;
    this.#bytes = fstatSync(file).size; // Other processes may have appended to the file or truncated it.
    const isNamed = statSync(this.#path, { throwIfNoEntry: false })?.ino === this.#inode;
    if (isNamed && this.#bytes < this.#maxBytes) return;
    if (isNamed) this.#shift();
    this.#reopen();
  }

  #shift(): void {
    for (let i = maxRotatedFiles; i > 0; i--) {
      const older = i === 1 ? this.#path : `${this.#path}.${i - 1}`;
      try {
        renameSync(older, `${this.#path}.${i}`);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      }
    }
  }

  #reopen(): number {
    const next = openSync(this.#path, "a", this.#mode);
    this.close();
    this.#file = next;
    const { size, ino } = fstatSync(next);
    this.#bytes = size;
    this.#inode = ino;
    return next;
  }
}
