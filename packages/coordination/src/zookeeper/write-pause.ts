import type { ZooKeeper } from "@mesolite/zookeeper";
import { pausePath } from "./store-layout.ts";

/** Enough to read the child lists of the largest store again. A reader that hangs delays the writer only by this time. */
export const maxPauseMs = 2_000;

/** Follows the requests of readers that cannot copy a store because it changes all the time. */
export class WritePause {
  readonly #client: ZooKeeper;
  readonly #path: string;
  #isWatching = false;
  #pause: Promise<void> | undefined;

  constructor(client: ZooKeeper, root: string) {
    this.#client = client;
    this.#path = pausePath(root);
  }

  /** Call it before each write. It costs a request only after a change. @returns the end of the current pause, if there is one */
  current(): Promise<void> | undefined {
    if (!this.#isWatching) void this.#watch();
    return this.#pause;
  }

  async #watch(): Promise<void> {
    let [hasChanged, resume] = [false, (): void => {}];
    const watch = (): void => {
      [hasChanged, this.#isWatching] = [true, false];
      resume();
    };
    this.#isWatching = true;
    const request = await this.#client.exists(this.#path, { watch }).catch(watch);
    if (!request || hasChanged) return;
    this.#pause = new Promise((resolve) => (resume = resolve));
    const timer = setTimeout(resume, maxPauseMs);
    await this.#pause;
    clearTimeout(timer);
    this.#pause = undefined;
  }
}
