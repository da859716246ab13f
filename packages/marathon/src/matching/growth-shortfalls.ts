import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { reservedMiB } from "../runspec/app/resident.ts";
import { diskRootOf, matchDisks } from "./disk-match.ts";
import type { OfferPool } from "./offer-pool.ts";

/** Returns what an offer lacks for the growth of an instance's volumes, after its task and its new volumes have their disk. */
export function growthShortfalls(app: App, pool: OfferPool): readonly Mismatch[] {
  if (pool.newSizes.size === 0) return [];
  return [...pool.growth()].flatMap(([root, byMiB]): Mismatch[] => {
    const { spareMiB, freeMiB } = pool.spaceOn(root);
    const wanted = byMiB + otherUseMiB(app, pool, root) - spareMiB;
    return byMiB > 0 && wanted > freeMiB ? [{ reason: "InsufficientDisk", wanted, available: freeMiB }] : [];
  });
}

/** Returns the space on a disk that the task and the new volumes take. */
export function otherUseMiB(app: App, pool: OfferPool, root: string | undefined): number {
  const added = pool.lackingVolumes(app).map(({ persistent }) => persistent);
  const sandboxMiB = app.disk + (app.executorResources?.disk ?? 0);
  if (root === undefined) return added.reduce((sum, one) => sum + (one.type === "root" ? reservedMiB(one) : 0), sandboxMiB);
  const disks = pool.disks();
  const matched = matchDisks(
    added.filter(({ type }) => type !== "root"),
    disks,
  );
  const places = matched.ok ? matched.places.filter(({ disk }) => diskRootOf(disks[disk]?.resource ?? {}) === root) : [];
  return places.reduce((sum, { sizeMiB }) => sum + sizeMiB, 0);
}
