import { lstatSync, readdirSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { makeDirectory } from "@mesolite/runtime";

/**
 * Renames a file or directory. A mount point cannot be renamed, so its content moves to a subdirectory, to which `target` then links.
 * @param subdirectory starts with `left-` or `replaced-`
 */
export function moveAside(path: string, target: string, subdirectory: string): void {
  const earlier = lstatSync(target, { throwIfNoEntry: false });
  if (earlier?.isSymbolicLink()) return;
  // A daemon has run since an interrupted `leave`. Its files must not stay behind for the next cluster.
  if (earlier) return moveAside(path, `${target}.2`, subdirectory);
  try {
    renameSync(path, target);
  } catch (error) {
    if (!["EBUSY", "EXDEV"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    const inside = join(path, subdirectory);
    makeDirectory(inside);
    for (const name of readdirSync(path)) if (!/^(left|replaced)-/.test(name)) renameSync(join(path, name), join(inside, name));
    symlinkSync(inside, target);
  }
}
