import { createReadStream } from "node:fs";
import { mkdir, open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import type { Log } from "@mesolite/runtime";
import { type FollowedService, isServiceChange, Snapshot } from "./followed-service.ts";

export interface CachedServices {
  readonly frameworkId: string | undefined;
  readonly services: ReadonlyMap<string, FollowedService>;
}

const format = 1;
const endpointsPerLine = 200;
const charsPerWrite = 256 * 1024;
const minWriteIntervalMs = 1_000;
/** The pause after a write, as a multiple of its duration. A large cluster thus spends at most 5 % of the time on its cache. */
const pausePerWriteTime = 19;

/** Keeps the last services in a file of JSON lines: a header, and then changes in the format of the watch stream. */
export class ServiceCache {
  readonly #path: string;
  readonly #log: Log;
  readonly #current: () => CachedServices;
  #isStale = false;
  #isClosed = false;
  #hasFailed = false;
  #writing: Promise<void> = Promise.resolve();
  /** Set from the start of a write until the end of the pause after it. */
  #isThrottled = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(path: string, log: Log, current: () => CachedServices) {
    this.#path = path;
    this.#log = log;
    this.#current = current;
  }

  /** Returns undefined if the file is missing or invalid. */
  async read(): Promise<CachedServices | undefined> {
    const input = createReadStream(this.#path);
    const snapshot = new Snapshot();
    let header: { readonly format?: unknown; readonly frameworkId?: string } | undefined;
    try {
      for await (const line of createInterface({ input })) {
        const value: unknown = JSON.parse(line);
        if (header === undefined) header = value ?? {};
        else if (isServiceChange(value)) snapshot.add(value);
        else throw new Error("a line is not a valid service");
        if (header.format !== format) throw new Error("the format is unknown");
      }
      return { frameworkId: header?.frameworkId, services: snapshot.services };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT") this.#log.warn(`Ignoring the cached services in ${this.#path}: ${message}`);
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
      const file = await open(draft, "w", 0o600);
      try {
        await writeFile(file, chunksOf(this.#current()));
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(draft, this.#path);
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn(`Cannot write the cached services to ${this.#path}: ${(error as Error).message}; retrying`);
      this.#hasFailed = true;
      this.#isStale = true;
    }
  }
}

function* chunksOf({ frameworkId, services }: CachedServices): Generator<string> {
  let text = `${JSON.stringify({ format, frameworkId })}\n`;
  for (const { endpoints: byId, ...definition } of [...services.values()]) {
    const all = [...byId.values()];
    for (let start = 0; start === 0 || start < all.length; start += endpointsPerLine) {
      const endpoints = all.slice(start, start + endpointsPerLine);
      text += `${JSON.stringify({ id: definition.id, ...(start === 0 && { definition }), endpoints, removedEndpoints: [] })}\n`;
      if (text.length < charsPerWrite) continue;
      yield text;
      text = "";
    }
  }
  yield text;
}
