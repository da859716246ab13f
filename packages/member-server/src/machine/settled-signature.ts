import { stat } from "node:fs/promises";

/** Timestamps can be as coarse as this, so a younger file could change again without getting a new one. */
export const minAgeMs = 2_000;

/** Returns a value that changes with any of the files, or undefined if one of them is missing or has just changed. */
export async function settledSignature(paths: readonly string[]): Promise<string | undefined> {
  const settledMs = Date.now() - minAgeMs;
  const all = await Promise.all(paths.map((path) => stat(path))).catch(() => undefined);
  if (!all || all.some(({ ctimeMs }) => ctimeMs > settledMs)) return undefined;
  return all.map(({ dev, ino, size, ctimeMs }) => `${dev} ${ino} ${size} ${ctimeMs}`).join();
}
