// Preloaded into each daemon. Writes the longest pause of its event loop, in milliseconds, to the file in BENCH_PAUSE_FILE.
import { renameSync, writeFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const intervalMs = 10;
const file = process.env["BENCH_PAUSE_FILE"];
let [lastMs, longestMs] = [undefined, 0];

function sample() {
  const nowMs = performance.now();
  const pauseMs = nowMs - (lastMs ?? nowMs) - intervalMs;
  lastMs = nowMs;
  if (pauseMs <= longestMs) return;
  longestMs = pauseMs;
  writeFileSync(`${file}.new`, String(longestMs));
  renameSync(`${file}.new`, file);
}

if (isMainThread) setInterval(sample, intervalMs).unref();
