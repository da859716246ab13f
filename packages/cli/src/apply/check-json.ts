/** Detects input that `JSON.parse` accepts but silently changes: duplicate keys, and numbers that a double cannot hold. */
import { CommandError } from "../report.ts";

/** An error at a position in a definition file. */
export function errorAt(file: string, text: string, offset: number, message: string): CommandError {
  return new CommandError(`${file}, line ${text.slice(0, offset).split("\n").length}: ${message}`);
}

/** Matches a string (with the colon if it is a key), a number or a brace. */
const token = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|(-?\d[\d.eE+-]*)|[{}]/g;

/**
 * @param text valid JSON
 * @throws CommandError with the file and line
 */
export function checkJson(file: string, text: string): void {
  const keysOfOpenObjects: Set<string>[] = [];
  for (const { 0: whole, 1: string, 2: colon, 3: number, index } of text.matchAll(token)) {
    if (whole === "{") keysOfOpenObjects.push(new Set());
    else if (whole === "}") keysOfOpenObjects.pop();
    else if (number !== undefined) {
      const problem = numberProblem(number, Number(number));
      if (problem !== undefined) throw errorAt(file, text, index, problem);
    } else if (string !== undefined && colon !== undefined) {
      const key = JSON.parse(string) as string;
      const keys = keysOfOpenObjects.at(-1);
      if (keys?.has(key)) throw errorAt(file, text, index, `duplicate key ${JSON.stringify(key)}; remove one of them`);
      keys?.add(key);
    }
  }
}

/** Returns why a number would not reach Marathon as it is written, or undefined. Rounding in the last digits of a fraction is accepted. */
export function numberProblem(source: string, value: number): string | undefined {
  if (!Number.isFinite(value))
    return `JSON cannot represent the number ${source}; write a finite number, or quote it if it is text`;
  if (value !== 0 && Math.abs(value) <= Number.MAX_SAFE_INTEGER) return undefined;
  const decimal = /^0[xo]/.test(source) ? BigInt(source).toString() : source;
  if (significantDigits(decimal) === significantDigits(String(value))) return undefined;
  return `${source} would be rounded to ${value}; write a number with fewer digits, or quote it if it is text`;
}

function significantDigits(decimal: string): string {
  return /[1-9](\d*[1-9])?/.exec(decimal.replace(/e.*|\./gi, ""))?.[0] ?? "";
}
