import { type CheckResult, oneLine } from "@mesolite/base";

/** @param output the end of what the command wrote; its last line is where most programs say what is wrong */
export function commandResult(exitCode: number, output: string): CheckResult {
  if (exitCode === 0) return { kind: "command", exitCode };
  const last = output
    .split(/[\r\n]/)
    .map((line) => oneLine(line, 300))
    .findLast((line) => line !== "");
  const said = last === undefined ? "without output" : `last line of its output: ${last}`;
  return { kind: "command", exitCode, message: `the check command failed with exit status ${exitCode}, ${said}` };
}

export function lateCommand(timeoutMs: number): CheckResult {
  return { kind: "failed", message: `the check command timed out after ${timeoutMs} ms` };
}
