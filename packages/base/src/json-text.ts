import { visit } from "jsonc-parser";
import { err, ok, type Result } from "./result.ts";

export interface TextOptions {
  /** The text contains secrets, so error messages must not quote it. */
  readonly isSecret?: boolean;
}

/**
 * Parses JSON that a person may have written.
 * @returns the value, or an error message with the line and column (from 1), the mistake, and how to fix it
 */
export function parseJsonText(text: string, { isSecret = false }: TextOptions = {}): Result<unknown> {
  try {
    return ok(JSON.parse(text));
  } catch (error) {
    return err(problemOf(text, isSecret) ?? (error instanceof Error && !isSecret ? error.message : "not JSON"));
  }
}

/** Formats an offset as `line 3, column 7`. Both numbers start at 1. */
export function positionOf(text: string, offset: number): string {
  let line = 1;
  let start = 0;
  for (let end = text.indexOf("\n"); end !== -1 && end < offset; end = text.indexOf("\n", start)) {
    line++;
    start = end + 1;
  }
  return `line ${line}, column ${offset - start + 1}`;
}

/**
 * Finds the first duplicate key in valid JSON. `JSON.parse` silently keeps only the last value.
 * @returns an error message, or undefined
 */
export function repeatedName(text: string): string | undefined {
  const seen: Set<string>[] = [];
  let found: string | undefined;
  visit(text, {
    onObjectBegin: () => void seen.push(new Set()),
    onObjectEnd: () => void seen.pop(),
    onObjectProperty: (name, offset) => {
      const names = seen.at(-1);
      if (names?.has(name)) found ??= `${positionOf(text, offset)}: duplicate key "${name}"`;
      names?.add(name);
    },
  });
  return found;
}

/** A syntax error. `code` is the parser's error code; see `kinds`. */
interface JsonSyntaxError {
  readonly code: number;
  readonly offset: number;
  readonly length: number;
}
const kinds = {
  propertyNameExpected: 3,
  colonExpected: 5,
  commaExpected: 6,
  endExpected: 9,
  comment: 10,
  openComment: 11,
  openText: 12,
  badUnicode: 14,
  badEscape: 15,
  controlCharacter: 16,
} as const;

/**
 * The maximum length of text whose syntax errors are explained. The diagnostic parser is slower than JSON.parse and blocks the
 * daemon's event loop, and handwritten JSON is shorter than this anyway.
 */
const maxExplainedLength = 1_000_000;

/**
 * Explains why JSON.parse rejected the text. Returns undefined if the text is too long or too deeply nested for the diagnostic
 * parser.
 */
function problemOf(text: string, isSecret: boolean): string | undefined {
  if (text.length > maxExplainedLength) return undefined;
  if (text.trim() === "") return "the input is empty";
  if (!isSecret && /^\s*@?[^\s{}[\]":]+\.json\s*$/i.test(text)) {
    const name = text.trim().replace("@", "");
    return `received the file name ${name} instead of the file's contents: with curl, use -d @${name}`;
  }
  const syntaxError = firstSyntaxError(text);
  if (!syntaxError) return undefined;
  const problem = `${positionOf(text, syntaxError.offset)}: ${adviceFor(text, syntaxError, isSecret)}`;
  return isSecret ? problem : `${problem} (near ${excerpt(text, syntaxError.offset)})`;
}

function firstSyntaxError(text: string): JsonSyntaxError | undefined {
  let found: JsonSyntaxError | undefined;
  const stop = new Error("found");
  const onError = (code: number, offset: number, length: number): void => {
    found = { code, offset, length };
    throw stop; // Later errors are usually caused by the first one.
  };
  try {
    visit(text, { onError }, { disallowComments: true, allowTrailingComma: false });
  } catch (error) {
    if (error !== stop) return undefined;
  }
  return found;
}

function adviceFor(text: string, { code, offset, length }: JsonSyntaxError, isSecret: boolean): string {
  const at = text[offset] ?? "";
  const before = text
    .slice(Math.max(0, offset - 1000), offset)
    .trimEnd()
    .at(-1);
  if (at === "") return "unexpected end of input: a closing } or ] is missing, or the file is truncated";
  if (/[\u2018-\u201F\u00AB\u00BB]/.test(at)) return `${at} is a typographic quote: use a straight double quote (")`;
  if (text.startsWith("```", offset)) return "the JSON is inside a Markdown code fence: remove both fence lines";
  if (at === "'") return `single quotes are not allowed: use double quotes (")`;
  if (at === "#" || at === "/" || code === kinds.comment || code === kinds.openComment)
    return "JSON does not allow comments: remove this comment";
  if (before === "," && /[,}\]]/.test(at)) return `extra comma before ${at}`;
  switch (code) {
    case kinds.commaExpected:
      return /[}\]]/.test(at) ? `${at} does not match the opening bracket` : "missing comma";
    case kinds.colonExpected:
      return "missing colon";
    case kinds.endExpected:
      return "unexpected text after the end of the document: check for an extra closing bracket or a second document";
    case kinds.openText:
      return "unterminated string: the closing quote is missing on this line";
    case kinds.badEscape:
    case kinds.badUnicode:
      return String.raw`invalid escape sequence in a string: write \\ for a backslash`;
    case kinds.controlCharacter:
      return String.raw`unescaped tab or other control character in a string: write \t for a tab`;
    default:
      return adviceForWord(text.slice(offset, offset + Math.min(length, 40)), text.slice(offset + length), code, isSecret);
  }
}

function adviceForWord(word: string, rest: string, code: number, isSecret: boolean): string {
  if (/^(?:true|false|null)$/i.test(word)) return `write ${word.toLowerCase()} in lowercase`;
  const found = isSecret ? "" : ` ${word}`;
  if (code === kinds.propertyNameExpected || /^\s*:/.test(rest)) return `invalid key${found}: keys must be in double quotes`;
  return `invalid value${found}: put strings in double quotes, and write numbers like 0.5`;
}

/** Returns the text around an offset. A line number is not always enough, because `curl -d @FILE` sends a file as one line. */
export function excerpt(text: string, offset: number): string {
  const start = Math.max(0, offset - 24);
  const piece = text.slice(start, offset + 12).replace(/\s+/g, " ");
  return `${start > 0 ? "…" : ""}${piece}${offset + 12 < text.length ? "…" : ""}`;
}
