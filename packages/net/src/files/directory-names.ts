import type { Dir, Dirent } from "node:fs";
import { opendir, readdir } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { logStreams, logTimesNames } from "@mesolite/base";
import { textOfBytes } from "./byte-names.ts";

/** The number of names to read or merge between two yields to the event loop. A batch of this size takes a few milliseconds. */
const namesPerRead = 4096;
/** The number of names in one sorted run. Sorting them takes about 5 ms. */
const namesPerRun = 8 * namesPerRead;
/** The files with the times of a task log are not listed, so that a sandbox has the same entries as in Mesos. */
const unlisted: ReadonlySet<string> = new Set(logStreams.flatMap((stream) => Object.values(logTimesNames(stream))));

/**
 * Returns the names in a directory, one character per byte, sorted bytewise.
 * @param maxNames reading stops after this many names, in the order that the file system returns them
 */
export async function directoryNames(path: string, maxNames: number, signal: AbortSignal): Promise<readonly string[]> {
  let runs: string[][];
  try {
    runs = await readRuns(path, maxNames, signal);
  } catch {
    signal.throwIfAborted();
    // Fall back to `readdir`, because `opendir` can fail on a file system that does not report entry types. There, Node calls
    // stat on each entry, and that call fails for names that are not valid UTF-8.
    runs = [
      (await readdir(path, "latin1"))
        .filter((name) => !unlisted.has(name))
        .slice(0, maxNames)
        .sort(),
    ];
  }
  return merged(runs, signal);
}

async function readRuns(path: string, maxNames: number, signal: AbortSignal): Promise<string[][]> {
  const directory = await opendir(path, { encoding: "latin1", bufferSize: namesPerRead });
  try {
    const runs: string[][] = [];
    for (let left = maxNames; left > 0;) {
      const run: string[] = [];
      const wanted = Math.min(left, namesPerRun);
      while (run.length < wanted && (await readSome(directory, run, Math.min(wanted, run.length + namesPerRead)))) {
        await nextTurn();
        signal.throwIfAborted();
      }
      if (run.length > 0) runs.push(run.sort());
      left = run.length < wanted ? 0 : left - wanted;
    }
    return runs;
  } finally {
    await directory.close();
  }
}

/**
 * Reads until `names` has `length` entries. Uses callbacks, which are twice as fast as one promise per entry.
 * @returns false at the end of the directory
 */
function readSome(directory: Dir, names: string[], length: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const next = (error: Error | null, entry: Dirent | null): void => {
      if (error) return reject(error);
      if (entry === null) return resolve(false);
      if (unlisted.has(entry.name) || names.push(entry.name) < length) directory.read(next);
      else resolve(true);
    };
    directory.read(next);
  });
}

/** Merges the runs pairwise, because sorting 100,000 names in one call would block the event loop for 40 ms. */
async function merged(runs: readonly string[][], signal: AbortSignal): Promise<readonly string[]> {
  let lists = runs;
  while (lists.length > 1) {
    const longer: string[][] = [];
    for (let i = 0; i < lists.length; i += 2) longer.push(await mergeTwo(lists[i] ?? [], lists[i + 1] ?? [], signal));
    lists = longer;
  }
  return lists[0] ?? [];
}

async function mergeTwo(left: string[], right: string[], signal: AbortSignal): Promise<string[]> {
  if (right.length === 0) return left;
  const all: string[] = [];
  for (let l = 0, r = 0; l < left.length || r < right.length;) {
    const isLeft = r === right.length || (l < left.length && (left[l] as string) <= (right[r] as string));
    all.push((isLeft ? left[l++] : right[r++]) as string);
    if (all.length % namesPerRead > 0) continue;
    await nextTurn();
    signal.throwIfAborted();
  }
  return all;
}

/** Returns the names that contain `text`, ignoring case. */
export async function namesWith(text: string, names: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  if (text === "") return names;
  const wanted = text.toLowerCase();
  const found: string[] = [];
  for (const [i, name] of names.entries()) {
    if (textOfBytes(name).toLowerCase().includes(wanted)) found.push(name);
    if (i % namesPerRead > 0) continue;
    await nextTurn();
    signal.throwIfAborted();
  }
  return found;
}
