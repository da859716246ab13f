import { JuteError } from "./reader.ts";

/** One packet without its length prefix, or the first bytes of a packet that was too large to keep. */
export type Frame =
  | { readonly kind: "whole"; readonly bytes: Uint8Array }
  | { readonly kind: "tooLarge"; readonly head: Uint8Array; readonly lengthBytes: number };

/** The number of bytes kept from an oversized frame: the reply header (xid, zxid, err), which identifies the request. */
const headBytes = 16;

/**
 * Splits a byte stream into frames (a 4-byte length followed by that many bytes). An oversized frame is skipped as it streams in,
 * so it is never buffered and the connection stays usable.
 */
export class FrameSplitter {
  readonly #maxBytes: number;
  #parts: Uint8Array[] = [];
  #bufferedBytes = 0;
  /** The frame being skipped: its length, its first bytes, and the number of bytes remaining. */
  #skip: { readonly lengthBytes: number; head: Buffer; left: number } | undefined;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** @throws JuteError on a negative length, which means that the peer does not use this protocol */
  push(chunk: Uint8Array): Frame[] {
    const frames: Frame[] = [];
    this.#parts.push(chunk);
    this.#bufferedBytes += chunk.length;
    for (;;) {
      const frame = this.#skip ? this.#continueSkip() : this.#next();
      if (!frame) return frames;
      frames.push(frame);
    }
  }

  #next(): Frame | undefined {
    if (this.#bufferedBytes < 4) return undefined;
    const length = this.#peekLength();
    if (length < 0) throw new JuteError(`invalid frame length ${length}`);
    if (length > this.#maxBytes) {
      this.#take(4);
      this.#skip = { lengthBytes: length, head: Buffer.alloc(0), left: length };
      return this.#continueSkip();
    }
    if (this.#bufferedBytes < 4 + length) return undefined;
    return { kind: "whole", bytes: this.#take(4 + length).subarray(4) };
  }

  #continueSkip(): Frame | undefined {
    const skip = this.#skip;
    if (!skip) return undefined;
    const bytes = this.#take(Math.min(this.#bufferedBytes, skip.left));
    if (skip.head.length < headBytes) skip.head = Buffer.concat([skip.head, bytes.subarray(0, headBytes - skip.head.length)]);
    skip.left -= bytes.length;
    if (skip.left > 0) return undefined;
    this.#skip = undefined;
    return { kind: "tooLarge", head: skip.head, lengthBytes: skip.lengthBytes };
  }

  #peekLength(): number {
    const first = this.#parts[0];
    if (first && first.length >= 4) return Buffer.from(first.buffer, first.byteOffset, 4).readInt32BE(0);
    return this.#joined().readInt32BE(0);
  }

  #take(size: number): Buffer {
    const first = this.#parts[0];
    const all = first && first.length >= size ? Buffer.from(first.buffer, first.byteOffset, first.length) : this.#joined();
    this.#bufferedBytes -= size;
    const rest = all.subarray(size);
    if (rest.length > 0) this.#parts[0] = rest;
    else this.#parts.shift();
    return all.subarray(0, size);
  }

  #joined(): Buffer {
    const all = Buffer.concat(this.#parts);
    this.#parts = [all];
    return all;
  }
}
