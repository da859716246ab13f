import { statSync } from "node:fs";

/** Hears what a program that runs does about its files. */
export interface FileLog {
  info(line: string): void;
  warn(line: string): void;
}

export interface FromFilesOptions<T> {
  readonly files: readonly string[];
  /** @throws a sentence when the files are no good */
  readonly make: () => T;
  readonly log: FileLog;
  readonly nowMs?: () => number;
}

/** Files are looked at so often at most, and only while somebody uses what they make. */
const betweenLooksMs = 1_000;

/**
 * Something that is made of files, and made again when they change. While new files are no good the old one stays, and that is told once: not at
 * the first look, for somebody may be in the middle of copying them.
 */
export class FromFiles<T> {
  readonly #options: FromFilesOptions<T>;
  readonly #nowMs: () => number;
  #made: T;
  #seen: string;
  #lookedMs: number;
  /** Looks in a row at files that were no good. */
  #failures = 0;

  /** @throws what `make` throws */
  constructor(options: FromFilesOptions<T>) {
    this.#options = options;
    this.#nowMs = options.nowMs ?? (() => performance.now());
    this.#seen = signatureOf(options.files);
    this.#made = options.make();
    this.#lookedMs = this.#nowMs();
  }

  get current(): T {
    const nowMs = this.#nowMs();
    if (nowMs - this.#lookedMs >= betweenLooksMs) {
      this.#lookedMs = nowMs;
      this.#look();
    }
    return this.#made;
  }

  #look(): void {
    const { files, make, log } = this.#options;
    const seen = signatureOf(files);
    if (seen === this.#seen) return;
    try {
      this.#made = make();
      this.#seen = seen;
      this.#failures = 0;
      log.info(`${files.join(", ")}: reloaded after a change`);
    } catch (error) {
      if (++this.#failures === 2) log.warn(`${(error as Error).message}. The previously loaded files remain in use`);
    }
  }
}

/** Differs when one of the files does: also when a link leads elsewhere, as secrets that are mounted into containers change. */
function signatureOf(files: readonly string[]): string {
  return files.map(signature).join();
}

function signature(file: string): string {
  try {
    const { ino, size, mtimeMs } = statSync(file);
    return `${ino} ${size} ${mtimeMs}`;
  } catch {
    return "none";
  }
}
