/**
 * Reads a file by offsets that stay valid when the log is rotated. For a task's `stdout` or `stderr`, an offset counts all bytes
 * since the task started, so it may point into a rotated file (see log-index.ts in the base package). For any other file, an
 * offset is the ordinary file position.
 */
import { posix } from "node:path";
import {
  logFileName,
  type LogIndexEntry,
  logIndexName,
  type LogStream,
  logStreams,
  maxLogIndexBytes,
  parseLogIndex,
} from "@mesolite/base";
import { HttpError } from "../http/http-app.ts";
import type { OpenedFile } from "./open-inside.ts";

/** Opens a file by its path. Returns undefined if it does not exist. */
export type OpenFile = (path: string) => Promise<OpenedFile | undefined>;

export interface FileChunk {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** One file, and the range of offsets that it holds. */
interface Segment {
  readonly file: OpenedFile;
  readonly start: number;
  readonly end: number;
}

const chunkBytes = 64 * 1024;
/** The maximum number of attempts to find a log file. A lookup is repeated when a rotation interferes with it. */
const maxAttempts = 20;

export class ContinuousFile {
  readonly #current: Segment;
  /** Undefined if the file is not a task log. */
  readonly #log: RotatedFiles | undefined;

  /** The rotated file of the last `readInto`. */
  #rotated: Segment | undefined;

  private constructor(current: Segment, log?: RotatedFiles) {
    this.#current = current;
    this.#log = log;
  }

  /** Returns undefined if there is no such file. The caller closes the result. */
  static async open(open: OpenFile, path: string): Promise<ContinuousFile | undefined> {
    const stream = logStreams.find((name) => name === posix.basename(path));
    if (stream === undefined) {
      const file = await open(path);
      return file && new ContinuousFile({ file, start: 0, end: file.size });
    }
    const log = new RotatedFiles((name) => open(`${posix.dirname(path)}/${name}`), stream);
    const current = await log.openCurrent();
    return current && new ContinuousFile(current, log);
  }

  get isDirectory(): boolean {
    return this.#current.file.isDirectory;
  }

  /** When the file was last written. For a task log, this is the time of the newest output. */
  get modifiedMs(): number {
    return this.#current.file.mtimeMs;
  }

  /** The offset after the last byte, at the time when the file was opened. */
  get size(): number {
    return this.#current.end;
  }

  /**
   * Yields up to `length` consecutive bytes, starting at `offset`. If rotation has deleted the bytes at `offset`, they start at the
   * next byte that still exists.
   */
  async *chunks(offset: number, length = Number.POSITIVE_INFINITY): AsyncGenerator<FileChunk> {
    let end: number | undefined;
    for (let at = offset; at < (end ?? this.size);) {
      const rotated = at < this.#current.start ? await this.#log?.openRotated(at, this.#current.start) : undefined;
      const segment = rotated ?? this.#current;
      try {
        if (end !== undefined && segment.start > at) return;
        at = Math.max(at, segment.start);
        end ??= Math.min(this.size, at + length);
        while (at < Math.min(end, segment.end)) {
          const bytes = await readAt(segment.file, at - segment.start, Math.min(end - at, segment.end - at, chunkBytes));
          if (bytes.length === 0) return; // The file was truncated.
          yield { offset: at, bytes };
          at += bytes.length;
        }
      } finally {
        await rotated?.file.handle.close();
      }
    }
  }

