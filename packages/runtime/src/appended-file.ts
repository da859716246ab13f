import { closeSync, fstatSync, openSync, renameSync, statSync, writeSync } from "node:fs";
import { isOutOfSpace } from "@mesolite/base";

interface Options {
  readonly mode: number;
  readonly maxBytes?: number;
  readonly nowMs?: () => number;
  /** Called before each attempt to open the file for the first time. */
  readonly prepare?: () => void;
}

/** How large a file gets, and how many older ones are kept: 300 MB in all. */
const usualBytes = 50 * 2 ** 20;
const olderFiles = 5;

/** How often a look at the name is worth its time, for whoever writes much. */
const lookEveryMs = 1_000;

/**
 * A file that only grows at its end, up to a limit: then `x.log` becomes `x.log.1`, that one `x.log.2`, and the oldest goes. One that somebody else
 * has moved away or removed, as logrotate does, is followed by a new one within a second.
 * @throws when it can't be opened. If the reason is a full disk, each write tries again instead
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
  #lookedAtMs: number;

  constructor(path: string, { mode, maxBytes = usualBytes, nowMs = Date.now, prepare = () => {} }: Options) {
    this.#path = path;
    this.#mode = mode;
    this.#maxBytes = maxBytes;
    this.#nowMs = nowMs;
    this.#prepare = prepare;
    this.#lookedAtMs = this.#nowMs();
    try {
      this.#opened();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
  }

  /** @returns false when only a part of it could be written. @throws when nothing could */
  write(text: string): boolean {
    const file = this.#opened();
    try {
      this.#lookAround(file);
    } catch {
      // Its folder can't be changed, or is gone. What is open is written on: nothing is lost, and in a second it is tried again.
      this.#bytes = 0;
    }
    const bytes = Buffer.from(text);
    const written = writeSync(this.#opened(), bytes);
    this.#bytes += written;
    return written === bytes.length;
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #opened(): number {
    if (this.#file !== undefined) return this.#file;
    this.#prepare();
    return this.#reopen();
  }

  #lookAround(file: number): void {
    const isFull = this.#bytes >= this.#maxBytes;
    const nowMs = this.#nowMs();
    if (!isFull && Math.abs(nowMs - this.#lookedAtMs) < lookEveryMs) return;
    this.#lookedAtMs = nowMs;
    this.#bytes = fstatSync(file).size; // Others may have written to it, or emptied it.
    const isNamed = statSync(this.#path, { throwIfNoEntry: false })?.ino === this.#inode;
    if (isNamed && this.#bytes < this.#maxBytes) return;
    if (isNamed) this.#shift();
    this.#reopen();
  }

  #shift(): void {
    for (let i = olderFiles; i > 0; i--) {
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
