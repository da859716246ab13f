import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import { type Candidate, rankCandidates } from "./rank-candidates.ts";
import { withRetry } from "./retry.ts";

/** Watches the candidates of a group for the duration of one session. */
export class GroupWatch {
  readonly #client: ZooKeeper;
  readonly #group: string;
  #stopped = false;
  #wake: () => void = () => {};

  constructor(client: ZooKeeper, group: string) {
    this.#client = client;
    this.#group = group;
  }

  /**
   * Calls `onCandidates` with all candidates, leader first, initially and after every change or `refresh`. Calls never overlap.
   * Resolves after `stop`. Rejects if the session ends, the group is not readable, or `onCandidates` throws.
   */
  async run(onCandidates: (candidates: readonly Candidate[]) => Promise<void>): Promise<void> {
    while (!this.#stopped) {
      const changed = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      const candidates = await this.#readCandidates();
      if (this.#stopped) return;
      await onCandidates(candidates);
      await changed;
    }
  }

  /** Reads the candidates again. */
  refresh(): void {
    this.#wake();
  }

  stop(): void {
    this.#stopped = true;
    this.#wake();
  }

  async #readCandidates(): Promise<readonly Candidate[]> {
    const watch = (): void => this.#wake();
    for (;;) {
      try {
        return rankCandidates(await withRetry(() => this.#client.getChildren(this.#group, { watch })));
      } catch (error) {
        if (!isZooKeeperError(error, "NoNode")) throw error;
      }
      // The group does not exist yet. Watch for its creation, and read it again if it was created between the two requests.
      if (!(await withRetry(() => this.#client.exists(this.#group, { watch })))) return [];
    }
  }
}
