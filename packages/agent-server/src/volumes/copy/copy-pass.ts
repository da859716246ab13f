/**
 * One pass of a copy. It lists the source, runs rsync, and then compares by checksum every file that is not in the listing of the
 * previous live pass. All other files have not changed since rsync copied them, which it also verifies with a checksum.
 */
import { existsSync } from "node:fs";
import { mkdir, rename, stat } from "node:fs/promises";
import { requireSpace } from "../free-space.ts";
import { requireProgram } from "../run-confined.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { isEmptyVolume, runScript, syncVolume } from "../volume-scripts.ts";
import type { CopySource } from "./copy-source.ts";
import { type ListingTotals, saveListing } from "./file-listing.ts";
import { runRsync } from "./rsync.ts";

interface CopyTarget {
  readonly source: CopySource;
  readonly path: string;
  /** Keeps the listings from one pass to the next. */
  readonly stateDir: string;
}

interface PassOptions {
  /** Whether the source has stopped changing. Only such a pass yields an exact copy. */
  readonly isFinal: boolean;
  readonly isDurable?: boolean;
}

interface ListedTarget extends CopyTarget, ListingTotals {
  readonly isEmpty: boolean;
}

type PassContext = Pick<TransferContext, "signal" | "progress" | "workDir" | "minFreeBytes">;

/** Writing to the disk while the data arrives leaves little to wait for at the end. */
const syncIntervalMs = 1000;

/**
 * Writes the paths of the changed files, and prints something if one has 10 MB or more. Changed files with several names are
 * removed from the target, because rsync never separates hard links.
 */
const findChanges = `state=/volumes/state
touch $state/previous
sort -z -S 32M -T $state -o $state/current $state/current
comm -z --nocheck-order -13 $state/previous $state/current > $state/difference
cut -z -d ' ' -f 3- $state/difference > $state/changed
[ "$(find . -type f -links +1 -print -quit)" = "" ] ||
  grep -z '^\\./' $state/changed | grep -zvF /../ |
  xargs -0r sh -c 'find "$@" -maxdepth 0 -type f -links +1 -delete 2> /dev/null; :' sh
if grep -zqE '^[0-9]{8}' $state/difference; then echo large; fi`;

export async function copyPass(targets: readonly CopyTarget[], options: PassOptions, context: PassContext): Promise<void> {
  requireProgram("rsync");
  const listed = await listTargets(targets, options, context);
  const totalBytes = Math.round(listed.reduce((sum, { fileBytes }) => sum + fileBytes, 0));
  let doneBytes = 0;
  for (const target of listed) {
    const onProgress = (bytes: number): void =>
      context.progress(Math.round(doneBytes + Math.min(bytes, target.fileBytes)), totalBytes);
    onProgress(0);
    const copy = (): Promise<boolean> => copyTarget(target, options, context.signal, onProgress);
    const isVerified = await (options.isDurable ? durably(target.path, context.signal, copy) : copy());
    if (isVerified && !options.isFinal) await rename(`${target.stateDir}/current`, `${target.stateDir}/previous`);
    onProgress(target.fileBytes);
    doneBytes += target.fileBytes;
  }
}

/** Lists all sources, and checks that their data fits. Only growth can fill the disk after the first pass. */
async function listTargets(
  targets: readonly CopyTarget[],
  { isFinal }: PassOptions,
  context: PassContext,
): Promise<ListedTarget[]> {
  const listed: ListedTarget[] = [];
  const neededByDevice = new Map<number, number>();
  for (const target of targets) {
    const { source, path, stateDir } = target;
    await mkdir(stateDir, { recursive: true, mode: 0o700 });
    const totals = await saveListing(source.list(isFinal, context.signal), `${stateDir}/current`);
    const isEmpty = !existsSync(`${stateDir}/previous`) && (await isEmptyVolume(path));
    const { dev } = await stat(path);
    const neededBytes = (neededByDevice.get(dev) ?? 0) + (isEmpty ? totals.diskBytes : 0);
    await requireSpace(path, neededBytes, context);
    neededByDevice.set(dev, neededBytes);
    listed.push({ ...target, ...totals, isEmpty });
  }
  return listed;
}

/** @returns false if a live pass could not compare all changed files */
async function copyTarget(
  { source, path, stateDir, isEmpty, diskBytes, holeBytes }: ListedTarget,
  { isFinal }: PassOptions,
  signal: AbortSignal,
  onProgress: (bytes: number) => void,
): Promise<boolean> {
  const state = [{ name: "state", path: stateDir, isWritable: true }];
  const hasLargeChanges = (await runScript("find the changed files", findChanges, path, signal, state)) !== "";
  const tuning = [
    // This option makes rsync write in very small blocks.
    ...(holeBytes > 0 ? ["--sparse"] : []),
    // rsync sends holes as zeros.
    ...(holeBytes > diskBytes && "connect" in source ? ["--compress"] : []),
    // Sending a small file is faster than finding its differences.
    ...(hasLargeChanges ? [] : ["--whole-file"]),
  ];
  const run = { source, path, isFinal, signal };
  await runRsync({ ...run, args: [...tuning, "--hard-links", "--delete"], onProgress });
  const filesFrom = `${stateDir}/changed`;
  if (isEmpty || (await stat(filesFrom)).size === 0) return true;
  const compare = { ...run, filesFrom, args: [...tuning, "--checksum", ...(isFinal ? [] : ["--ignore-missing-args"])] };
  const { hasCopiedFiles, isPartial } = await runRsync(compare);
  if (isFinal && hasCopiedFiles && (await runRsync(compare)).hasCopiedFiles)
    throw new TransferError("The copy differs from the volume. Check whether a process outside its containers writes to it");
  return !isPartial;
}

async function durably<T>(path: string, signal: AbortSignal, write: () => Promise<T>): Promise<T> {
  let syncing: Promise<void> | undefined;
  const timer = setInterval(() => {
    // A failure stays in `syncing`, because the kernel reports a write error only once.
    syncing ??= syncVolume(path, signal).then(() => (syncing = undefined));
    syncing.catch(() => {});
  }, syncIntervalMs);
  const result = await write().finally(() => clearInterval(timer));
  await Promise.all([syncing, syncVolume(path, signal)]);
  return result;
}
