/**
 * With V8's defaults, garbage piles up in an idle daemon for hours. A forced collection would stop the process for 100 ms, so V8 is
 * told to collect early instead, and gets its defaults back as soon as there is work.
 */
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { tuneV8 } from "@mesolite/net/node-internals";

const maxUtilization = 0.1;
/** Each collection of a larger heap costs too much. */
const maxUsedBytes = 96 * 2 ** 20;
const [minPeriodMs, calmAfterMs] = [500, 5_000];

export function shrinkWhenIdle(): void {
  // Optimizing the HTTP parser of undici takes megabytes that are never returned. This budget leaves that to busy daemons.
  tuneV8("--wasm-tiering-budget=2000000000");
  let since = performance.eventLoopUtilization();
  const observer = new PerformanceObserver(() => {
    const { idle, active } = performance.eventLoopUtilization(since);
    if (idle + active < minPeriodMs || isIdle()) return;
    observer.disconnect();
    favourSize(false);
    timer.refresh();
  });
  const timer = setTimeout(() => {
    if (!isIdle()) return void timer.refresh();
    favourSize(true);
    observer.observe({ entryTypes: ["gc"] });
  }, calmAfterMs).unref();

  function isIdle(): boolean {
    const { utilization } = performance.eventLoopUtilization(since);
    since = performance.eventLoopUtilization();
    return utilization < maxUtilization && getHeapStatistics().used_heap_size < maxUsedBytes;
  }
}

function favourSize(isOn: boolean): void {
  tuneV8(isOn ? "--optimize-for-size" : "--no-optimize-for-size");
  tuneV8(`--incremental-marking-soft-trigger=${isOn ? 30 : 0}`);
  tuneV8(`--semi-space-growth-factor=${isOn ? 1 : 2}`);
}
