import { setImmediate } from "node:timers/promises";

const sliceMs = 5;

/** Visits every item, and lets the event loop run in between, so that a long list does not delay DNS responses. */
export async function forEachInSlices<Item>(items: Iterable<Item>, visit: (item: Item) => void): Promise<void> {
  let endMs = performance.now() + sliceMs;
  for (const item of items) {
    visit(item);
    if (performance.now() < endMs) continue;
    await setImmediate();
    endMs = performance.now() + sliceMs;
  }
}
