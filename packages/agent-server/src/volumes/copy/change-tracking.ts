/** When an unchanged ctime proves that a file has not changed. */
import { statfs } from "node:fs/promises";

/** A file that changed this recently may change again with the same timestamp, or may be in the middle of a write. */
export const recentSeconds = 2;
/** ext4, XFS, Btrfs, F2FS and overlayfs update the ctime when a mapped page becomes dirty. Others, such as tmpfs, may not. */
const trackingTypes: ReadonlySet<number> = new Set([0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x794c7630]);

export async function tracksMappedWrites(path: string): Promise<boolean> {
  return trackingTypes.has(Number((await statfs(path, { bigint: true })).type & 0xffffffffn));
}
