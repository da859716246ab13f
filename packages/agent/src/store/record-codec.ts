import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";

/**
 * Encodes a record for the agent's store. The record consists of a 4-byte little-endian header length, a JSON header with
 * Mesolite's fields, and one Mesos protobuf message. Resource limits can be Infinity, which JSON cannot represent, so that value
 * is written as a string.
 */
export function encodeRecord(header: unknown, message: Uint8Array): Uint8Array {
  const text = encodeUtf8(jsonOf(header));
  const bytes = new Uint8Array(4 + text.length + message.length);
  new DataView(bytes.buffer).setUint32(0, text.length, true);
  bytes.set(text, 4);
  bytes.set(message, 4 + text.length);
  return bytes;
}

/**
 * Serializes a header and preserves Infinity, which plain `JSON.stringify` turns into null. A replacer function prevents that,
 * but takes five times as long as the rest of the encoding. The replacer is therefore used only if a first attempt without it
 * produces a null, which is rare.
 */
function jsonOf(header: unknown): string {
  const text = JSON.stringify(header);
  if (!text.includes("null")) return text;
  return JSON.stringify(header, (_key, value) => (value === Number.POSITIVE_INFINITY ? infinityText : value));
}

/** Throws on bytes that {@link encodeRecord} did not write. Recovery turns that into an error message that names the key. */
export function decodeRecord(bytes: Uint8Array): { readonly header: unknown; readonly message: Uint8Array } {
  const length = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0, true);
  if (4 + length > bytes.length) throw new RangeError(`invalid header length ${length} in a record of ${bytes.length} bytes`);
  return { header: fromJson(decodeUtf8(bytes, 4, 4 + length)), message: bytes.slice(4 + length) };
}

/** As in {@link jsonOf}, the slow reviver is used only if the text may contain Infinity. */
function fromJson(text: string): unknown {
  if (!text.includes("Infinity")) return JSON.parse(text);
  return JSON.parse(text, (_key, value) => (value === infinityText ? Number.POSITIVE_INFINITY : value));
}

/** The string that represents Infinity in JSON. It contains a NUL, so no command, path or variable can equal it by accident. */
const infinityText = "\u0000Infinity";
