import { isUtf8 } from "node:buffer";

// File names are bytes, but JSON and URLs hold text. Valid UTF-8 names are used unchanged. In other names, each invalid byte is
// escaped as U+10FE00 plus its value, which gives U+10FE80 to U+10FEFF: private-use characters that survive JSON, URLs and
// normalization. If a name really contains such a character, its bytes are escaped too, so that the encoding is unambiguous.

const escapeBase = 0x10fe00;
const escapes = /[\u{10FE80}-\u{10FEFF}]/u;

/**
 * Encodes a name or path as text.
 * @param bytes one character per byte ("latin1")
 */
export function textOfBytes(bytes: string): string {
  // oxlint-disable-next-line no-control-regex -- every ASCII character, as most names have no other.
  if (/^[\0-\x7f]*$/.test(bytes)) return bytes;
  const buffer = Buffer.from(bytes, "latin1");
  const text = buffer.toString("utf8");
  if (isUtf8(buffer) && !escapes.test(text)) return text;
  let written = "";
  for (let at = 0; at < buffer.length;) {
    const character = buffer.subarray(at, at + lengthOfCharacter(buffer[at] as number));
    const read = character.toString("utf8");
    const isUnescaped = isUtf8(character) && !escapes.test(read);
    written += isUnescaped ? read : String.fromCodePoint(escapeBase + (buffer[at] as number));
    at += isUnescaped ? character.length : 1;
  }
  return written;
}

/** Replaces escaped bytes with underscores, for uses that cannot decode them, such as the file name of a download. */
export function withoutEscapes(text: string): string {
  return text.replace(/[\u{10FE80}-\u{10FEFF}]/gu, "_");
}

/** The inverse of {@link textOfBytes}. Returns one character per byte. */
export function bytesOfText(text: string): string {
  const bytes = (part: string): string => Buffer.from(part, "utf8").toString("latin1");
  if (!escapes.test(text)) return bytes(text);
  return text
    .split(/([\u{10FE80}-\u{10FEFF}])/u)
    .map((part) => (escapes.test(part) ? String.fromCharCode((part.codePointAt(0) as number) - escapeBase) : bytes(part)))
    .join("");
}

function lengthOfCharacter(firstByte: number): number {
  if (firstByte < 0x80) return 1;
  return firstByte >= 0xf0 ? 4 : firstByte >= 0xe0 ? 3 : 2;
}
