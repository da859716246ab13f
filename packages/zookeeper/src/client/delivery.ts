/**
 * Delivers responses and watch events to the caller in the order in which they arrived. A response settles a promise, whose
 * continuation runs a few microtasks later, while a watch event calls a function directly. Without this queue, one could overtake
 * the other. The caller could then see new data before the watch event for that change, which would violate ZooKeeper's ordering
 * guarantee.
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
