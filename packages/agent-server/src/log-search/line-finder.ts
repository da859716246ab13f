/** Finds the lines of a block that contain a pattern, in a bounded time whatever the pattern and the block are. */
import { createContext, Script } from "node:vm";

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

/** Both the pattern and the log are read as bytes, as `grep` does in the C locale. */
export function lineFinder(pattern = "", ignoreCase = false): LineFinder {
  const bytes = Buffer.from(pattern);
  if (pattern === "") return { maxBytes: 2 ** 16, find: (block) => spansOf(block, (from) => from) };
  if (!ignoreCase && !/[$()*+.?[\\\]^{|}]/.test(pattern))
    return { maxBytes: 2 ** 20, find: (block) => spansOf(block, (from) => block.indexOf(bytes, from)) };
  const expression = new RegExp(bytes.toString("latin1"), ignoreCase ? "gim" : "gm");
  const search = (text: string, from: number): number => {
    expression.lastIndex = from;
    return expression.exec(text)?.index ?? -1;
  };
  const find = (block: Buffer): ReturnType<LineFinder["find"]> => {
    const text = block.toString("latin1");
    // A match in the block may span several lines.
    return spansOf(block, (from) => search(text, from))?.filter((span) => search(text.slice(...span), 0) >= 0);
  };
  return { maxBytes: 2 ** 18, find: (block) => unlessSlow(() => find(block)) };
}

function spansOf(block: Buffer, nextMatch: (from: number) => number): readonly Span[] | undefined {
  const spans: Span[] = [];
  for (let from = 0; from < block.length;) {
    const at = nextMatch(from);
    const start = at > from ? block.lastIndexOf(newline, at - 1) + 1 : from;
    if (at < 0 || start === block.length) break;
    from = block.indexOf(newline, at) + 1 || block.length + 1;
    if (spans.push([start, from - 1]) > maxSpans) return undefined;
  }
  return spans;
}

let runner: { readonly script: Script; readonly context: Record<string, unknown> } | undefined;

/** The timeout of a script is the only way to interrupt a regular expression. RE2JS needs none, but is a hundred times slower. */
function unlessSlow<T>(work: () => T): T | undefined {
  runner ??= { script: new Script("work()"), context: createContext() };
  runner.context["work"] = work;
  try {
    return runner.script.runInContext(runner.context, { timeout: timeoutMs }) as T;
  } catch {
    return undefined;
  } finally {
    runner.context["work"] = undefined;
  }
}
