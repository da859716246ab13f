/** A download or an archive without end must not take the last of a disk that all tasks and the agent live on. */
import { statfs } from "node:fs/promises";

/** A guess: what a busy machine writes until somebody has looked. */
const maxReserveBytes = 2 ** 30;
const lookMs = 200;

/**
 * How much a fetch leaves free: a hundredth of the disk and at most 1 GiB. On a disk that has hardly more it may still take half of
 * what there is.
 */
export function reserveBytes(disk: { readonly totalBytes: number; readonly freeBytes: number }): number {
  return Math.min(disk.totalBytes / 100, maxReserveBytes, disk.freeBytes / 2);
}

/** Runs `work`, whose signal aborts with a sentence when it has filled the disk of the working directory up to the reserve. */
export async function guardDisk<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const before = await diskHere();
  const reserve = reserveBytes(before);
  const look = async (): Promise<void> => {
    const { freeBytes } = await diskHere();
    if (freeBytes < reserve)
      stop.abort(new Error(`stopped because the disk is almost full: ${Math.floor(freeBytes / 2 ** 20)} MiB are left`));
  };
  // A look that fails says nothing about the room.
  const timer = setInterval(() => void look().catch(() => undefined), lookMs);
  try {
    return await work(stop.signal);
  } catch (error) {
    if (stop.signal.aborted) throw stop.signal.reason;
    // Tools that find no room don't always say so.
    const full = (error as NodeJS.ErrnoException).code === undefined && (await diskHere()).freeBytes < reserve;
    throw full ? new Error(`the disk is full (${(error as Error).message})`, { cause: error }) : error;
  } finally {
    clearInterval(timer);
  }
}

async function diskHere(): Promise<{ totalBytes: number; freeBytes: number }> {
  const { blocks, bavail, bsize } = await statfs(".");
  return { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
}
