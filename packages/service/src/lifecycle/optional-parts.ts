/**
 * Lets a daemon start without a part that a reboot or an upgrade of the system has broken.
 *
 * A failure is tolerated only if the part has worked with the same setting before. A wrong flag therefore still fails the start,
 * which is how the operator and a rollout of settings notice it. Each part has a file, which the member daemon also reads.
 */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import type { Log } from "@mesolite/runtime";
import { makeDirectory } from "@mesolite/runtime/make-directory";
import { replaceFileSync } from "@mesolite/runtime/replace-file";

export interface PartRecord {
  /** The setting with which the part last worked. */
  readonly workedWith?: string | undefined;
  /** Why the daemon runs without the part. */
  readonly failure?: string | undefined;
}

const retryIntervalMs = 2_000;

export function optionalPartsDir(workDir: string): string {
  return join(workDir, "optional-parts");
}

export class OptionalParts {
  readonly #dir: string | undefined;
  readonly #log: Pick<Log, "info" | "error">;
  readonly #stopping = new AbortController();
  readonly #failures = new Map<string, string>();

  /** @param workDir without it, every failure is fatal */
  constructor(workDir: string | undefined, log: Pick<Log, "info" | "error">) {
    this.#dir = workDir ? optionalPartsDir(workDir) : undefined;
    this.#log = log;
  }

  /**
   * Opens a part that stays away until the next start if it fails.
   * @param setting undefined if the part is not configured
   * @returns undefined after a tolerated failure
   */
  open<T>(name: string, setting: string | undefined, open: () => T): T | undefined {
    try {
      const part = open();
      this.worked(name, setting);
      return part;
    } catch (error) {
      if (!this.hasWorked(name, setting)) throw error;
      this.failed(name, `${errorMessage(error)}. Then restart the daemon`);
      return undefined;
    }
  }

  /** Like `open`, but a tolerated failure is retried in the background. */
  async openOrRetry(name: string, setting: string | undefined, open: () => Promise<unknown>): Promise<void> {
    try {
      await open();
      this.worked(name, setting);
    } catch (error) {
      if (!this.hasWorked(name, setting)) throw error;
      this.failed(name, errorMessage(error));
      void this.retry(name, setting, open);
    }
  }

  /** @returns true when the part works, or false after `stop` */
  async retry(name: string, setting: string | undefined, open: () => Promise<unknown>): Promise<boolean> {
    const { signal } = this.#stopping;
    while (await sleep(retryIntervalMs, true, { signal, ref: false }).catch(() => false)) {
      const failure = await open().then(() => undefined, errorMessage);
      if (signal.aborted) break;
      if (failure === undefined) {
        this.worked(name, setting);
        return true;
      }
      this.failed(name, failure);
    }
    return false;
  }

  hasWorked(name: string, setting: string | undefined): boolean {
    return setting !== undefined && this.#read(name).workedWith === setting;
  }

  worked(name: string, setting: string | undefined): void {
    if (this.#failures.delete(name)) this.#log.info(`The failure of ${name} has ended`);
    this.#write(name, { workedWith: setting });
  }

  failed(name: string, failure: string): void {
    if (this.#failures.get(name) !== failure) this.#log.error(`Running without ${name}: ${failure}`);
    this.#failures.set(name, failure);
    this.#write(name, { ...this.#read(name), failure });
  }

  /** Ends the retries. */
  stop(): void {
    this.#stopping.abort();
  }

  #read(name: string): PartRecord {
    try {
      return this.#dir === undefined ? {} : { ...(JSON.parse(readFileSync(join(this.#dir, name), "utf8")) as PartRecord) };
    } catch {
      return {};
    }
  }

  #write(name: string, record: PartRecord): void {
    const text = JSON.stringify(record);
    if (this.#dir === undefined || text === JSON.stringify(this.#read(name))) return;
    try {
      if (text === "{}") return rmSync(join(this.#dir, name));
      makeDirectory(this.#dir);
      replaceFileSync(join(this.#dir, name), text, { durability: "content", mode: 0o644 });
    } catch {
      // A daemon must also start on a full disk, which has its own warning.
    }
  }
}
