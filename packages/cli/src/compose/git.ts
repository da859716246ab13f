import { spawnSync } from "node:child_process";

/** Returns the output of a Git command, or undefined if it fails or Git is not installed. */
export type Git = (...args: readonly string[]) => string | undefined;

/** Enough to fetch the history of a large repository. */
const timeout = 120_000;

export function gitIn(directory: string): Git {
  const env = { ...process.env, GIT_TERMINAL_PROMPT: "0", GIT_OPTIONAL_LOCKS: "0" };
  return (...args) => {
    const { status, stdout } = spawnSync("git", args, { cwd: directory, encoding: "utf8", timeout, env });
    return status === 0 ? stdout.trim() : undefined;
  };
}

export function linesOf(output: string | undefined): string[] {
  return output ? output.split("\n") : [];
}
