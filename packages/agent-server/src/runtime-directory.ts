import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";

/**
 * Where an agent keeps what is needed until the machine restarts. As in Mesos, an ordinary user's agent, who may not write to /var/run, has a
 * folder among the temporary files, unless --runtime_dir names one.
 * @param usual the flag's default
 */
export function runtimeDirectory(given: string | undefined, usual: string, canWrite = isWritable): string {
  if (given !== undefined) return resolve(given); // The launch helper works in another directory.
  return canWrite(usual) ? usual : join(tmpdir(), "mesos/runtime");
}

/** Whether a directory is there to be written to, or can be created. */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK | constants.X_OK);
    return true;
  } catch (error) {
    return (error as { readonly code?: string }).code === "ENOENT" && path !== dirname(path) && isWritable(dirname(path));
  }
}
