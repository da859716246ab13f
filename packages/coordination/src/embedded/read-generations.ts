import { setImmediate as nextTurn } from "node:timers/promises";
import { type Disk } from "../disk/disk.ts";
import { StoreError } from "../interfaces.ts";
import { decodeFrame, findLaterFrame } from "./frame.ts";

/** `<n>.log` holds the commits of generation n, and `<n>.snapshot` holds the contents before those commits. */
export const logName = (generation: number): string => `${generation}.log`;
export const snapshotName = (generation: number): string => `${generation}.snapshot`;

export interface Recovered {
  readonly contents: Map<string, Uint8Array>;
  /** The generation that new commits are appended to. */
  readonly generation: number;
  /** The end of the last intact frame in that generation's log. Anything after it is a torn tail. */
  readonly logBytes: number;
  readonly logFileBytes: number;
  readonly nextSequence: number;
  /** Obsolete files left behind by a crash. */
  readonly leftovers: readonly string[];
}

/**
 * The number of bytes to read before yielding to the event loop, so that the daemon stays responsive. It amounts to a few
 * milliseconds of work.
 */
const sliceBytes = 256 * 1024;

/**
 * Reads the newest snapshot and the logs that follow it.
 * @param before only generations with a lower number are read. The store must have finished writing to their logs.
 * @throws StoreError "corrupt", with the file and offset
 */
export async function readGenerations(disk: Disk, dir: string, before = Infinity): Promise<Recovered> {
  const names = await disk.list(dir);
  const snapshots = numbered(names, "snapshot").filter((generation) => generation < before);
  const logs = numbered(names, "log").filter((generation) => generation < before);
  const base = snapshots.at(-1) ?? 0;
  const contents = new Map<string, Uint8Array>();
  if (snapshots.length > 0) apply(await readSnapshot(disk, `${dir}/${snapshotName(base)}`), contents);

  const live = logs.filter((generation) => generation >= base);
  live.forEach((generation, i) => {
    if (generation !== base + i)
      throw new StoreError("corrupt", `${dir}: the log ${logName(base + i)} is missing, but ${logName(generation)} exists`);
  });
  if (snapshots.length > 0 && live.length === 0) throw new StoreError("corrupt", `${dir}: the log ${logName(base)} is missing`);
  let tail: LogTail = { generation: base, logBytes: 0, fileBytes: 0, nextSequence: undefined };
  for (const generation of live) {
    const bytes = (await disk.readFile(`${dir}/${logName(generation)}`)) ?? new Uint8Array();
    // Skip an empty log. It was left by a failed rotation or has no commits yet, so the last write is in an earlier log.
    if (bytes.length === 0) continue;
    // If the previous log has a damaged tail, the store is corrupt. The damage cannot be a torn write, because a new log is
    // written only after the previous one is fully synced.
    if (tail.logBytes < tail.fileBytes) throw damaged(`${dir}/${logName(tail.generation)}`, tail.logBytes);
    tail = await replayLog(`${dir}/${logName(generation)}`, generation, bytes, tail.nextSequence, contents);
  }
  // The logs of finished generations were fully synced, so they cannot have a torn tail.
  if (before < Infinity && tail.logBytes < tail.fileBytes) throw damaged(`${dir}/${logName(tail.generation)}`, tail.logBytes);
  const leftovers = [
    ...logs.filter((number) => number < base || number > tail.generation).map(logName),
    ...snapshots.filter((generation) => generation < base).map(snapshotName),
    ...names.filter((name) => name.endsWith(".draft")),
  ];
  return {
    contents,
    generation: tail.generation,
    logBytes: tail.logBytes,
    logFileBytes: tail.fileBytes,
    nextSequence: tail.nextSequence ?? 1,
    leftovers,
  };
}

function crossesSlice(offset: number, endOffset: number): boolean {
  return Math.floor(offset / sliceBytes) < Math.floor(endOffset / sliceBytes);
}

function numbered(names: readonly string[], suffix: string): number[] {
  const pattern = new RegExp(`^(\\d+)\\.${suffix}$`);
  return names
    .flatMap((name) => Number(pattern.exec(name)?.[1] ?? NaN))
    .filter((n) => !Number.isNaN(n))
    .sort((a, b) => a - b);
}

type Puts = readonly { readonly key: string; readonly value: Uint8Array | undefined }[];

function apply(puts: Puts, contents: Map<string, Uint8Array>): void {
  for (const { key, value } of puts) {
    if (value) contents.set(key, value);
    else contents.delete(key);
  }
}

/**
 * A snapshot is only renamed into place once it is complete and synced, so any damage is corruption. An empty frame marks its
 * end.
 */
async function readSnapshot(disk: Disk, path: string): Promise<Puts> {
  const bytes = (await disk.readFile(path)) ?? new Uint8Array();
  const puts: Puts[number][] = [];
  for (let offset = 0; ;) {
    const frame = decodeFrame(bytes, offset);
    if (!frame) throw new StoreError("corrupt", `${path} is corrupt at byte ${offset}; restore it from a backup`);
    if (frame.puts.length === 0) return puts;
    for (const put of frame.puts) puts.push(put);
    if (crossesSlice(offset, frame.endOffset)) await nextTurn();
    offset = frame.endOffset;
  }
}

interface LogTail {
  readonly generation: number;
  readonly logBytes: number;
  readonly fileBytes: number;
  /**
   * Undefined until the first frame has been read. Compaction drops earlier frames, so a log can start at any sequence number.
   */
  readonly nextSequence: number | undefined;
}

async function replayLog(
  path: string,
  generation: number,
  bytes: Uint8Array,
  firstSequence: number | undefined,
  contents: Map<string, Uint8Array>,
): Promise<LogTail> {
  const { endOffset: offset, nextSequence } = await readFrames(bytes, firstSequence, (puts) => apply(puts, contents));
  // If an intact frame follows the damaged one, the log is corrupt. The damage cannot be a torn write, because a frame is written
  // only after the previous one is synced.
  if (offset < bytes.length && findLaterFrame(bytes, offset, nextSequence ?? 0) !== undefined) throw damaged(path, offset);
  return { generation, logBytes: offset, fileBytes: bytes.length, nextSequence };
}

/** Calls `onPuts` for each frame of a log, and stops at the first frame that is corrupt or out of sequence. */
export async function readFrames(
  bytes: Uint8Array,
  firstSequence: number | undefined,
  onPuts: (puts: Puts) => void,
): Promise<{ readonly endOffset: number; readonly nextSequence: number | undefined }> {
  let nextSequence = firstSequence;
  let offset = 0;
  for (let frame = decodeFrame(bytes, 0); frame; frame = decodeFrame(bytes, offset)) {
    if (nextSequence !== undefined && frame.sequence !== nextSequence) break;
    onPuts(frame.puts);
    nextSequence = frame.sequence + 1;
    if (crossesSlice(offset, frame.endOffset)) await nextTurn();
    offset = frame.endOffset;
  }
  return { endOffset: offset, nextSequence };
}

function damaged(path: string, offset: number): StoreError {
  return new StoreError("corrupt", `${path} is corrupt at byte ${offset}, before the last record; restore it from a backup`);
}
