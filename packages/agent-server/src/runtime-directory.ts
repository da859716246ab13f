import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";

/**
 * Returns the directory for state that is needed only until the next reboot. As in Mesos, an unprivileged agent that cannot write
 * to /var/run falls back to the temporary directory, unless --runtime_dir is set.
 * @param defaultDir the flag's default value
 */
export function runtimeDirectory(given: string | undefined, defaultDir: string, canWrite = isWritable): string {
  if (given !== undefined) return resolve(given); // Make the path absolute, because the launch helper has a different working directory.
  return canWrite(defaultDir) ? defaultDir : join(tmpdir(), "mesos/runtime");
}

/** Whether the directory exists and is writable, or can be created. */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK | constants.X_OK);
    return true;
  } catch (error) {
    return (error as { readonly code?: string }).code === "ENOENT" && path !== dirname(path) && isWritable(dirname(path));
  }
}
