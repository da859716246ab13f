// These classes are declared here because the I/O-free packages compile without the DOM and Node type definitions. Both classes
// exist in every JavaScript runtime.
declare class TextEncoder {
  encode(text: string): Uint8Array<ArrayBuffer>;
  encodeInto(text: string, into: Uint8Array): { readonly read: number; readonly written: number };
}
declare class TextDecoder {
  constructor(label: "utf-8", options: { ignoreBOM: boolean });
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
// Without ignoreBOM, a leading U+FEFF would be stripped.
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** UTF-8 bytes of a text; a lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array<ArrayBuffer> {
  return encoder.encode(text);
}

/**
 * @param into a buffer with the same length as the text
 * @returns false if the text is not all ASCII, in which case the output is incomplete
 */
export function writeAscii(text: string, into: Uint8Array): boolean {
  const { read, written } = encoder.encodeInto(text, into);
  return read === text.length && written === text.length;
}

/**
 * Encodes many strings in one call. For hundreds of short strings, this takes a third of the time of separate calls. The results
 * are views of one buffer, so keeping any of them keeps the whole buffer in memory.
 */
export function encodeAllUtf8(texts: readonly string[]): readonly Uint8Array[] {
  const joined = encodeUtf8(texts.join(""));
  const isAscii = joined.length === texts.reduce((sum, text) => sum + text.length, 0);
  if (!isAscii) return texts.map(encodeUtf8);
  let end = 0;
  return texts.map((text) => joined.subarray(end, (end += text.length)));
}

/**
 * The maximum length of a string that is cached. Longer strings are rarely repeated, and the built-in decoder is fast for them.
 */
const shortText = 48;
/** Up to this length, a loop over char codes is faster than a call to the built-in decoder. */
const tinyText = 12;

// The size of the string cache. Messages repeat the same short strings, such as resource names, roles, and agent and framework
// IDs. The last string for each hash is cached and reused if the bytes match. This is faster than creating a string, and lets
// 100,000 tasks share one copy.
const slots = 2048;
const recent = Array.from({ length: slots }, () => "");

/** Decodes bytes[start, end). A malformed sequence becomes U+FFFD. */
export function decodeUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string {
  const length = end - start;
  if (length === 0) return "";
  if (length > shortText) return decoder.decode(bytes.subarray(start, end));
  let hash = length;
  for (let i = start; i < end; i++) {
    const code = bytes[i] as number;
    if (code > 127) return decoder.decode(bytes.subarray(start, end));
    hash = (Math.imul(hash, 31) + code) | 0;
  }
  const slot = (hash ^ (hash >>> 13)) & (slots - 1);
  const known = recent[slot] as string;
  if (known.length === length && sameAscii(known, bytes, start)) return known;
  return (recent[slot] = length > tinyText ? decoder.decode(bytes.subarray(start, end)) : asciiText(bytes, start, length));
}

function sameAscii(text: string, bytes: Uint8Array, start: number): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== bytes[start + i]) return false;
  return true;
}

function asciiText(bytes: Uint8Array, start: number, length: number): string {
  const codes: number[] = [];
  for (let i = 0; i < length; i++) codes.push(bytes[start + i] as number);
  return String.fromCharCode.apply(null, codes);
}
