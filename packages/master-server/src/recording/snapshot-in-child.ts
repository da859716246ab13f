import { execFile } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { programBeside } from "@mesolite/base";
import { snapshotName, type TakeSnapshot } from "@mesolite/runtime";

const program = fileURLToPath(programBeside(import.meta.url, "snapshot-program"));

/**
 * Writes the snapshot in a child process, which is killed when the recording stops.
 * @throws Error with the child's stderr
 */
export const snapshotInChild: TakeSnapshot = async (directory, segment, signal) => {
  try {
    await promisify(execFile)(process.execPath, [program, directory, String(segment)], { signal });
  } catch (error) {
    await rm(join(directory, `${snapshotName(segment)}.tmp`), { force: true });
    const stderr = (error as { readonly stderr?: string }).stderr?.trim() ?? "";
    throw stderr === "" ? error : new Error(stderr.slice(-1_000), { cause: error });
  }
};
