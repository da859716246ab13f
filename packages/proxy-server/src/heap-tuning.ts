/**
 * V8's defaults suit a process that may use a large part of the machine: the young generation grows to 32 MB, and the old one
 * to four times its live data. The proxy's objects are small and short-lived, so a much smaller heap is almost as fast.
 */
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics } from "node:v8";
import { isMainThread } from "node:worker_threads";
import { tuneV8 } from "@mesolite/net/node-internals";

const maxYoungBytes = 8 * 2 ** 20;

/** The flags apply to the whole process, so this does nothing in a thread of `mesolite up`. */
export function tuneHeap(): void {
  if (!isMainThread) return;
  tuneV8("--heap-growing-percent=30");
  tuneV8("--no-parallel-scavenge"); // So little survives that waking other threads costs more than it saves.
  // V8 reads `--max-semi-space-size` only at startup, but it reads the growth factor each time the young generation grows.
  let mayGrow = true;
  new PerformanceObserver(() => {
    const youngBytes = getHeapSpaceStatistics().find((space) => space.space_name === "new_space")?.space_size ?? 0;
    const isSmall = youngBytes < 0.75 * maxYoungBytes; // The size doubles, and V8 may report slightly less than a power of two.
    // The end of an idle period also resets the factor.
    if (!isSmall || !mayGrow) tuneV8(`--semi-space-growth-factor=${isSmall ? 2 : 1}`);
    mayGrow = isSmall;
  }).observe({ entryTypes: ["gc"] });
}