  /**
   * Like `chunks`, but returns all the bytes as a single chunk. If rotation has deleted the bytes at `offset`, the chunk starts
   * at a later offset.
   */
  async read(offset: number, length: number): Promise<FileChunk> {
    const chunks: FileChunk[] = [];
    // Read at least one byte, even if `length` is 0, because the result needs the offset of the first available byte.
    for await (const chunk of this.chunks(offset, Math.max(1, length))) chunks.push(chunk);
    const bytes = Buffer.concat(chunks.map((chunk) => chunk.bytes)).subarray(0, length);
    return { offset: chunks[0]?.offset ?? Math.max(offset, this.#current.start), bytes };
  }

  /** Fills `buffer` from `offset` on, without allocating. The result is shorter if some of the bytes do not exist. */
  async readInto(buffer: Buffer, offset: number): Promise<Buffer> {
    let length = 0;
    while (length < buffer.length) {
      const at = offset + length;
      const holds = (segment: Segment | undefined): boolean => segment !== undefined && segment.start <= at && at < segment.end;
      if (at < this.#current.start && !holds(this.#rotated)) {
        await this.#rotated?.file.handle.close();
        this.#rotated = await this.#log?.openRotated(at, this.#current.start);
      }
      const segment = [this.#current, this.#rotated].find(holds);
      if (!segment) break;
      const wanted = Math.min(buffer.length - length, segment.end - at);
      const { bytesRead } = await segment.file.handle.read(buffer, length, wanted, at - segment.start);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return buffer.subarray(0, length);
  }

  async close(): Promise<void> {
    await this.#rotated?.file.handle.close();
    await this.#current.file.handle.close();
  }
}

/**
 * Finds the files of one log. Each file is opened first and only then looked up in the index. This order avoids a race with log
 * rotation.
 */
class RotatedFiles {
  readonly #open: OpenFile;
  readonly #stream: LogStream;

  /** @param open opens a file by its name in the log's directory */
  constructor(open: OpenFile, stream: LogStream) {
    this.#open = open;
    this.#stream = stream;
  }

  async openCurrent(): Promise<Segment | undefined> {
    let previous: LogIndexEntry | undefined;
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const file = await this.#open(this.#stream);
      const index = await this.#readIndex();
      // The index may not list the file. If the index has also not changed since the last attempt, no rotation is in progress, so
      // the task created the file and the log writer did not. Read it as an ordinary file.
      const isStable = index.length === 0 || isSame(index[0], previous);
      const segment = file && (segmentOf(file, index) ?? (isStable ? { file, start: 0, end: file.size } : undefined));
      if (segment || isStable) return segment;
      await file?.handle.close();
      previous = index[0];
    }
    throw rotatesTooFast();
  }

  /** Opens the oldest file that has bytes at or after `offset` and starts before `before`. */
  async openRotated(offset: number, before: number): Promise<Segment | undefined> {
    let index = await this.#readIndex();
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const { file, entry } = (await this.#openOldest(index, offset, before)) ?? {};
      const latest = await this.#readIndex();
      const segment = file && segmentOf(file, latest);
      const isStable = isSame(index[0], latest[0]);
      // During a rotation, a file that seems to be deleted may only have been renamed. Skip ahead to a later file only if the
      // index has not changed.
      if (segment && segment.start === entry?.offset && (isStable || segment.start <= offset)) return segment;
      await file?.handle.close();
      if (isStable) return undefined;
      index = latest;
    }
    // Every attempt failed, so rotation is deleting files faster than they can be opened. If the bytes at `offset` are already
    // gone, return undefined, which makes the reader continue with the current file.
    if (offset < (index.at(-1)?.offset ?? 0)) return undefined;
    throw rotatesTooFast();
  }

  async #openOldest(
    index: readonly LogIndexEntry[],
    offset: number,
    before: number,
  ): Promise<{ readonly file: OpenedFile; readonly entry: LogIndexEntry } | undefined> {
    for (const [position, entry] of [...index.entries()].toReversed()) {
      if (entry.offset >= before || (index[position - 1]?.offset ?? 0) <= offset) continue;
      // A rotation in progress renames the file from number `position - 1` to number `position`, so try both names in that order.
      for (const candidate of [position - 1, position]) {
        const file = await this.#open(logFileName(this.#stream, candidate));
        if (file?.inode === entry.inode && entry.offset + file.size > offset && file.size > 0) return { file, entry };
        await file?.handle.close();
      }
    }
    return undefined;
  }

  async #readIndex(): Promise<readonly LogIndexEntry[]> {
    const file = await this.#open(logIndexName(this.#stream));
    if (!file) return [];
    try {
      return parseLogIndex((await readAt(file, 0, Math.min(file.size, maxLogIndexBytes))).toString());
    } catch {
      return []; // The task has replaced the index with a directory.
    } finally {
      await file.handle.close();
    }
  }
}

function segmentOf(file: OpenedFile, index: readonly LogIndexEntry[]): Segment | undefined {
  const position = index.findIndex(({ inode }) => inode === file.inode);
  const start = index[position]?.offset;
  if (start === undefined) return undefined;
  return { file, start, end: Math.min(start + file.size, index[position - 1]?.offset ?? Number.POSITIVE_INFINITY) };
}

function isSame(a: LogIndexEntry | undefined, b: LogIndexEntry | undefined): boolean {
  return a?.inode === b?.inode && a?.offset === b?.offset;
}

async function readAt(file: OpenedFile, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.handle.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}

function rotatesTooFast(): HttpError {
  return new HttpError(503, "This log rotates faster than it can be read. Retry, or give the task a larger log file size\n");
}
