import { crc32 } from "node:zlib";
import type { Put } from "../interfaces.ts";

/**
 * The size of a frame header. A frame in a log or snapshot file holds the data of one sync under one checksum:
 *
 *   magic u32 | sequence u32 | payload length u32 | crc32 u32 of sequence, length and payload | payload
 *  Integers are little-endian. The payload is a list of puts: key length u32, value length u32 (0xffffffff deletes), key in
 * UTF-8, value. A torn write can only damage the last frame. If an intact frame follows a damaged one, its sequence number shows
 * whether it is really a later frame or only leftover old data.
 */
export const frameHeaderBytes = 16;
const magic = 0x4c534d01; // "\x01MSL"
const deleted = 0xffffffff;

/** The maximum payload size of a frame. Larger frames are never written, so a larger length indicates corruption. */
export const maxPayloadBytes = 0x7fff_0000;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

export function encodeFrame(sequence: number, puts: readonly Put[]): Uint8Array {
  const keys = puts.map((put) => encoder.encode(put.key));
  const payloadBytes = puts.reduce((sum, put, i) => sum + 8 + (keys[i] as Uint8Array).length + (put.value?.length ?? 0), 0);
  if (payloadBytes > maxPayloadBytes) throw new RangeError(`a commit of ${payloadBytes} bytes exceeds the maximum frame size`);
  const frame = new Uint8Array(frameHeaderBytes + payloadBytes);
  const view = new DataView(frame.buffer);
  view.setUint32(0, magic, true);
  view.setUint32(4, sequence, true);
  view.setUint32(8, payloadBytes, true);
  let at = frameHeaderBytes;
  for (const [i, put] of puts.entries()) {
    const key = keys[i] as Uint8Array;
    view.setUint32(at, key.length, true);
    view.setUint32(at + 4, put.value ? put.value.length : deleted, true);
    frame.set(key, at + 8);
    if (put.value) frame.set(put.value, at + 8 + key.length);
    at += 8 + key.length + (put.value?.length ?? 0);
  }
  view.setUint32(12, checksum(frame), true);
  return frame;
}

function checksum(frame: Uint8Array): number {
  return crc32(frame.subarray(frameHeaderBytes), crc32(frame.subarray(4, 12)));
}

export interface Frame {
  readonly sequence: number;
  readonly puts: readonly Put[];
  readonly endOffset: number;
}

/** Returns the frame at `offset`, or undefined at the end of the data or if the frame is corrupt. Values are copied. */
export function decodeFrame(bytes: Uint8Array, offset: number): Frame | undefined {
  if (bytes.length - offset < frameHeaderBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(offset, true) !== magic) return undefined;
  const length = view.getUint32(offset + 8, true);
  const endOffset = offset + frameHeaderBytes + length;
  if (length > maxPayloadBytes || endOffset > bytes.length) return undefined;
  if (view.getUint32(offset + 12, true) !== checksum(bytes.subarray(offset, endOffset))) return undefined;
  return { sequence: view.getUint32(offset + 4, true), puts: decodePuts(bytes, offset + frameHeaderBytes, endOffset), endOffset };
}

function decodePuts(bytes: Uint8Array, start: number, end: number): Put[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const puts: Put[] = [];
  for (let at = start; at < end;) {
    const keyEnd = at + 8 + view.getUint32(at, true);
    const valueBytes = view.getUint32(at + 4, true);
    const valueEnd = keyEnd + (valueBytes === deleted ? 0 : valueBytes);
    puts.push({
      key: decoder.decode(bytes.subarray(at + 8, keyEnd)),
      value: valueBytes === deleted ? undefined : bytes.slice(keyEnd, valueEnd),
    });
    at = valueEnd;
  }
  return puts;
}

/**
 * Returns the position of the first intact frame after `offset` with a sequence number above `sequence`. If there is one, the
 * damage at `offset` is corruption rather than a torn tail.
 */
export function findLaterFrame(bytes: Uint8Array, offset: number, sequence: number): number | undefined {
  const first = magic & 0xff;
  for (let at = bytes.indexOf(first, offset + 1); at !== -1; at = bytes.indexOf(first, at + 1)) {
    const frame = decodeFrame(bytes, at);
    if (frame && frame.sequence > sequence) return at;
  }
  return undefined;
}
