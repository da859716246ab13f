/**
 * Lets containers that run as different users share a directory, while all other users are kept out. The directory is assigned a
 * unique group id, called its access group, and each container gets that id as a supplementary group. The id is stored nowhere
 * except in the directory's ownership, which survives agent restarts.
 */
import { randomInt } from "node:crypto";
import { chmodSync, chownSync, statSync } from "node:fs";

/**
 * The range of group ids for shared directories. It lies above the ranges of ordinary groups and of `/etc/subgid`, and is large
 * enough that random ids do not collide.
 */
const accessGroups = { first: 2 ** 30, end: 2 ** 30 + 2 ** 29 } as const;

export function isAccessGroup(gid: number): boolean {
  return gid >= accessGroups.first && gid < accessGroups.end;
}

/**
 * Grants the permissions in `modeBits` to the directory's access group, and assigns that group first if necessary. This is
 * synchronous, so that concurrent launches cannot assign different groups.
 * @param directory a stable path, see `withDirectory`
 * @returns the id of the group that a container must join
 */
export function shareDirectory(directory: string, modeBits: number): number {
  const before = statSync(directory);
  try {
    if (!isAccessGroup(before.gid)) chownSync(directory, -1, randomInt(accessGroups.first, accessGroups.end));
  } catch (error) {
    // The group cannot be changed if the agent is not root, or if its user namespace does not map these group ids. The
    // directory's current group is then used instead.
    if (!["EPERM", "EINVAL"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
  changeMode(directory, (mode) => mode | modeBits);
  return statSync(directory).gid;
}

/**
 * Changes a directory's mode. Does nothing if the agent is neither root nor the owner of the directory. That can happen after a
 * Docker container has taken ownership of the directory.
 */
export function changeMode(directory: string, change: (mode: number) => number): void {
  const { mode, uid } = statSync(directory);
  const wanted = change(mode & 0o7777);
  if (wanted !== (mode & 0o7777) && [0, uid].includes(process.getuid?.() ?? 0)) chmodSync(directory, wanted);
}
