import { createReadStream } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { errorMessage } from "@mesolite/base/error-message";
import type { Log } from "@mesolite/runtime";
import { replaceFile } from "@mesolite/runtime/replace-file";
import { readLines } from "@mesolite/runtime/read-lines";

const charsPerWrite = 256 * 1024;
const minWriteIntervalMs = 1_000;
/** The pause after a write, as a multiple of its duration. A large cluster thus spends at most 5 % of the time on a cache. */
const pausePerWriteTime = 19;

/** A file of lines that is replaced atomically, in the background. A failure to read or write it is only logged. */
export class CacheFile {
  readonly #path: string;
  readonly #subject: string;
  readonly #log: Log;
  readonly #lines: () => Iterable<string>;
  #isStale = false;
  #isClosed = false;
  #hasFailed = false;
  #writing: Promise<void> = Promise.resolve();
  /** Set from the start of a write until the end of the pause after it. */
  #isThrottled = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param subject what the file contains, for log messages */
  constructor(path: string, subject: string, log: Log, lines: () => Iterable<string>) {
    this.#path = path;
    this.#subject = subject;
    this.#log = log;
    this.#lines = lines;
  }

  /** Returns undefined if the file is missing, or if `parse` throws. */
  async read<Content>(parse: (lines: AsyncIterable<string>) => Promise<Content>): Promise<Content | undefined> {
    const input = createReadStream(this.#path);
    try {
      return await parse(readLines(input));
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT") this.#log.warn(`Ignoring the cached ${this.#subject} in ${this.#path}: ${message}`);
      return undefined;
    } finally {
      input.destroy();
    }
  }

  /** Schedules a write. */
  markStale(): void {
    this.#isStale = true;
    if (this.#isThrottled || this.#isClosed) return;
    this.#isThrottled = true;
    const startMs = performance.now();
    this.#writing = this.#write().then(() => {
      if (this.#isClosed) return;
      const resume = (): void => {
        this.#isThrottled = false;
        if (this.#isStale) this.markStale();
      };
      this.#timer = setTimeout(resume, Math.max(minWriteIntervalMs, pausePerWriteTime * (performance.now() - startMs)));
    });
  }

  /** Writes any unsaved changes. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#writing;
    if (this.#isStale) await this.#write();
  }

  async #write(): Promise<void> {
    this.#isStale = false;
    const draft = `${this.#path}.tmp`;
    try {
      await mkdir(dirname(this.#path), { recursive: true });
      await replaceFile(this.#path, chunksOf(this.#lines()), { durability: "content", mode: 0o600, draft });
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn(`Cannot write the cached ${this.#subject} to ${this.#path}: ${errorMessage(error)}; retrying`);
      this.#hasFailed = true;
      this.#isStale = true;
    }
  }
}

function* chunksOf(lines: Iterable<string>): Generator<string> {
  let text = "";
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length < charsPerWrite) continue;
    yield text;
    text = "";
  }
  yield text;
}
