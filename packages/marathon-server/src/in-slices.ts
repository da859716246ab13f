import { setImmediate } from "node:timers/promises";
import { runSlice, type Sliced } from "@mesolite/marathon";

/** Runs work outside the core, and yields to the event loop between slices. */
export async function inSlices<T>(work: Sliced<T>): Promise<T> {
  for (let done = runSlice(work); ; done = runSlice(work)) {
    if (done) return done.value;
    await setImmediate();
  }
}
