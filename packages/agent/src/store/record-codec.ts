import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";

/**
 * The form of the agent's own records in its store: a JSON header (our fields) and the bytes of one message (theirs), as
 * 4 bytes little-endian header length, header, message. JSON has no Infinity, which resource limits use: it is written as text.
 */
export function encodeRecord(header: unknown, message: Uint8Array): Uint8Array {
  const text = encodeUtf8(jsonOf(header));
  const bytes = new Uint8Array(4 + text.length + message.length);
  new DataView(bytes.buffer).setUint32(0, text.length, true);
  bytes.set(text, 4);
  bytes.set(message, 4 + text.length);
  return bytes;
}

/** Asking for each value of a header takes five times as long as all the rest, and hardly any has an Infinity: JSON makes null of it. */
function jsonOf(header: unknown): string {
  const text = JSON.stringify(header);
  if (!text.includes("null")) return text;
  return JSON.stringify(header, (_key, value) => (value === Number.POSITIVE_INFINITY ? infinityText : value));
}

/** Throws on bytes that {@link encodeRecord} did not write; recovery turns that into one sentence that names the key. */
export function decodeRecord(bytes: Uint8Array): { readonly header: unknown; readonly message: Uint8Array } {
  const length = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0, true);
  if (4 + length > bytes.length) throw new RangeError(`invalid header length ${length} in a record of ${bytes.length} bytes`);
  return { header: fromJson(decodeUtf8(bytes, 4, 4 + length)), message: bytes.slice(4 + length) };
}

/** As {@link jsonOf}: each value is asked for only where one may be an Infinity. */
function fromJson(text: string): unknown {
  if (!text.includes("Infinity")) return JSON.parse(text);
  return JSON.parse(text, (_key, value) => (value === infinityText ? Number.POSITIVE_INFINITY : value));
}

/** No command, path or variable can be this text by accident: it holds a NUL. */
const infinityText = "\u0000Infinity";
