import { checkOutputPrefix, type CheckResult, oneLine } from "@mesolite/base";

/**
 * Builds the result of a command check.
 * @param output the end of the command's output. Only the end is needed, because most programs print their error on the last line.
 */
export function commandResult(exitCode: number, output: string): CheckResult {
  if (exitCode === 0) return { kind: "command", exitCode };
  return { kind: "command", exitCode, message: `the check command ${exitText(exitCode, output)}` };
}

export function exitText(exitCode: number, output: string): string {
  const last = output
    .split(/[\r\n]/)
    .map((line) => oneLine(line, 300))
    .findLast((line) => line !== "");
  const detail = last === undefined ? ", without output" : checkOutputPrefix + last;
  return `failed with exit status ${exitCode}${detail}`;
}

export function commandTimedOut(timeoutMs: number): CheckResult {
  return { kind: "failed", message: `the check command timed out after ${timeoutMs} ms` };
}
