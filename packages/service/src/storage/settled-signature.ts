import { statSync } from "node:fs";

/** Timestamps can be as coarse as this, so a younger file could change again without getting a new one. */
export const minAgeMs = 2_000;

/**
 * Returns a value that changes with any of the files, or undefined if one of them has just changed. The kernel has the attributes of polled
 * files in memory, so handing the calls to a thread would cost ten times as much as the calls.
 */
export function settledSignature(paths: readonly string[]): string | undefined {
  const settledMs = Date.now() - minAgeMs;
  try {
    const all = paths.map((path) => statSync(path, { throwIfNoEntry: false }));
    if (all.some((one) => one && one.ctimeMs > settledMs)) return undefined;
    return all.map((one) => one && `${one.dev} ${one.ino} ${one.size} ${one.ctimeMs}`).join();
  } catch {
    return undefined;
  }
}
