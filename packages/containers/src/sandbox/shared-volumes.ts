import { dirname, relative } from "node:path";
import { type ContainerVolume, err, ok, type Result } from "@mesolite/base";
import { makeBelow, type Owner } from "./directory-handle.ts";

/** Returns the sandbox of a nested container's parent. */
export function parentSandbox(sandboxDir: string): string {
  return dirname(dirname(sandboxDir));
}

/**
 * Creates the ephemeral volumes that a pod's containers share in their parent's sandbox. They are world-writable, because the
 * containers may run as different users. The permissions of the parent's sandbox keep other tasks out.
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
