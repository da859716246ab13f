import { setTimeout as sleep } from "node:timers/promises";

const minIntervalMs = 50;
const maxIntervalMs = 500;

/**
 * Calls `poll` until it returns something other than undefined or false.
 * @param what describes the condition. Pass a function to compute the description at the time of failure.
 * @throws after `timeoutMs`, with `what` and the last error or value
 */
export async function eventually<T>(
  what: string | (() => string),
  poll: () => Promise<T | undefined | false> | T | undefined | false,
  timeoutMs = 30_000,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  for (;;) {
    const startedMs = performance.now();
    try {
      const found = await poll();
      if (found !== undefined && found !== false) return found;
      last = found;
    } catch (error) {
      last = error;
    }
    if (performance.now() > deadline)
      throw new Error(`${typeof what === "string" ? what : what()}: not within ${timeoutMs} ms`, { cause: last });
    // A poll that starts a process is slow. Repeating it without a pause would take a core from the servers under test.
    await sleep(Math.min(maxIntervalMs, Math.max(minIntervalMs, 2 * (performance.now() - startedMs))));
  }
}
