/** Finds the lines of a block that contain a pattern, in a bounded time whatever the pattern and the block are. */
import { type LogPattern, logPattern } from "@mesolite/api/log-pattern";
import { unlessSlow } from "@mesolite/runtime/unless-slow";

export type Span = readonly [start: number, end: number];

export interface LineFinder {
  /** The largest useful block. */
  readonly maxBytes: number;
  /** Returns the lines without their line breaks, or undefined if the block needs too much time or has too many of them. */
  find(block: Buffer): readonly Span[] | undefined;
}

const newline = 0x0a;
export const maxSpans = 4_096;
const timeoutMs = 20;
/** How much is decoded at a time. V8 allocates much larger strings several times more slowly. */
const decodedBytes = 2 ** 15;

export function lineFinder(source = "", ignoreCase = false): LineFinder {
  if (source === "") return { maxBytes: 2 ** 16, find: (block) => spansOf(block, (from) => from) };
  const bytes = Buffer.from(source);
  if (!ignoreCase && !/[$()*+.?[\\\]^{|}]/.test(source))
    return { maxBytes: 2 ** 20, find: (block) => spansOf(block, (from) => block.indexOf(bytes, from)) };
  const pattern = logPattern(source, ignoreCase);
  return { maxBytes: 2 ** 20, find: (block) => unlessSlow(timeoutMs, () => spansOfText(block, pattern)) };
}

function spansOf(block: Buffer, nextMatch: (from: number) => number): readonly Span[] | undefined {
  const spans: Span[] = [];
  for (let from = 0; from < block.length;) {
    const at = nextMatch(from);
    if (at < 0) break;
    const start = at > from ? block.lastIndexOf(newline, at - 1) + 1 : from;
    from = block.indexOf(newline, at) + 1 || block.length + 1;
    if (spans.push([start, from - 1]) > maxSpans) return undefined;
  }
  return spans;
}

function spansOfText(block: Buffer, pattern: LogPattern): readonly Span[] | undefined {
  const spans: Span[] = [];
  for (let from = 0; from < block.length && spans.length <= maxSpans;) {
    const part = block.subarray(from, block.indexOf(newline, from + decodedBytes) + 1 || block.length);
    const text = part.toString();
    const found = matchingSpans(text, pattern);
    for (const [start, end] of text.length < part.length ? inBytes(found, text, part) : found)
      spans.push([from + start, from + end]);
    from += part.length;
  }
  return spans.length > maxSpans ? undefined : spans;
}

function matchingSpans(text: string, { nextCandidate, matches }: LogPattern): readonly Span[] {
  const spans: Span[] = [];
  for (let from = 0; from < text.length;) {
    const at = nextCandidate(text, from);
    const start = at > from ? text.lastIndexOf("\n", at - 1) + 1 : from;
    if (at < 0 || start === text.length) break;
    from = text.indexOf("\n", at) + 1 || text.length + 1;
    if (matches(text.slice(start, from - 1))) spans.push([start, from - 1]);
  }
  return spans;
}

/** Counts lines instead of characters, because the text does not show how many invalid bytes it has replaced. */
function inBytes(spans: readonly Span[], text: string, block: Buffer): readonly Span[] {
  let [char, byte] = [0, 0];
  return spans.map(([start]) => {
    for (; char < start; char = text.indexOf("\n", char) + 1) byte = block.indexOf(newline, byte) + 1;
    const end = block.indexOf(newline, byte);
    return [byte, end < 0 ? block.length : end];
  });
}
