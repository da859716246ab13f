/** Keeps the usage history on disk, in one small file for each step. A damaged or unwritten file loses only its own step. */
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { isStoredStep, type UsageStore } from "@mesolite/agent";
import { errorMessage } from "@mesolite/base/error-message";
import { replaceFile } from "@mesolite/runtime/replace-file";

const maxStepBytes = 4 * 2 ** 20;

export class UsageFiles {
  readonly #dir: string;
  readonly #store: UsageStore;
  readonly #warn: (message: string) => void;
  /** The steps that are newer in memory than on disk. */
  readonly #unsaved = new Set<number>();
  #isFailing = false;

  constructor(dir: string, store: UsageStore, warn: (message: string) => void) {
    this.#dir = dir;
    this.#store = store;
    this.#warn = warn;
  }

  /** Restores the stored steps. Never rejects. */
  async load(nowMs: number): Promise<void> {
    let skipped = 0;
    for (const atMs of await this.#storedSteps()) {
      if (!this.#isRetained(atMs, nowMs)) continue;
      try {
        const bytes = await promisify(gunzip)(await readFile(this.#fileOf(atMs)), { maxOutputLength: maxStepBytes });
        const step: unknown = JSON.parse(bytes.toString());
        if (isStoredStep(step) && step.atMs === atMs) this.#store.restore(step);
        else skipped++;
      } catch {
        skipped++;
      }
    }
    if (skipped > 0) this.#warn(`Skipped ${skipped} unreadable files in ${this.#dir}; the usage history has gaps`);
  }

  markChanged(atMs: number): void {
    this.#unsaved.add(atMs);
    for (const unsaved of this.#unsaved) if (!this.#isRetained(unsaved, atMs)) this.#unsaved.delete(unsaved);
  }

  /**
   * Removes the expired files and writes the changed steps. A step that cannot be written is retried by the next call. Never
   * rejects. Calls must not overlap.
   */
  async save(nowMs: number): Promise<void> {
    if (this.#unsaved.size === 0) return;
    try {
      for (const atMs of await this.#storedSteps())
        if (!this.#isRetained(atMs, nowMs)) await rm(this.#fileOf(atMs), { force: true });
      await mkdir(this.#dir, { mode: 0o700 }).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "EEXIST") throw error;
      });
      for (const atMs of Array.from(this.#unsaved)) await this.#write(atMs);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing)
        this.#warn(`Failed to save the usage history in ${this.#dir}; it is kept in memory: ${errorMessage(error)}`);
      this.#isFailing = true;
    }
  }

  async #write(atMs: number): Promise<void> {
    const step = this.#store.stored(atMs);
    // A sample that arrives during the write marks the step again.
    this.#unsaved.delete(atMs);
    if (!step) return;
    try {
      const content = await promisify(gzip)(JSON.stringify(step));
      await replaceFile(this.#fileOf(atMs), content, { durability: "none", draft: join(this.#dir, "step.tmp") });
    } catch (error) {
      this.#unsaved.add(atMs);
      throw error;
    }
  }

  /** Oldest first. */
  async #storedSteps(): Promise<readonly number[]> {
    const names = await readdir(this.#dir).catch(() => []);
    return names.flatMap((name) => (/^\d+\.json\.gz$/.test(name) ? Number.parseInt(name, 10) : [])).sort((a, b) => a - b);
  }

  #fileOf(atMs: number): string {
    return join(this.#dir, `${atMs}.json.gz`);
  }

  /** Steps in the future exist after the clock was set back. They expire too, so that the number of files stays limited. */
  #isRetained(stepMs: number, nowMs: number): boolean {
    return Math.abs(nowMs - stepMs) <= this.#store.lengthMs;
  }
}
