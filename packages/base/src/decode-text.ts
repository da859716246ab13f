import { excerpt, positionOf, type TextOptions } from "./json-text.ts";
import { err, ok, type Result } from "./result.ts";

// Declared here because this package compiles without the DOM and Node types. The class exists in every JavaScript runtime.
declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean });
  decode(bytes: Uint8Array): string;
}

/**
 * Decodes a file or request body that any editor may have written: UTF-8 or UTF-16, with or without a byte-order mark, or the
 * encoding that `charset` names. Invalid bytes are rejected rather than guessed, because a wrong character in a password would go
 * unnoticed.
 * @returns the text, or an error message with the position and the remedy
 */
export function decodeText(bytes: Uint8Array, charset?: string, { isSecret = false }: TextOptions = {}): Result<string> {
  const marked = markedEncoding(bytes);
  if (marked !== undefined) return decodeUtf16(bytes, marked);
  const label = charset ?? "utf-8";
  const strict = decodeAs(label, bytes, true);
  if (strict !== undefined) return ok(strict);
  const loose = decodeAs(label, bytes, false);
  if (loose === undefined) return err(`unknown character set ${label.slice(0, 40)}: use UTF-8`);
  const offset = loose.indexOf("\uFFFD");
  const near = isSecret ? "" : ` (near ${excerpt(loose, offset)})`;
  return err(
    `${positionOf(loose, offset)}: invalid ${label.toUpperCase()} character${near}. ` +
      "The file may use a legacy encoding: save it as UTF-8, or convert it with iconv -f WINDOWS-1252 -t UTF-8",
  );
}

type Utf16 = "utf-16le" | "utf-16be";

/**
 * Detects UTF-16 by its byte-order mark, or by a zero among the first two bytes. All expected input starts with an ASCII
 * character, and UTF-16 encodes such a character as two bytes of which one is zero.
 */
function markedEncoding(bytes: Uint8Array): Utf16 | undefined {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || (second === 0 && first !== 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return undefined;
}

/**
 * Decodes UTF-16, and detects a file that was truncated by `curl -d @FILE`. That option strips line breaks and stops at the first
 * zero byte, so it sends only one character of a UTF-16 file.
 */
function decodeUtf16(bytes: Uint8Array, label: Utf16): Result<string> {
  const isWhole = bytes.includes(0) || bytes.length <= 2;
  const text = isWhole ? decodeAs(label, bytes, true) : undefined;
  return text === undefined
    ? err("the text is incomplete UTF-16: save it as UTF-8, or send it with curl --data-binary @FILE")
    : ok(text);
}

function decodeAs(label: string, bytes: Uint8Array, fatal: boolean): string | undefined {
  try {
    return new TextDecoder(label, { fatal }).decode(bytes);
  } catch {
    return undefined; // The bytes are invalid in this encoding, or the encoding is unknown.
  }
}
