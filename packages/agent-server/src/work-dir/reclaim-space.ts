import { type Put, type Store, StoreError } from "@mesolite/coordination";
import type { Logger } from "@mesolite/runtime";

/**
 * The maximum number of sandboxes to remove after each commit that fails on a full disk. The commit is retried once per second.
 */
const removalsPerAttempt = 16;

export interface ReclaimableSandboxes {
  /** Returns the paths that GC would remove at the current disk usage, oldest first. */
  find(): Promise<readonly string[]>;
  /** @returns an error message, or undefined on success */
  remove(path: string): Promise<string | undefined>;
}

/**
 * Wraps the agent's store, which shares its disk with the sandboxes. While commits fail on a full disk, the core is blocked and
 * cannot run its garbage collection, so this wrapper removes old sandboxes itself. The core later finds that they are already
 * gone.
 */
export function withSpaceReclamation(store: Store, sandboxes: ReclaimableSandboxes, log: Logger): Store {
  /**
   * The paths whose removal has been tried since the disk became full. They are tracked here because a blocked core does not
   * update its list of sandboxes.
   */
  const tried = new Set<string>();

  async function reclaimSpace(): Promise<void> {
    const paths = (await sandboxes.find()).filter((path) => !tried.has(path)).slice(0, removalsPerAttempt);
    for (const path of paths) {
      tried.add(path);
      const error = await sandboxes.remove(path);
      if (error === undefined)
        log.warn(`Removed the sandbox ${path} to free disk space, because the agent could not save its state`);
    }
  }

  return {
    load: () => store.load(),
    close: () => store.close(),
    commit: async (puts: readonly Put[]) => {
      try {
        await store.commit(puts);
        tried.clear();
      } catch (error) {
        if (error instanceof StoreError && error.fault === "full") await reclaimSpace();
        throw error;
      }
    },
  };
}
