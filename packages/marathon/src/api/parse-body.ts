import { decodeText, err, ok, parseJsonText, type Result } from "@mesolite/base";
import type { ApiRequest } from "./request.ts";

/**
 * The maximum nesting depth of a request body, limited because bodies are processed recursively. The deepest legitimate bodies
 * are nested groups, which use two levels per group.
 */
const maxLevels = 100;

/**
 * Parses a request body as JSON, in whichever text encoding the client used.
 * @returns the value, undefined if there is no body, or an error message for the user
 */
export function parseBody({ body, headers }: Pick<ApiRequest, "body" | "headers">): Result<unknown> {
  const charset = /;\s*charset="?([^\s;"]+)/i.exec(headers["content-type"] ?? "")?.[1];
  const text = typeof body === "object" ? decodeText(body, charset) : ok(body ?? "");
  if (!text.ok) return text;
  if (text.value.trim() === "") return ok(undefined);
  if (isDeeperThan(maxLevels, text.value)) return err(`nested deeper than ${maxLevels} levels`);
  return parseJsonText(text.value);
}

/**
 * Checks the nesting depth on the raw text. This must happen before parsing, because the parser would allocate ten million arrays
 * for a body of ten million brackets.
 */
function isDeeperThan(levels: number, text: string): boolean {
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (char === '"') i = endOfString(text, i);
    else if (char === "]" || char === "}") depth--;
    else if ((char === "[" || char === "{") && ++depth > levels) return true;
  }
  return false;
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
