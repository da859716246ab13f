/**
 * How the leading Marathon asks the member daemon on its machine to save the cluster in the repository. A request is an empty file,
 * which is removed after the upload. The directory exists only while uploads are enabled.
 */
import { randomUUID } from "node:crypto";
import { mkdir, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const timeoutMs = 60_000;

export class ClusterBackupRequests {
  readonly #directory: string;

  constructor(marathonDataDir: string) {
    this.#directory = join(marathonDataDir, "cluster-backup-requests");
  }

  /** Resolves to false if uploads are enabled, and none has succeeded in time. */
  async request(signal: AbortSignal): Promise<boolean> {
    const [path, deadlineMs] = [join(this.#directory, randomUUID()), performance.now() + timeoutMs];
    try {
      await writeFile(path, "");
      while (performance.now() < deadlineMs && !signal.aborted) await sleep(100).then(() => stat(path));
      return false;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "ENOENT";
    }
  }

  /** Enables requests, and returns the open ones. */
  async accept(): Promise<readonly string[]> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    return readdir(this.#directory);
  }

  async complete(requests: readonly string[]): Promise<void> {
    for (const name of requests) await rm(join(this.#directory, name), { force: true });
  }

  disable(): Promise<void> {
    return rm(this.#directory, { recursive: true, force: true });
  }
}
