/** A temporary local copy of live volumes, so that a slow network or client does not lengthen the pause. */
import { mkdir, mkdtemp, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { copyPass } from "../copy/copy-pass.ts";
import { localSource } from "../copy/copy-source.ts";
import { requireSpace } from "../free-space.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { syncVolume } from "../volume-scripts.ts";
import { cloneFiles, measureFiles } from "./volume-files.ts";
import { type ConsistentRead, whilePaused, withHooks } from "./writers.ts";

type Use<T> = (paths: readonly string[]) => Promise<T>;

/** Calls `use` with directories that hold the volumes as of one moment. */
export async function withStableView<T>(context: TransferContext, read: ConsistentRead, use: Use<T>): Promise<T> {
  const paths = read.volumes.map(({ path }) => path);
  const { totalBytes } = await measureFiles(paths, 0, context.signal);
  const method = read.maxPauseMs === 0 ? undefined : await copyMethod(context, paths, totalBytes);
  if (!method && read.maxPauseMs !== 0 && context.users(read.volumes).some(({ isWriter }) => isWriter))
    throw new TransferError("The machine has no space for a temporary copy of the volume. Scale its apps to 0, and try again");
  return withHooks(context, read, () =>
    method ? withLocalCopy(context, read, method, use) : whilePaused(context, read, () => use(paths)),
  );
}

/** Returns undefined if there is no space for a copy. XFS and Btrfs can clone files, which takes almost no space or time. */
export async function copyMethod(
  context: TransferContext,
  paths: readonly string[],
  bytes: number,
): Promise<"clone" | "copy" | undefined> {
  const succeeds = (work: Promise<unknown>): Promise<boolean> =>
    work.then(
      () => true,
      () => false,
    );
  const scratch = await context.scratch();
  const devices = await Promise.all([scratch, ...paths].map(async (path) => (await stat(path)).dev));
  const [from, to] = [await mkdtemp(`${scratch}/probe-`), await mkdtemp(`${scratch}/probe-`)];
  const probe = (): Promise<void> => writeFile(join(from, "file"), "x").then(() => cloneFiles(from, to, context.signal));
  if (new Set(devices).size === 1 && (await succeeds(probe()))) return "clone";
  return (await succeeds(requireSpace(scratch, bytes, context))) ? "copy" : undefined;
}

export async function withLocalCopy<T>(
  context: TransferContext,
  read: ConsistentRead,
  method: "clone" | "copy",
  use: Use<T>,
): Promise<T> {
  const directory = await mkdtemp(`${await context.scratch()}/copy-`);
  const copies = read.volumes.map(({ path: from }, index) => ({
    from,
    source: localSource(from),
    path: `${directory}/${index}`,
    stateDir: `${directory}/${index}.state`,
  }));
  for (const { path } of copies) await mkdir(path);
  if (method === "copy") await copyPass(copies, { isFinal: false }, context);
  // A clone first writes the file's cached changes, so do most of that before the pause.
  else for (const { from } of copies) await syncVolume(from, context.signal);
  await whilePaused(context, read, async (signal) => {
    if (method === "copy") await copyPass(copies, { isFinal: true }, { ...context, signal });
    else for (const { from, path } of copies) await cloneFiles(from, path, signal);
  });
  return use(copies.map(({ path }) => path));
}
