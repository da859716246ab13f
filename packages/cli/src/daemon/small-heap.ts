/**
 * Most objects of a start survive, so V8 would grow the young generation to 32 MB and keep that size for minutes. Call this
 * function before importing a daemon's code.
 */
import { tuneV8 } from "@mesolite/net/node-internals";

/** Enough CPU time to load the code. A daemon that needs more has real work, such as loading a large state. */
const startCpuUs = 1_000_000;
const pollIntervalMs = 250;
const maxPolls = 40;

export function keepHeapSmallDuringStart(): void {
  tuneV8("--semi-space-growth-factor=1");
  // The HTTP client's parser is optimized only under load, because the allocator may keep 10 MB of the compiler's memory.
  tuneV8("--wasm-tiering-budget=2000000000");
  let polls = 0;
  const timer = setInterval(() => {
    if (++polls < maxPolls && process.cpuUsage().user < startCpuUs) return;
    clearInterval(timer);
    tuneV8("--semi-space-growth-factor=2");
  }, pollIntervalMs).unref();
}
