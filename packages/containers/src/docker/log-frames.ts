/**
 * Parses the engine's log stream. Each frame is one log entry. With `timestamps=1`, an entry begins with an RFC 3339 time and a
 * space. If the container has a terminal, its log consists of lines instead of frames.
 */
import { type OutputFrame, OutputFrames } from "./output-frames.ts";

export interface LogEntry extends OutputFrame {
  /** Milliseconds since the epoch. */
  readonly timeMs: number;
}

/** The maximum length of a line in the log of a terminal. The engine itself splits longer lines. */
const maxLineBytes = 64 * 1024;

export class LogFrames {
  readonly #frames = new OutputFrames();
  readonly #isTerminal: boolean;
  /** The incomplete last line of a terminal's log. */
  #rest: Buffer = Buffer.alloc(0);
  #timeMs = 0;

  constructor(isTerminal = false) {
    this.#isTerminal = isTerminal;
  }

  /**
   * Returns the entries that `chunk` completes.
   * @throws if the bytes are not a valid log stream
   */
  push(chunk: Buffer): readonly LogEntry[] {
    return this.#isTerminal ? this.#lines(chunk) : this.#frames.push(chunk).map(parseEntry);
  }

  #lines(chunk: Buffer): readonly LogEntry[] {
    let data = Buffer.concat([this.#rest, chunk]);
    const entries: LogEntry[] = [];
    for (;;) {
      const end = data.indexOf(0x0a) + 1 || (data.length > maxLineBytes ? data.length : 0);
      if (end === 0) break;
      entries.push(this.#lineEntry(data.subarray(0, end)));
      data = data.subarray(end);
    }
    this.#rest = data;
    return entries;
  }

  /** Parses one line. The continuation of an overlong line has no timestamp, so it gets the timestamp of the previous line. */
  #lineEntry(bytes: Buffer): LogEntry {
    const space = bytes.indexOf(0x20);
    const timeMs = timeOf(bytes, space);
    if (timeMs === undefined) return { stream: "stdout", timeMs: this.#timeMs, bytes };
    this.#timeMs = timeMs;
    return { stream: "stdout", timeMs, bytes: bytes.subarray(space + 1) };
  }
}

function parseEntry({ stream, bytes }: OutputFrame): LogEntry {
  const space = bytes.indexOf(0x20);
  const timeMs = timeOf(bytes, space);
  if (timeMs === undefined) throw new Error("the Docker Engine sent a log entry without a timestamp");
  return { stream, timeMs, bytes: bytes.subarray(space + 1) };
}

/** @param space the index of the space that follows the timestamp */
function timeOf(bytes: Buffer, space: number): number | undefined {
  const time = Date.parse(bytes.subarray(0, Math.max(0, Math.min(space, 64))).toString("latin1"));
  return Number.isNaN(time) ? undefined : time;
}
