/**
 * The format of the files that record when a task wrote its output. They are stored next to the log, so that the log itself keeps
 * its exact bytes. A file is a sequence of fixed-size records in offset order, which lets a reader use binary search. Offsets
 * count all bytes of the stream (log-index.ts), so they stay valid across log rotation.
 */
import type { LogStream } from "./log-index.ts";

/** The bytes from `offset` up to the next record's offset were received at `timeMs`. */
export interface LogTime {
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timeMs: number;
}

/** A record is the offset followed by the time. Each is a big-endian 48-bit number. */
export const logTimeBytes = 12;

/** Returns the names of a stream's two files. When the current file is full, it replaces the older one. */
export function logTimesNames(stream: LogStream): { readonly current: string; readonly older: string } {
  return { current: `.${stream}.times`, older: `.${stream}.times.1` };
}

export function encodeLogTime({ offset, timeMs }: LogTime): Uint8Array {
  const view = new DataView(new ArrayBuffer(logTimeBytes));
  for (const [index, value] of [offset, timeMs].entries()) {
    view.setUint16(6 * index, Math.floor(value / 2 ** 32));
    view.setUint32(6 * index + 2, value % 2 ** 32);
  }
  return new Uint8Array(view.buffer);
}

/** Ignores an incomplete last record. */
export function decodeLogTimes(bytes: Uint8Array): LogTime[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const numberAt = (at: number): number => view.getUint16(at) * 2 ** 32 + view.getUint32(at + 2);
  return Array.from({ length: Math.floor(bytes.length / logTimeBytes) }, (_, index) => ({
    offset: numberAt(index * logTimeBytes),
    timeMs: numberAt(index * logTimeBytes + 6),
  }));
}
