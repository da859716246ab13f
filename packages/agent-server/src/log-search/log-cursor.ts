import type { TaskSandbox } from "@mesolite/agent";
import type { LogLine, LogQuery } from "@mesolite/api";
import { SlowPatternError } from "@mesolite/api/log-pattern";
import { errorMessage, type LogStream } from "@mesolite/base";
import { type AttachedFiles, type ContinuousFile, firstLineSince, LineTimes } from "@mesolite/net";
import type { LineSource, SearchContext } from "@mesolite/service";
import { type LineFinder, maxSpans, type Span } from "./line-finder.ts";

/** The shared state of the cursors of one search. Only one of them reads at a time. */
export interface Search extends SearchContext {
  readonly files: AttachedFiles;
  readonly host: string;
  readonly query: LogQuery & { readonly until: number };
  readonly finder: LineFinder;
  /** Holds the longest line that is not split. */
  readonly buffer: Buffer;
}

const newline = 0x0a;
const batch = { bytes: 2 ** 16, lines: 500 };
/** On a busy machine, any pattern can miss its time limit. */
const maxTimeouts = 10;

/** The position of a search in one log. It keeps no file open, because a crash loop leaves thousands of logs. */
export class LogCursor implements LineSource {
  fromMs: number | undefined;
  readonly #search: Search;
  readonly #path: string;
  readonly #origin: Pick<LogLine, "taskId" | "host" | "stream">;
  readonly #isBackward: boolean;
  /** The bytes that are left to search. */
  #range: { start: number; end: number } | undefined;
  #hasSplitLine = false;

  constructor(search: Search, { taskId, path, endedAtMs }: TaskSandbox, stream: LogStream) {
    this.#search = search;
    this.#path = `${path}/${stream}`;
    this.#origin = { taskId, host: search.host, stream };
    this.#isBackward = search.query.last !== undefined;
    this.fromMs = this.#isBackward ? endedAtMs : undefined;
  }

  async next(): Promise<readonly LogLine[] | undefined> {
    const { files, onGap, host } = this.#search;
    if (this.#range && this.#range.start >= this.#range.end) return undefined;
    let [file, times]: [ContinuousFile?, LineTimes?] = [];
    try {
      file = await files.openContinuous(this.#path);
      if (!file || file.isDirectory || file.size === 0) return undefined;
      times = await LineTimes.open((path) => files.open(path), this.#path);
      return await (this.#range ? this.#scan(file, times, this.#range) : this.#locate(file, times));
    } catch (error) {
      if (error instanceof SlowPatternError) throw error;
      return void onGap({ reason: "unreadable", host, taskId: this.#origin.taskId, message: errorMessage(error).trim() });
    } finally {
      await Promise.allSettled([file?.close(), times?.close()]);
    }
  }

  async #locate(file: ContinuousFile, times: LineTimes): Promise<readonly LogLine[]> {
    const { since = 0, until } = this.#search.query;
    const range = (this.#range = {
      start: await firstLineSince(file, times, since),
      end: times.isEmpty ? file.size : await firstLineSince(file, times, until),
    });
    // Without a record from the period, the lines of the period may be among the deleted ones.
    if (range.start < file.size && (!this.#isBackward || range.end === 0)) await this.#skipDeleted(file, times, range);
    this.fromMs = (await timesAt(file, times, [this.#isBackward ? range.end - 1 : range.start]))[0]?.atMs;
    return [];
  }

  /** @returns whether rotation has deleted the start of the range */
  async #skipDeleted(file: ContinuousFile, times: LineTimes, range: { start: number }): Promise<boolean> {
    const { offset } = await file.read(range.start, 0);
    if (offset === range.start) return false;
    range.start = offset;
    const [{ host, taskId }, [time]] = [this.#origin, await timesAt(file, times, [offset])];
    this.#search.onGap({ reason: "rotated", host, taskId, untilMs: time?.atMs });
    return true;
  }

  /** Reads growing blocks until one has a match. */
  async #scan(file: ContinuousFile, times: LineTimes, range: { start: number; end: number }): Promise<readonly LogLine[]> {
    const { buffer, finder, signal } = this.#search;
    const isBackward = this.#isBackward;
    for (let [size, timeouts] = [batch.bytes, 0]; range.start < range.end && !signal.aborted;) {
      const length = Math.min(size, range.end - range.start);
      const read = await file.readInto(buffer.subarray(0, length), isBackward ? range.end - length : range.start);
      if (read.length < length) {
        if (await this.#skipDeleted(file, times, range)) continue;
        throw new Error("the log was truncated during the search");
      }
      let block = length === range.end - range.start ? read : wholeLines(read, isBackward);
      if (block.length === 0 && length < buffer.length) {
        size = Math.min(2 * size, buffer.length);
        continue;
      }
      if (block.length === 0) block = this.#pieceOfLine(read);
      const offset = isBackward ? range.end - block.length : range.start;
      const spans = finder.find(block);
      size = spans ? Math.min(2 * size, finder.maxBytes) : Math.max(size / 4, maxSpans);
      timeouts = spans ? 0 : timeouts + 1;
      if (timeouts === maxTimeouts) throw new SlowPatternError();
      if (!spans) continue;
      const taken = nearest(spans, isBackward);
      const [first, last] = taken.length < spans.length ? [taken[0], taken.at(-1)] : [];
      if (isBackward) range.end = offset + (first?.[0] ?? 0);
      else range.start = offset + (last ? last[1] + 1 : block.length);
      if (taken.length === 0) continue;
      const timed = await timesAt(
        file,
        times,
        taken.map(([start]) => offset + start),
      );
      const lines = timed.map((time, index) => ({ ...time, ...this.#origin, text: block.toString("utf8", ...taken[index]!) }));
      return isBackward ? lines.toReversed() : lines;
    }
    return [];
  }

  /** Removes the character at the far end of a block, which may be incomplete. */
  #pieceOfLine(block: Buffer): Buffer {
    const [{ host, taskId }, { query, onGap }] = [this.#origin, this.#search];
    if (!this.#hasSplitLine && query.grep !== undefined)
      onGap({ reason: "split", host, taskId, message: "a line of more than 1 MiB was searched in pieces" });
    this.#hasSplitLine = true;
    const offsets = [0, 1, 2, 3].map((count) => (this.#isBackward ? count : block.length - 1 - count));
    const at = offsets.find((offset) => block[offset]! >> 6 !== 0b10);
    return this.#isBackward ? block.subarray(at) : block.subarray(0, at);
  }
}

/** Removes the incomplete line at the far end of a block. */
function wholeLines(block: Buffer, isBackward: boolean): Buffer {
  return isBackward
    ? block.subarray(block.indexOf(newline) + 1 || block.length)
    : block.subarray(0, block.lastIndexOf(newline) + 1);
}

/** Returns one batch from the near end of a block. */
function nearest(spans: readonly Span[], isBackward: boolean): readonly Span[] {
  const [from = 0] = spans.at(isBackward ? -1 : 0) ?? [];
  return (isBackward ? spans.slice(-batch.lines) : spans.slice(0, batch.lines)).filter(
    ([start]) => Math.abs(start - from) < batch.bytes,
  );
}

async function timesAt(
  file: ContinuousFile,
  times: LineTimes,
  offsets: readonly number[],
): Promise<Pick<LogLine, "atMs" | "isEstimated">[]> {
  const known = await times.at(offsets);
  const latestMs = known.includes(null) ? ((await times.firstMs()) ?? Math.floor(file.modifiedMs)) : 0;
  return known.map((atMs) => (atMs === null ? { atMs: latestMs, isEstimated: true } : { atMs }));
}
