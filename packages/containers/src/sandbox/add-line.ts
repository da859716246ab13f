import { closeSync, constants, fstatSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";

/**
 * Adds a line of the agent's own to a sandbox's stderr, if that file exists. Best effort: the disk may be full, and the sandbox belongs to
 * the task, so anything but a regular file is left alone.
 */
export function addLine(sandboxDir: string, line: string): void {
  let fd: number | undefined;
  try {
    fd = openSync(
      join(sandboxDir, "stderr"),
      constants.O_WRONLY | constants.O_APPEND | constants.O_NOFOLLOW | constants.O_NONBLOCK,
    );
    const stat = fstatSync(fd);
    // With a second name it may be a file of somebody else's.
    if (stat.isFile() && stat.nlink === 1) writeSync(fd, `${line}\n`);
  } catch {
    // The line is lost.
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
