import { Violation } from "../violation.ts";

/** The expected contents of a store, as comparable strings by key. */
export type Contents = ReadonlyMap<string, string>;

/**
 * Checks that acknowledged writes survive any crash of a daemon. This class records the contents of the daemon's store each time
 * the daemon responds to a request. It also tracks the keys that pending requests may have changed since then.
 */
export class AcknowledgedWrites {
  readonly #who: string;
  #known: Contents = new Map();
  readonly #unanswered = new Map<string, number>();

  /** @param who the daemon's name, for violation messages */
  constructor(who: string) {
    this.#who = who;
  }

  /**
   * Records that a request was sent.
   * @param key the key that it affects, or "*" for any key
   */
  asked(key: string): void {
    this.#unanswered.set(key, (this.#unanswered.get(key) ?? 0) + 1);
  }

  /** Records the daemon's response, and its contents at that time. */
  answered(key: string, contents: Contents): void {
    this.rejected(key);
    this.#known = contents;
  }

  /** Records that the daemon did not accept the request. */
  rejected(key: string): void {
    const left = (this.#unanswered.get(key) ?? 1) - 1;
    if (left > 0) this.#unanswered.set(key, left);
    else this.#unanswered.delete(key);
  }

  /** Marks keys as uncertain after their objects were removed, because the deletion may not have been persisted. */
  markUncertain(isGone: (key: string) => boolean): void {
    const gone = [...this.#known.keys()].filter(isGone);
    if (gone.length === 0) return;
    for (const key of gone) this.asked(key);
    this.#known = new Map([...this.#known].filter(([key]) => !isGone(key)));
  }

  /** Checks the contents after the daemon has recovered from its store. */
  checkRecovered(contents: Contents): void {
    const isUncertain = (key: string): boolean => this.#unanswered.has("*") || this.#unanswered.has(key);
    for (const key of new Set([...this.#known.keys(), ...contents.keys()])) {
      const [before, after] = [this.#known.get(key), contents.get(key)];
      if (before === after || isUncertain(key)) continue;
      throw new Violation("durability", `${this.#who} acknowledged ${key} = ${before}, but has ${after} after a crash`);
    }
    this.#known = contents;
    this.#unanswered.clear();
  }
}

/**
 * Tracks the terminal status updates that a framework has acknowledged. An acknowledged update is never resent, so the framework
 * must already have stored the task as terminal.
 */
export class AcknowledgedTerminalUpdates {
  readonly #ended = new Map<string, string>();

  acknowledged(taskId: string, state: string): void {
    this.#ended.set(taskId, state);
  }

  /** @param live the IDs of the tasks that the framework considers alive after recovering from its store */
  checkRecovered(live: Iterable<string>): void {
    for (const taskId of live) {
      const state = this.#ended.get(taskId);
      if (state !== undefined)
        throw new Violation("durability", `${state} of task ${taskId} was acknowledged, but was lost in a crash`);
    }
  }
}
