import { setImmediate } from "node:timers/promises";
import { runSlice, type Sliced } from "@mesolite/marathon";

/** Work that the core does not wait for: everything else goes on between its slices. */
export async function inSlices<T>(work: Sliced<T>): Promise<T> {
  for (let done = runSlice(work); ; done = runSlice(work)) {
    if (done) return done.value;
    await setImmediate();
  }
}
