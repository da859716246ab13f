/** A temporary local copy of live volumes, so that a slow network or client does not lengthen the pause. */
import { mkdtemp, stat } from "node:fs/promises";
import { requireSpace } from "../free-space.ts";
import { canClone, mirrorDirectories, type MirrorSource } from "../mirror/mirror.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { measureFiles } from "./volume-files.ts";
import { type ConsistentRead, longPauseError, pauseLimitMs, whilePaused, withHooks } from "./writers.ts";

/** Calls `use` with directories that hold the volumes as of one moment. */
export async function withStableView<T>(
  context: TransferContext,
  read: ConsistentRead,
  use: (paths: readonly string[]) => Promise<T>,
): Promise<T> {
  const paths = read.volumes.map(({ path }) => path);
  if (read.maxPauseMs === 0) return withHooks(context, read, () => use(paths));
  const sources = await planCopy(context, paths);
  if (!sources && pauseLimitMs(context, read) < Infinity)
    throw new TransferError("The machine has no space for a temporary copy of the volume. Scale its apps to 0, and try again");
  return withHooks(context, read, async () =>
    sources ? use(await copyAtOneMoment(context, read, sources)) : whilePaused(context, read, () => use(paths)),
  );
}

/** Returns undefined if there is no space for the copies. XFS and Btrfs can clone files, which takes almost no space or time. */
export async function planCopy(context: TransferContext, paths: readonly string[]): Promise<MirrorSource[] | undefined> {
  const scratch = await context.scratch();
  const cloningDevice = (await canClone(scratch, context.signal)) ? (await stat(scratch)).dev : undefined;
  const sources = await Promise.all(paths.map(async (path) => ({ path, clones: (await stat(path)).dev === cloningDevice })));
  const copied = sources.flatMap(({ path, clones }) => (clones ? [] : path));
  if (copied.length === 0) return sources;
  const { totalBytes } = await measureFiles(copied, 0, context.signal);
  return requireSpace(scratch, totalBytes, context).then(
    () => sources,
    () => undefined,
  );
}

/** @returns the path of each copy. The copies are removed when the transfer ends */
export async function copyAtOneMoment(
  context: TransferContext,
  read: ConsistentRead,
  sources: readonly MirrorSource[],
): Promise<string[]> {
  const directory = await mkdtemp(`${await context.scratch()}/copy-`);
  return mirrorDirectories(sources, directory, context.signal, (mirror) => {
    const prepare = async (): Promise<void> => {
      const estimateMs = await mirror.catchUp(pauseLimitMs(context, read));
      const limitMs = pauseLimitMs(context, read);
      if (estimateMs > limitMs) throw longPauseError(limitMs, estimateMs);
      if (sources.some(({ clones }) => !clones)) await requireSpace(directory, 0, context);
    };
    return whilePaused(context, read, (signal) => mirror.finish(signal), { prepare });
  });
}
