import type { BackupRepository } from "@mesolite/base";
import { runRestic } from "@mesolite/service";

/** A running restic replaces its lock every five minutes. */
const unchangedMs = 360_000;

/**
 * The exclusive lock of a leader whose term ended while it deleted backups. restic itself would respect it for 30 minutes, unless it
 * runs on the same machine.
 */
export class AbandonedLock {
  readonly hostname: string;
  #seen: { readonly id: string; readonly atMs: number } | undefined;

  constructor(hostname: string) {
    this.hostname = hostname;
  }

  /** @returns whether the lock is gone @throws ResticError */
  async tryRemove(repository: BackupRepository, options: Parameters<typeof runRestic>[2]): Promise<boolean> {
    const run = async (...args: readonly string[]): Promise<string> => String(await runRestic(repository, args, options));
    await run("unlock");
    const [id, another] = (await run("list", "locks", "--no-lock")).match(/^[\da-f]{64}$/gm) ?? [];
    if (id === undefined) return true;
    if (another !== undefined) return false; // restic can only remove all locks together.
    if (this.#seen?.id !== id) {
      const lock = JSON.parse(await run("cat", "lock", id, "--no-lock")) as { exclusive: boolean; hostname: string };
      if (!lock.exclusive || lock.hostname !== this.hostname) return true;
      this.#seen = { id, atMs: performance.now() };
    }
    if (performance.now() - this.#seen.atMs < unchangedMs) return false;
    await run("unlock", "--remove-all");
    return true;
  }
}
