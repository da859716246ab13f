/** Updates a part of a copy without reading the copy. It keeps a digest of each block, and writes the blocks whose digest has changed. */
import { createCipheriv, type KeyObject } from "node:crypto";
import { readSync, writeSync } from "node:fs";

export interface Segment {
  readonly from: number;
  readonly to: number;
  readonly start: number;
  readonly length: number;
  /** The result of the previous call for this segment. Without it, the copy must have only zeros there. */
  readonly digests: Uint8Array | undefined;
  readonly key: KeyObject;
}

export const segmentBytes: number = 16 * 2 ** 20;
/** Smaller blocks cost more calls, and larger ones more writes. */
const blockBytes = 64 * 1024;
const digestBytes = 16;
const buffer = Buffer.alloc(blockBytes);
const zeros = Buffer.alloc(blockBytes);
const noDigest = Buffer.alloc(digestBytes);
const nonce = Buffer.alloc(12);

export function copySegment({ from, to, start, length, digests, key }: Segment): Uint8Array {
  const next = new Uint8Array(Math.ceil(length / blockBytes) * digestBytes);
  if (digests) next.set(digests);
  for (let offset = 0, index = 0; offset < length; offset += blockBytes, index += digestBytes) {
    const block = readBlock(from, start + offset, Math.min(blockBytes, length - offset));
    // Zeros that replace nothing stay a hole.
    const digest = block.compare(zeros, 0, block.length) === 0 ? noDigest : digestOf(block, key);
    if (digest.compare(next, index, index + digestBytes) === 0) continue;
    for (let done = 0; done < block.length;) done += writeSync(to, block, done, block.length - done, start + offset + done);
    next.set(digest, index);
  }
  return next;
}

/** Pads the block if the file has become shorter. */
function readBlock(file: number, position: number, length: number): Buffer {
  const block = buffer.subarray(0, length);
  for (let done = 0; done < length;) {
    const count = readSync(file, block, done, length - done, position + done);
    if (count === 0) return block.fill(0, done);
    done += count;
  }
  return block;
}

/** GMAC is the fastest strong checksum in Node.js. The constant nonce is safe, because no digest leaves the process. */
function digestOf(block: Buffer, key: KeyObject): Buffer {
  const cipher = createCipheriv("aes-128-gcm", key, nonce).setAAD(block);
  cipher.final();
  return cipher.getAuthTag();
}
