import { getHeapStatistics } from "node:v8";
import { compactHeap } from "@mesolite/net/node-internals";

const intervalMs = 120_000;
const maxUtilization = 0.05;
/** The collection stops the process, for a time that grows with the heap. */
const maxUsedBytes = 64 * 2 ** 20;
const minGrowthBytes = 4 * 2 ** 20;

/** V8 collects old garbage only after many allocations, so it would pile up in an idle daemon for hours. */
export function shrinkWhenIdle(): void {
  let [since, compactBytes] = [performance.eventLoopUtilization(), 0];
  setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(since);
    since = performance.eventLoopUtilization();
    const { used_heap_size: used, total_physical_size: held } = getHeapStatistics();
    if (utilization > maxUtilization || used > maxUsedBytes || held < compactBytes + minGrowthBytes) return;
    compactHeap();
    compactBytes = getHeapStatistics().total_physical_size;
  }, intervalMs).unref();
}
