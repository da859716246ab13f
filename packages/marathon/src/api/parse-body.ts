import { decodeText, err, ok, parseJsonText, type Result } from "@mesolite/base";
import type { ApiRequest } from "./request.ts";

/**
 * The maximum nesting depth of a request body, limited because bodies are processed recursively. The deepest legitimate bodies
 * are nested groups, which use two levels per group.
 */
const maxLevels = 100;
/** Parsing cannot pause, and a value takes far more time and memory than its text. The total is enough for 30,000 apps. */
const [maxEntries, maxValues] = [100_000, 3_000_000];

/**
 * Parses a request body as JSON, in whichever text encoding the client used.
 * @returns the value, undefined if there is no body, or an error message for the user
 */
export function parseBody({ body, headers }: Pick<ApiRequest, "body" | "headers">): Result<unknown> {
  const charset = /;\s*charset="?([^\s;"]+)/i.exec(headers["content-type"] ?? "")?.[1];
  const text = typeof body === "object" ? decodeText(body, charset) : ok(body ?? "");
  if (!text.ok) return text;
  if (text.value.trim() === "") return ok(undefined);
  const problem = exceededLimit(text.value);
  return problem === undefined ? parseJsonText(text.value) : err(problem);
}

/**
 * Checks the limits on the raw text. This must happen before parsing, because the parser would allocate ten million arrays
 * for a body of ten million brackets.
 */
function exceededLimit(text: string): string | undefined {
  const outer: number[] = [];
  let [entries, values] = [1, 0];
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (char === '"') i = endOfString(text, i);
    else if (char === "]" || char === "}") entries = outer.pop() ?? 1;
    else if (char === ",") {
      if (++entries > maxEntries) return `a list or object has more than ${maxEntries} entries`;
      values++;
    } else if (char === "[" || char === "{") {
      if (outer.push(entries) > maxLevels) return `nested deeper than ${maxLevels} levels`;
      entries = 1;
      values++;
    }
    if (values > maxValues) return `more than ${maxValues} values`;
  }
  return undefined;
}

/**
 * Returns the index of the closing quote of the string that begins at `start`, or the text length if the string is unterminated.
 */
function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}
