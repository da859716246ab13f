/** Makes exact local copies of directories whose writers stop only for the last pass. One confined process makes all passes. */
import { addAbortListener, once } from "node:events";
import { mkdir, mkdtemp, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { programBeside } from "@mesolite/base";
import { recentSeconds, tracksMappedWrites } from "../copy/change-tracking.ts";
import { requireProgram, runConfined } from "../run-confined.ts";
import { exitError, runScript, syncVolume } from "../volume-scripts.ts";
import type { MirrorSpec } from "./tree-mirror.ts";

export interface MirrorSource {
  readonly path: string;
  /** Whether the copy shares the blocks of the files. */
  readonly clones: boolean;
}

export interface Mirror {
  /**
   * Copies while the writers run, until further passes would gain little.
   * @returns the expected duration of `finish`
   */
  catchUp(limitMs: number): Promise<number>;
  /** Completes the copies. Nothing may write to the sources meanwhile. */
  finish(signal: AbortSignal): Promise<void>;
}

const script = fileURLToPath(programBeside(import.meta.url, "mirror-program"));
const maxLivePasses = 8;
/** A pass that takes at least this share of the previous one shows that the copy has caught up. */
const steadyShare = 0.8;
const negligibleMs = 100;

/**
 * @param directory an empty directory for the copies
 * @param use must call `finish`
 * @returns the path of each copy
 */
export async function mirrorDirectories(
  sources: readonly MirrorSource[],
  directory: string,
  signal: AbortSignal,
  use: (mirror: Mirror) => Promise<void>,
): Promise<string[]> {
  requireProgram("rsync");
  const specs: MirrorSpec[] = [];
  for (const [index, { path, clones }] of sources.entries()) {
    const syncedAtMs = (await tracksMappedWrites(path)) ? Date.now() : undefined;
    await syncVolume(path, signal);
    await mkdir(`${directory}/${index}`);
    specs.push({ from: `/volumes/${index}`, to: `/volumes/copies/${index}`, clones, syncedAtMs });
  }
  const volumes = [
    ...sources.map(({ path }, index) => ({ name: `${index}/tree`, path })),
    { name: "copies", path: directory, isWritable: true },
  ];
  const stopping = new AbortController();
  const args = [script, JSON.stringify(specs)];
  const { child, exited } = runConfined({ program: process.execPath, script, args, volumes, signal: stopping.signal });
  const pass = async (kind: "live" | "final", limit: AbortSignal): Promise<number> => {
    const startMs = performance.now();
    const cancellation = addAbortListener(limit, () => stopping.abort(limit.reason));
    child.stdin.write(`${kind}\n`);
    const failure = exited.then((exit) => Promise.reject(exitError("copy the volume", exit)));
    await Promise.race([once(child.stdout, "data"), failure]).finally(() => cancellation[Symbol.dispose]());
    return performance.now() - startMs;
  };
  try {
    await use({
      catchUp: (limitMs) => catchUp(() => pass("live", signal), limitMs),
      finish: async (limit) => void (await pass("final", limit)),
    });
  } finally {
    stopping.abort();
    await exited.catch(() => {});
  }
  // Otherwise the large files would have a second link.
  await runScript("finish the copy", "rm -r ./*/kept", directory, signal);
  return sources.map((_, index) => `${directory}/${index}/tree`);
}

/** Each pass copies what was written during the previous one, and does the same work as the final pass. */
async function catchUp(pass: () => Promise<number>, limitMs: number): Promise<number> {
  const settledAtMs = performance.now() + recentSeconds * 1000;
  let previousMs = await pass();
  // A file that was written just before the start, such as a dump, is read once more after it has settled.
  let settledPasses = 0;
  for (let count = 2; ; count++) {
    if (performance.now() > settledAtMs) settledPasses++;
    const tookMs = await pass();
    const isSteady = tookMs < negligibleMs || tookMs > previousMs * steadyShare;
    if (count === maxLivePasses || (isSteady && (tookMs <= limitMs || settledPasses > 2))) return tookMs;
    previousMs = tookMs;
  }
}

/** Whether a confined program can clone files within the file system of `scratch`. Between two mounts, that needs Linux 5.18. */
export async function canClone(scratch: string, signal: AbortSignal): Promise<boolean> {
  try {
    const [from, to] = [await mkdtemp(`${scratch}/probe-`), await mkdtemp(`${scratch}/probe-`)];
    await writeFile(`${from}/file`, "x");
    await runScript("clone a file", "cp --reflink=always /volumes/from/file .", to, signal, [{ name: "from", path: from }]);
    return true;
  } catch {
    signal.throwIfAborted();
    return false;
  }
}
