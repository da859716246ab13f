import { patternOf } from "@mesolite/base/pattern";
import type { Resource } from "@mesolite/wire";
import type { PersistentVolume } from "../runspec/app/app.ts";
import { reservedMiB } from "../runspec/app/resident.ts";

/** A PATH or MOUNT disk and its remaining space in MiB. */
export interface Disk {
  readonly resource: Resource;
  readonly leftMiB: number;
}

export type DiskMatch =
  /** The disk index and the size of each volume. A mount volume takes its whole disk. */
  | { readonly ok: true; readonly places: readonly DiskPlace[] }
  /** `wanted` and `available` describe the first volume that does not fit. */
  | { readonly ok: false; readonly wanted: number; readonly available: number };

export interface DiskPlace {
  readonly disk: number;
  readonly sizeMiB: number;
}

/**
 * Assigns disks to volumes of type `path` and `mount`, largest volume first. A path volume gets the disk with the most free
 * space. A mount volume gets the smallest disk that is large enough.
 */
export function matchDisks(volumes: readonly PersistentVolume[], disks: readonly Disk[]): DiskMatch {
  const leftMiB = disks.map((disk) => disk.leftMiB);
  const places = new Map<PersistentVolume, DiskPlace>();
  for (const volume of [...volumes].sort((a, b) => reservedMiB(b) - reservedMiB(a))) {
    const open = disks.flatMap(({ resource }, i) => (suits(volume, resource) ? [{ disk: i, left: leftMiB[i] ?? 0 }] : []));
    const wanted = reservedMiB(volume);
    const isMount = volume.type === "mount";
    const fitting = open.filter(({ left }) => left >= wanted && left <= (volume.maxSize ?? Infinity));
    const [best] = fitting.sort((a, b) => (isMount ? a.left - b.left : b.left - a.left));
    if (!best) return { ok: false, wanted, available: Math.max(0, ...open.map(({ left }) => left)) };
    const sizeMiB = isMount ? best.left : wanted;
    leftMiB[best.disk] = best.left - sizeMiB;
    places.set(volume, { disk: best.disk, sizeMiB });
  }
  return { ok: true, places: volumes.flatMap((volume) => places.get(volume) ?? []) };
}

/** Returns the root of a PATH or MOUNT disk, or undefined for the agent's main disk. */
export function diskRootOf({ disk }: Pick<Resource, "disk">): string | undefined {
  return disk?.source && (disk.source.path?.root ?? disk.source.mount?.root ?? "");
}

function suits({ type, profileName, constraints }: PersistentVolume, { disk }: Resource): boolean {
  const source = disk?.source;
  if (source?.type !== (type === "mount" ? "MOUNT" : "PATH") || source.profile !== profileName) return false;
  const root = diskRootOf({ disk }) ?? "";
  return constraints.every(([, operator, value = ""]) => patternOf(value)?.matches(root) === (operator === "LIKE"));
}
