import { dirname, relative } from "node:path";
import { type ContainerVolume, err, ok, type Result } from "@mesolite/base";
import { makeBelow, type Owner } from "./directory-handle.ts";

/** The sandbox of the container in which this one is nested. */
export function parentSandbox(sandboxDir: string): string {
  return dirname(dirname(sandboxDir));
}

/**
 * Creates the ephemeral volumes that the containers of a pod share in their parent's sandbox. Every user may write to them, whichever users
 * the containers have: the parent's sandbox keeps other tasks out.
 */
export async function makeSharedVolumes(
  sandboxDir: string,
  volumes: readonly ContainerVolume[],
  owner: Owner | undefined,
): Promise<Result<void>> {
  const parent = parentSandbox(sandboxDir);
  for (const { hostPath, isShared, containerPath } of volumes) {
    if (!isShared || hostPath === undefined) continue;
    try {
      await makeBelow(parent, relative(parent, hostPath).split("/"), owner, 0o777);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return err(
        `the shared volume at ${containerPath} ${code === "ENOTDIR" ? "is not a directory" : `cannot be created: ${code}`}`,
      );
    }
  }
  return ok(undefined);
}
