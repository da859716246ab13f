/** The meaning of `grep` in a search of logs, which the agents, the CLI and the web UI share. */

/** Ends a whole search, whose result would otherwise look complete. */
export class SlowPatternError extends Error {
  override readonly message = "The pattern takes too long to match. Use a simpler one";
}

export interface LogPattern {
  readonly expression: RegExp;
  /** @param line without its line feed */
  matches(line: string): boolean;
  /** Returns an offset in the next line of `text` that may match, or -1. It is much faster than `matches` on each line. */
  nextCandidate(text: string, from: number): number;
}

/** @throws SyntaxError */
export function logPattern(source = "", ignoreCase = false): LogPattern {
  const expression = compile(source, ignoreCase ? "is" : "s");
  const hints = (needsSingleLines.test(source) ? requiredTexts(source) : [source]).map(
    (hint) => new RegExp(hint, `gm${expression.flags}`),
  );
  // A matching line contains every hint.
  const nextCandidate = (text: string, from: number): number => {
    let at = from;
    for (const hint of hints) {
      hint.lastIndex = from;
      const match = hint.exec(text);
      if (!match) return -1;
      at = Math.max(at, match.index);
    }
    return at;
  };
  return {
    expression,
    // A terminal ends its lines with CR LF.
    matches: (line) => expression.test(line) || (line.endsWith("\r") && expression.test(line.slice(0, -1))),
    nextCandidate,
  };
}

/** Unicode mode treats each character as one, but rejects usual patterns such as `{"id"` and `a\-b`. */
function compile(source: string, flags: string): RegExp {
  try {
    return new RegExp(source, `${flags}u`);
  } catch (error) {
    if (/\\[pPu]\{/.test(source)) throw error;
    return new RegExp(source, flags);
  }
}

/** What makes a pattern wrong or slow on many lines at once: a lookaround, a repetition of nearly anything, or one at the start. */
const needsSingleLines = /\(\?[^:]|(?:[.)]|\\[DSW]|\[\^.*\])[*+{]|^(?:\\?.|\[[^\]]*\])[*+]/s;
const token = /\\[pPu]\{[^}]*\}|\\u\w{4}|\\x\w\w|\\\d+|\\.|\[(?:\\.|[^\]\\])*\]|\{\d+,?\d*\}|./gsu;
const literal = /^(?:\\\W|[^$()*+.?[\\\]^{|}])$/u;

/** Returns up to two patterns of literal text that every match contains. They have the longest texts of each alternative. */
function requiredTexts(source: string): readonly string[] {
  if (/\\[ck]/.test(source)) return []; // These escapes have no fixed length.
  const alternatives: string[][] = [[]];
  let run: string[] = [];
  let depth = 0;
  for (const each of [...(source.match(token) ?? []), "$"]) {
    if (depth === 0 && literal.test(each)) {
      run.push(each);
      continue;
    }
    if (/^[*?{]/.test(each)) run.pop();
    if (run.length > 0) alternatives[0]!.push(run.join(""));
    run = [];
    if (each === "(") depth++;
    else if (each === ")") depth--;
    else if (each === "|" && depth === 0) alternatives.unshift([]);
  }
  if (alternatives.some((texts) => texts.length === 0)) return [];
  for (const texts of alternatives) texts.sort((a, b) => b.length - a.length);
  return [...new Set([0, 1].map((rank) => alternatives.map((texts) => texts[rank] ?? texts[0]).join("|")))];
}
