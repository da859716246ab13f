import { setImmediate as nextTurn } from "node:timers/promises";

const sliceMs = 5;

/** The turn of the slice that is last in the queue. Concurrent jobs take turns, so that their slices do not add up to a long pause. */
let lastTurn: Promise<void> = Promise.resolve();

/** Divides long work into slices, between which the daemon serves its clients. */
export class TimeSlices {
  #endMs = performance.now() + sliceMs;

  get isOver(): boolean {
    return performance.now() >= this.#endMs;
  }

  async next(): Promise<void> {
    await (lastTurn = lastTurn.then(() => nextTurn()));
    this.#endMs = performance.now() + sliceMs;
  }
}

/** Visits every item, and lets the event loop run in between, so that a long list does not delay responses. */
export async function forEachInSlices<Item>(items: Iterable<Item>, visit: (item: Item) => void): Promise<void> {
  const slices = new TimeSlices();
  for (const item of items) {
    visit(item);
    if (slices.isOver) await slices.next();
  }
}
