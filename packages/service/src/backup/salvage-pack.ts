/** What `restic repair packs` does, which Debian's restic lacks. The format is in the chapter "References" of restic's manual. */
import { createCipheriv, createHmac } from "node:crypto";
import { setImmediate } from "node:timers/promises";

/** The output of `restic cat masterkey`. */
export interface MasterKey {
  readonly encrypt: string;
  readonly mac: { readonly k: string; readonly r: string };
}

/** An entry in the output of `restic cat index`. */
export interface IndexedBlob {
  readonly id: string;
  readonly type: "data" | "tree";
  readonly offset: number;
  readonly length: number;
  readonly uncompressed_length?: number;
}

/** The size of a nonce, of a MAC and of a block of its input. */
const blockBytes = 16;
/** This much takes a few milliseconds. */
const bytesPerSlice = 2 ** 16;
const prime = 2n ** 130n - 5n;

/** Returns a pack with the intact blobs of a damaged one, if it has any. The same input gives the same pack. */
export async function salvagePack(damaged: Buffer, blobs: readonly IndexedBlob[], key: MasterKey): Promise<Buffer | undefined> {
  const [contents, entries]: [Buffer[], Buffer[]] = [[], []];
  let end = 0;
  for (const { id, type, offset, length, uncompressed_length: plainLength } of blobs.toSorted((a, b) => a.offset - b.offset)) {
    const content = damaged.subarray(offset, offset + length);
    if (offset < end || content.length < 2 * blockBytes) continue;
    if (!(await macOf(content.subarray(0, -blockBytes), key)).equals(content.subarray(-blockBytes))) continue;
    end = offset + length;
    contents.push(content);
    const typeCode = (type === "tree" ? 1 : 0) + (plainLength ? 2 : 0);
    entries.push(Buffer.of(typeCode), u32(length), ...(plainLength ? [u32(plainLength)] : []), Buffer.from(id, "hex"));
  }
  if (contents.length === 0) return undefined;
  const plain = Buffer.concat(entries);
  const nonce = createHmac("sha256", key.encrypt).update(plain).digest().subarray(0, blockBytes);
  const header = Buffer.concat([nonce, createCipheriv("aes-256-ctr", Buffer.from(key.encrypt, "base64"), nonce).update(plain)]);
  return Buffer.concat([...contents, header, await macOf(header, key), u32(header.length + blockBytes)]);
}

/** Poly1305-AES. @param message a nonce and the ciphertext */
async function macOf(message: Buffer, { mac }: MasterKey): Promise<Buffer> {
  const r = u128(Buffer.from(mac.r, "base64")) & 0x0ffffffc_0ffffffc_0ffffffc_0fffffffn;
  const padded = Buffer.concat([message.subarray(blockBytes), Buffer.alloc(blockBytes)]);
  const length = message.length - blockBytes;
  let sum = 0n;
  for (let at = 0; at < length; at += blockBytes) {
    sum = ((sum + u128(padded, at) + (1n << BigInt(8 * Math.min(blockBytes, length - at)))) * r) % prime;
    if (at % bytesPerSlice === 0) await setImmediate();
  }
  sum += u128(createCipheriv("aes-128-ecb", Buffer.from(mac.k, "base64"), null).update(message.subarray(0, blockBytes)));
  const result = Buffer.alloc(blockBytes);
  for (const at of [0, 8]) result.writeBigUInt64LE(BigInt.asUintN(64, sum >> BigInt(8 * at)), at);
  return result;
}

function u128(bytes: Buffer, at = 0): bigint {
  return bytes.readBigUInt64LE(at) | (bytes.readBigUInt64LE(at + 8) << 64n);
}

function u32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}
