/** Permissions of persistent volumes: a volume belongs to the user of the container that writes to it, and other users cannot enter it. */
import { chownSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { type ContainerVolume, err, ok, type Result } from "@mesolite/base";
import { changeMode, isAccessGroup, shareDirectory } from "./access-group.ts";
import { type Owner, withDirectory } from "./directory-handle.ts";
import { transferOwnership } from "./transfer-ownership.ts";

/**
 * Restricts a volume to its owner and its access group. Also prevents other users from listing the volumes of the same role.
 * @param keepsTraversal whether other users may still open files by name, because a running container may depend on that
 */
export function restrictVolume(path: string, keepsTraversal = false): void {
  restrict(path, keepsTraversal);
  if (/\/volumes\/roles\/[^/]+\/[^/]+$/.test(path)) changeMode(dirname(path), (mode) => mode & ~0o066);
}

function restrict(directory: string, keepsTraversal: boolean): void {
  const closed = (keepsTraversal ? 0o066 : 0o077) & (isAccessGroup(statSync(directory).gid) ? 0o007 : 0o077);
  changeMode(directory, (mode) => (mode | 0o700) & ~closed);
}

/**
 * Restricts access to each volume that is not shared with another container. Fails if a volume is missing, because a task must
 * not restart with an empty directory in place of its data.
 */
export function closeVolumes(volumes: readonly ContainerVolume[]): Promise<Result<void>> {
  return forEachPersistent(volumes, (directory, { isPersistent, readOnly, otherUsers }) => {
    if (isPersistent && !readOnly && otherUsers === undefined) restrict(directory, false);
  });
}

/**
 * Gives a non-root container access to the volumes that it will not own exclusively.
 * @param canOwn false if the agent cannot transfer ownership of volumes to the container's user
 * @returns the supplementary groups that the container needs
 */
export async function shareVolumes(volumes: readonly ContainerVolume[], canOwn = true): Promise<Result<readonly number[]>> {
  const groups: number[] = [];
  const shared = await forEachPersistent(volumes, (directory, { readOnly, otherUsers }) => {
    // With the set-group-ID bit, new files inherit the group.
    if (readOnly || otherUsers === "write" || !canOwn) groups.push(shareDirectory(directory, readOnly ? 0o050 : 0o2070));
  });
  return shared.ok ? ok(groups) : shared;
}

/**
 * Makes the container's user the owner of its writable volumes, including the files in them. The files keep their current owner
 * in two cases: if containers of other users also write to the volume, or if the container's user is root, which has access
 * anyway.
 */
export function ownVolumes(volumes: readonly ContainerVolume[], owner: Owner, signal: AbortSignal): Promise<Result<void>> {
  return forEachPersistent(volumes, async (directory, { readOnly, otherUsers }) => {
    if (readOnly) return;
    if (owner.uid !== 0 && otherUsers !== "write") await transferOwnership(directory, owner, signal, otherUsers !== undefined);
    else if (otherUsers !== "write" || statSync(directory).uid === 0) chownSync(directory, owner.uid, -1);
    if (otherUsers === undefined) restrict(directory, false);
  });
}

/**
 * Lets other users traverse the volumes of a Docker container that starts as root. Such a container may later switch to a user
 * from its image, as PostgreSQL and nginx do. If the container has already made that user the owner of a volume, the volume's
 * mode is left unchanged.
 * @param frameworkUid the uid that earlier Mesolite releases set as the owner of volumes
 */
export function allowTraversal(volumes: readonly ContainerVolume[], frameworkUid = 0): Promise<Result<void>> {
  return forEachPersistent(volumes, (directory, { readOnly, otherUsers }) => {
    if (readOnly || otherUsers !== undefined || [0, frameworkUid, process.getuid?.()].includes(statSync(directory).uid))
      changeMode(directory, (mode) => mode | 0o011);
  });
}

/** Returns the directory of the persistent volume that contains this volume, if any. */
export function persistentDirectory({ hostPath, isPersistent, persistentRoot }: ContainerVolume): string | undefined {
  return isPersistent ? hostPath : persistentRoot;
}

async function forEachPersistent(
  volumes: readonly ContainerVolume[],
  use: (directory: string, volume: ContainerVolume) => void | Promise<void>,
): Promise<Result<void>> {
  for (const volume of volumes) {
    const path = persistentDirectory(volume);
    if (path === undefined) continue;
    try {
      await withDirectory(path, (directory) => use(directory, volume));
    } catch (error) {
      return err(`cannot use the persistent volume at ${volume.containerPath}: ${(error as Error).message}`);
    }
  }
  return ok(undefined);
}
