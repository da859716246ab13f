import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile, rm, rmdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { errorMessage } from "@mesolite/base/error-message";

/**
 * Removes either a sandbox (`…/frameworks/<id>/executors/<id>/runs/<id>`) and its empty parents below `frameworks`, or the whole
 * directory of a former agent. Mounts inside the directory are unmounted first, because the removal would otherwise descend into
 * them and delete data outside the sandbox.
 * @returns an error message, or undefined on success. A failed removal can be retried
 */
export async function removeSandbox(path: string): Promise<string | undefined> {
  try {
    for (const mount of await mountsBelow(path)) await promisify(execFile)("umount", ["--", mount]);
    await rm(path, { recursive: true, force: true });
    if (basename(dirname(path)) === "runs") await removeEmptyParents(path);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

/** In a line of mountinfo, fields are separated by spaces, and spaces within a field are escaped in octal. */
export function mountPointOf(line: string): string {
  return (line.split(" ")[4] ?? "").replace(/\\([0-7]{3})/g, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}

/** Returns the mount points at or below `path`, innermost first. */
export async function mountsBelow(path: string): Promise<readonly string[]> {
  const lines = (await readFile("/proc/self/mountinfo", "utf8")).split("\n");
  const mounts = lines.map(mountPointOf);
  return mounts.filter((mount) => mount.startsWith(`${path}/`) || mount === path).toReversed();
}

/**
 * Removes the empty parent directories of a sandbox. This is safe while an executor is starting, because its launch recreates the
 * directories that it needs.
 */
async function removeEmptyParents(path: string): Promise<void> {
  const runs = dirname(path);
  await removeDeadLink(join(runs, "latest"));
  for (let parent = runs; basename(parent) !== "frameworks" && parent !== "/"; parent = dirname(parent)) {
    try {
      await rmdir(parent);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOTEMPTY" || code === "EEXIST") return;
      if (code !== "ENOENT") throw error;
    }
  }
}

/** Removes the `latest` symlink if the run that it points to is gone. */
async function removeDeadLink(link: string): Promise<void> {
  if (!existsSync(link)) await rm(link, { force: true });
}
