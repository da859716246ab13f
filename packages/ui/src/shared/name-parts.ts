/**
 * A segment of a file name: either literal text, or a placeholder for a character that is invisible or would reorder other
 * characters.
 */
export interface NamePart {
  readonly text: string;
  readonly isPlaceholder: boolean;
}

// Matches control characters, text direction marks, zero-width and unusual spaces, and the agent's placeholders for bytes that
// are not valid UTF-8.
const unseen =
  // oxlint-disable-next-line no-control-regex -- a name may hold any of them.
  /([\0-\x1f\x7f-\xa0\xad\u061c\u115f\u1160\u2000-\u200f\u2028-\u202f\u205f-\u206f\u3000\u3164\ufeff\u{10FE80}-\u{10FEFF}])/u;
const firstByteStandIn = 0x10fe00;
const short: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Splits a name into segments, with a placeholder for each invisible character. This makes similar names distinguishable, and
 * prevents a text direction mark from making `gpj.exe` look like `exe.jpg`.
 */
export function nameParts(name: string): NamePart[] {
  return name
    .split(unseen)
    .map((text, i) => (i % 2 === 1 ? { text: standInFor(text), isPlaceholder: true } : { text, isPlaceholder: false }))
    .filter((part) => part.text !== "");
}

function standInFor(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, "0");
  if (code > firstByteStandIn) return `\\x${hex(code - firstByteStandIn, 2)}`;
  return short[character] ?? `U+${hex(code, 4)}`;
}
