/**
 * Until a rebuild is confirmed, it may be a test beside the real cluster, whose ID it shares. Its snapshots therefore get a `cluster`
 * tag of their own. The real cluster then treats them as those of another cluster: they displace no backup, and are never a default. Only the
 * rebuilt cluster, and those that descend from it, read the tag as their own ID. Signatures cover that ID, and not the stored tag.
 */
import { type Rebuild, unconfirmedRebuild } from "@mesolite/api";
import type { ResticSnapshot } from "./run-restic.ts";

const prefix = "cluster=rebuild-";

export function tagsToStore(tags: readonly string[], rebuilds: readonly Rebuild[] | undefined): readonly string[] {
  const rebuild = unconfirmedRebuild(rebuilds);
  return rebuild ? tags.map((tag) => (tag.startsWith("cluster=") ? prefix + rebuild.atMs : tag)) : tags;
}

export function withOwnRebuilds(
  snapshots: readonly ResticSnapshot[],
  rebuilds: readonly Rebuild[],
  cluster: string,
): readonly ResticSnapshot[] {
  if (rebuilds.length === 0) return snapshots;
  const own = new Set(rebuilds.map(({ atMs }) => prefix + atMs));
  return snapshots.map((one) => ({ ...one, tags: one.tags.map((tag) => (own.has(tag) ? `cluster=${cluster}` : tag)) }));
}

export function isFromUnconfirmedRebuild({ tags }: ResticSnapshot): boolean {
  return tags.some((tag) => tag.startsWith(prefix));
}
