import { accessSync, constants } from "node:fs";
import { errorMessage } from "@mesolite/base/error-message";
import { makeDirectory } from "@mesolite/runtime/make-directory";
import { StartError } from "../lifecycle/daemon.ts";

/**
 * Creates the directory that a flag specifies, and returns its path.
 * @throws StartError with the flag, the path and a remedy if it is not writable
 */
export function makeDir(program: string, flag: string, path: string): string {
  if (path === "") throw new StartError(`${program}: --${flag} is empty: specify a directory`);
  try {
    makeDirectory(path);
    accessSync(path, constants.W_OK | constants.X_OK);
    return path;
  } catch (error) {
    const { code } = error as { code?: string };
    const why = code === "EACCES" || code === "EPERM" || code === "EROFS" ? "the directory is not writable" : errorMessage(error);
    throw new StartError(`${program}: --${flag}=${path}: ${why}; choose another directory, or grant this user write permission`);
  }
}
