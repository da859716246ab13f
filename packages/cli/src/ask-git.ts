import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import { err, ok, oneLine, type Result } from "@mesolite/base";

/** Runs Git for the checkout whose top is `top`: never for one above it, nor for the one whose hook has started this program. */
export function askGit(top: string, args: readonly string[]): Result<string> {
  const ofHook = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  const env = { ...process.env, ...ofHook, GIT_CEILING_DIRECTORIES: dirname(top) };
  const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: top, env, encoding: "utf8", maxBuffer: 2 ** 28 });
  if (status === 0) return ok(stdout);
  const isMissing = (error as NodeJS.ErrnoException | undefined)?.code === "ENOENT";
  return err(isMissing ? "install Git" : oneLine(error?.message ?? stderr, 300));
}
