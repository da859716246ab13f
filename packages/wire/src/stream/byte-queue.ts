import { decodeUtf8 } from "../codec/text-codec.ts";

const newline = 10;
const carriageReturn = 13;

/** Adjacent chunks are merged up to this size, so that a peer that sends single bytes cannot make the chunk list very long. */
const mergedBytes = 4096;

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const joined = new Uint8Array(first.length + second.length);
  joined.set(first);
  joined.set(second, first.length);
  return joined;
}

/** Decodes the line at bytes[start, end), without its trailing LF or CRLF. */
function lineText(bytes: Uint8Array, start: number, end: number): string {
  return decodeUtf8(bytes, start, end - start > 1 && bytes[end - 2] === carriageReturn ? end - 2 : end - 1);
}

/**
 * Buffers the bytes of a stream that have been received but not consumed. Small chunks are merged on arrival. Larger chunks are
 * kept separate until their bytes are taken from the queue.
 */
export class ByteQueue {
  private chunks: Uint8Array[] = [];
  /** The number of consumed bytes in the first chunk. */
  private used = 0;
  /**
   * The number of unconsumed bytes that are known to contain no newline, so that a slowly arriving line is not searched
   * repeatedly.
   */
  private searched = 0;
  length = 0;

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.length += chunk.length;
    // Convert a Buffer to a plain Uint8Array. Each message needs several views of the bytes, and views of a Buffer are several
    // times slower to create.
    const bytes = chunk.constructor === Uint8Array ? chunk : new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length);
    const last = this.chunks.at(-1);
    if (last !== undefined && last.length + bytes.length <= mergedBytes)
      this.chunks[this.chunks.length - 1] = concat(last, bytes);
    else this.chunks.push(bytes);
  }

  /** Exactly `count` bytes, or undefined while there are fewer. May be a view into a pushed chunk. */
  take(count: number): Uint8Array | undefined {
    if (this.length < count) return undefined;
    this.length -= count;
    this.searched = 0;
    const first = this.chunks[0];
    if (first === undefined || first.length - this.used >= count) return this.takeFromFirst(first, count);
    const joined = new Uint8Array(count);
    for (let filled = 0; filled < count;) {
      const chunk = this.chunks[0] as Uint8Array;
      const part = this.takeFromFirst(chunk, Math.min(count - filled, chunk.length - this.used));
      joined.set(part, filled);
      filled += part.length;
    }
    return joined;
  }

  /** Consumes `expected` if it comes next and lies entirely within one chunk. */
  takeSame(expected: Uint8Array): boolean {
    const first = this.chunks[0];
    const { used } = this;
    if (first === undefined || first.length - used < expected.length) return false;
    for (let i = 0; i < expected.length; i++) if (first[used + i] !== expected[i]) return false;
    this.dropFromFirst(first, expected.length);
    return true;
  }

  private dropFromFirst(first: Uint8Array, count: number): void {
    this.length -= count;
    this.searched = 0;
    this.advance(first, count);
  }

  private takeFromFirst(first: Uint8Array | undefined, count: number): Uint8Array {
    if (first === undefined) return new Uint8Array(0);
    const part = first.subarray(this.used, this.used + count);
    this.advance(first, count);
    return part;
  }

  private advance(first: Uint8Array, count: number): void {
    this.used += count;
    if (this.used < first.length) return;
    this.chunks.shift();
    this.used = 0;
  }

  /** Consumes the next line and returns it without its LF or CRLF, or returns undefined if the line is incomplete. */
  takeLine(): string | undefined {
    const length = this.lineLength();
    if (length === undefined) return undefined;
    const { used } = this;
    const first = this.chunks[0] as Uint8Array;
    if (first.length - used < length) return lineText(this.take(length) as Uint8Array, 0, length);
    const line = lineText(first, used, used + length);
    this.dropFromFirst(first, length);
    return line;
  }

  /** Returns the number of bytes up to and including the next newline. */
  private lineLength(): number | undefined {
    let before = -this.used;
    for (const chunk of this.chunks) {
      const from = Math.max(0, this.searched - before);
      if (from < chunk.length) {
        const at = chunk.indexOf(newline, from);
        if (at >= 0) return before + at + 1;
      }
      before += chunk.length;
    }
    this.searched = this.length;
    return undefined;
  }
}
