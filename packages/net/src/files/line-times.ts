/** Reads the times that the log writer has recorded for a task's `stdout` or `stderr`. See log-times.ts in the base package. */
import { posix } from "node:path";
import { decodeLogTimes, logStreams, type LogTime, logTimeBytes, logTimesNames } from "@mesolite/base";
import type { FileChunk, OpenFile } from "./continuous-file.ts";
import type { OpenedFile } from "./open-inside.ts";

const newline = 0x0a;
/** A binary search stops when this many records are left, because one read of them costs no more than a read of one record. */
const recordsPerRead = 1024;

/** The task can write to the files, so every method does bounded work for any content. */
export class LineTimes {
  /** Oldest first. */
  readonly #files: readonly OpenedFile[];
  readonly #count: number;

  private constructor(files: readonly OpenedFile[]) {
    this.#files = files;
    this.#count = files.reduce((sum, file) => sum + recordsIn(file), 0);
  }

  /** The result is empty if the file is not a task log or has no times. The caller closes the result. */
  static async open(open: OpenFile, logPath: string): Promise<LineTimes> {
    const stream = logStreams.find((name) => name === posix.basename(logPath));
    if (stream === undefined) return new LineTimes([]);
    const { current, older } = logTimesNames(stream);
    const files: OpenedFile[] = [];
    // If the writer starts a new file between the two calls, both open the same file.
    for (const name of [current, older]) {
      const file = await open(`${posix.dirname(logPath)}/${name}`);
      if (file?.isDirectory === false && file.inode !== files[0]?.inode) files.unshift(file);
      else await file?.handle.close();
    }
    return new LineTimes(files);
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /**
   * Returns the offset before which all output is known to be older than `timeMs`, or Infinity if all of it is. Output before the
   * first record is older than that record.
   */
  async offsetSince(timeMs: number): Promise<number> {
    const index = await this.#firstIndex((record) => record.timeMs >= timeMs);
    if (index === 0) return 0;
    const [record] = await this.#read(index, 1);
    return record?.offset ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the time of the first byte of each line in the chunk, or null if it is not known. */
  ofLines({ offset, bytes }: FileChunk): Promise<(number | null)[]> {
    const offsets: number[] = [];
    for (let at = 0; at < bytes.length; at = bytes.indexOf(newline, at) + 1 || bytes.length) offsets.push(offset + at);
    return this.at(offsets);
  }

  /** Returns the time of the byte at each offset. The offsets ascend, and the work grows with the distance between the outer ones. */
  async at(offsets: readonly number[]): Promise<(number | null)[]> {
    const [lowest = 0, highest = 0] = [offsets[0], offsets.at(-1)];
    const first = Math.max(0, (await this.#firstIndex((record) => record.offset > lowest)) - 1);
    const end = await this.#firstIndex((record) => record.offset > highest);
    const records = await this.#read(first, Math.min(end - first, highest - lowest + 2));
    let next = 0;
    return offsets.map((offset) => {
      while ((records[next]?.offset ?? Number.POSITIVE_INFINITY) <= offset) next++;
      return records[next - 1]?.timeMs ?? null;
    });
  }

  /** The time of the oldest record. Output without a time is older. */
  async firstMs(): Promise<number | undefined> {
    return (await this.#read(0, 1))[0]?.timeMs;
  }

  async close(): Promise<void> {
    for (const { handle } of this.#files) await handle.close();
  }

  /** Returns the index of the first record that matches, or the number of records. All later records must match too. */
  async #firstIndex(matches: (record: LogTime) => boolean): Promise<number> {
    let [low, high] = [0, this.#count];
    while (high - low > recordsPerRead) {
      const middle = Math.floor((low + high) / 2);
      const [record] = await this.#read(middle, 1);
      if (record === undefined || matches(record)) high = middle;
      else low = middle + 1;
    }
    const found = (await this.#read(low, high - low)).findIndex(matches);
    return found < 0 ? high : low + found;
  }

  /** Reads records by their index in the concatenation of the files. */
  async #read(index: number, count: number): Promise<LogTime[]> {
    let records: LogTime[] = [];
    let start = 0;
    for (const file of this.#files) {
      const from = Math.max(0, index - start);
      const length = (Math.min(recordsIn(file), index + count - start) - from) * logTimeBytes;
      start += recordsIn(file);
      if (length <= 0) continue;
      const { buffer, bytesRead } = await file.handle.read(Buffer.allocUnsafe(length), 0, length, from * logTimeBytes);
      records = records.concat(decodeLogTimes(buffer.subarray(0, bytesRead)));
    }
    return records;
  }
}

function recordsIn({ size }: OpenedFile): number {
  return Math.floor(size / logTimeBytes);
}
