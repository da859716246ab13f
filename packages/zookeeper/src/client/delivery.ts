/**
 * Delivers responses and watch events to the caller in wire order. A response settles a promise, whose continuation runs some
 * microtasks later, while a watch event calls a function directly. Without this queue they could overtake each other, and the
 * caller could see new data before the watch event for the change, which ZooKeeper guarantees never happens.
 */
export class Delivery {
  #queue: { readonly kind: "answer" | "event"; readonly run: () => void }[] = [];

  answer(run: () => void): void {
    if (this.#queue.length === 0) run();
    else this.#queue.push({ kind: "answer", run });
  }

  event(run: () => void): void {
    this.#queue.push({ kind: "event", run });
    if (this.#queue.length === 1) setImmediate(() => this.#drain());
  }

  #drain(): void {
    let answered = false;
    let done = 0;
    try {
      for (const item of this.#queue) {
        if (item.kind === "event" && answered) break;
        done += 1;
        item.run();
        answered = item.kind === "answer" || answered;
      }
    } finally {
      this.#queue = this.#queue.slice(done);
      if (this.#queue.length > 0) setImmediate(() => this.#drain());
    }
  }
}
