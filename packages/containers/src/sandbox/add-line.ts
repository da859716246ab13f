import { closeSync, constants, fstatSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";

/**
 * Appends a line from the agent to a sandbox's stderr, if that file exists. Best effort, because the disk may be full. The task
 * controls the sandbox, so only a regular file is written to.
 */
export function addLine(sandboxDir: string, line: string): void {
  let fd: number | undefined;
  try {
    fd = openSync(
      join(sandboxDir, "stderr"),
      constants.O_WRONLY | constants.O_APPEND | constants.O_NOFOLLOW | constants.O_NONBLOCK,
    );
    const stat = fstatSync(fd);
    // Skip a file with a second hard link, because it could be another user's file.
    if (stat.isFile() && stat.nlink === 1) writeSync(fd, `${line}\n`);
  } catch {
    // The line is lost.
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
