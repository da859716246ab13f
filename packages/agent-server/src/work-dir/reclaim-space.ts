import { type Put, type Store, StoreError } from "@mesolite/coordination";
import type { Logger } from "@mesolite/runtime";

/** The maximum number of removals between two commit attempts, which are one second apart. */
const removalsPerAttempt = 16;

export interface ReclaimableSandboxes {
  /** Returns the paths that GC would remove at the current disk usage, oldest first. */
  find(): Promise<readonly string[]>;
  /** @returns an error message, or undefined on success */
  remove(path: string): Promise<string | undefined>;
}

/**
 * Wraps the agent's store, which shares its disk with the sandboxes. While commits fail, the core and its GC are blocked, so this
 * wrapper removes old sandboxes itself. The core later finds them already gone.
 */
export function withSpaceReclamation(store: Store, sandboxes: ReclaimableSandboxes, log: Logger): Store {
  /** The paths tried since the disk became full. The core's list does not change while the core is blocked. */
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
