import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const maxGarbageBytes = 4 * 2 ** 20;
let garbageBytes = 0;
let collect: ((options: { readonly type: "minor" }) => void) | undefined;

/**
 * Call this for each chunk of a large stream. Node.js allocates a buffer for every read, and V8 lets tens of megabytes of them pile
 * up before it collects any. Collecting the young generation takes about a millisecond.
 */
export function releaseBuffers(chunk: Uint8Array): void {
  garbageBytes += chunk.length;
  if (garbageBytes < maxGarbageBytes) return;
  garbageBytes = 0;
  if (!collect) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as NonNullable<typeof collect>;
  }
  collect({ type: "minor" });
}
