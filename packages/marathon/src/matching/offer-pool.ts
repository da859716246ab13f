import { must } from "@mesolite/base";
import {
  coalesce,
  fromMillis,
  isPersistentVolume,
  isRevocable,
  isShared,
  reservationRole,
  subtractRanges,
  toMillis,
} from "@mesolite/resources";
import type { Offer, Resource } from "@mesolite/wire";
import { hasVolume, holderOf, type ReservedVolume, volumeOf } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { type LocalVolume, localVolumesOf } from "../runspec/app/resident.ts";
import { type Disk, diskRootOf } from "./disk-match.ts";

/** One resource of an offer and its remaining amount. Scalars are in thousandths, as in Mesos. */
interface Entry {
  readonly resource: Resource;
  leftMilli: number;
  ranges: readonly PortRange[];
}

/** An inclusive range. */
export interface PortRange {
  readonly begin: number;
  readonly end: number;
}

export const unreserved = "*";

/** Returns the role that a resource is reserved for, or "*" if it is unreserved. */
export function reservedRole(resource: Resource): string {
  return reservationRole(resource) ?? unreserved;
}

/**
 * Tracks the remaining resources of an offer while tasks are matched against it. Reserved resources are used before unreserved
 * ones. Revocable resources, shared resources and persistent volumes are excluded, because they must be requested explicitly. The
 * resources that are reserved for one instance form a separate pool. If that pool runs short, the instance may also use the
 * offer's unreserved resources, except for ports.
 */
export class OfferPool {
  /** The instance that the pool's resources are reserved for, if any. */
  readonly instanceId: string | undefined;
  /** The persistent volumes of that instance. */
  readonly volumes: readonly Resource[];
  /** The new size of each of these volumes that the launch resizes. */
  readonly newSizes = new Map<Resource, number>();
  readonly #entries: Entry[];
  /** PATH and MOUNT disks, which are used only for volumes. */
  readonly #disks: readonly Entry[];
  /** Space on such disks that was reserved for the instance, but that a lost operation did not make part of a volume. */
  readonly #spareDisks: readonly Entry[];
  readonly #revocableCpus: readonly Entry[];

  /** @param owner set if the pool is for the reservation of one instance. `owner.others` is the general pool of the same offer. */
  constructor(
    offer: Offer,
    owner?: { readonly instanceId: string; readonly volumes: readonly ReservedVolume[]; readonly others: OfferPool },
  ) {
    const { instanceId, volumes = [], others } = owner ?? {};
    this.instanceId = instanceId;
    const mine = (offer.resources ?? []).filter((resource) => holderOf(resource)?.instanceId === instanceId);
    this.volumes = owner ? mine.filter((resource) => hasVolume(volumes, volumeOf(resource))) : [];
    const usable = mine.filter((r) => !isRevocable(r) && !isShared(r) && !isPersistentVolume(r));
    this.#revocableCpus = mine.filter((r) => isRevocable(r) && r.name === "cpus").map(entryOf);
    const isUnreserved = ({ resource }: Entry): number => (reservedRole(resource) === unreserved ? 1 : 0);
    const entries = usable.filter((r) => !r.disk?.source).map(entryOf);
    const shared = others ? others.#entries.filter((e) => isUnreserved(e) && e.resource.name !== "ports") : [];
    this.#entries = [...entries.sort((a, b) => isUnreserved(a) - isUnreserved(b)), ...shared];
    this.#spareDisks = owner ? usable.filter((r) => r.disk?.source).map(entryOf) : [];
    this.#disks = others ? others.#disks : usable.filter((r) => r.disk?.source && reservedRole(r) === unreserved).map(entryOf);
  }

  /** Returns the app's persistent volumes that are not in this pool and must be created. */
  lackingVolumes(app: App): readonly LocalVolume[] {
    const paths = this.volumes.map((resource) => volumeOf(resource)?.containerPath);
    return localVolumesOf(app).filter(({ containerPath }) => !paths.includes(containerPath));
  }

  /** Lets the instance use unreserved ports as well. */
  addPortsOf(others: OfferPool): void {
    this.#entries.push(...others.#of("ports", new Set([unreserved])));
  }

  disks(): readonly Disk[] {
    return this.#disks.map(({ resource, leftMilli }) => ({ resource, leftMiB: fromMillis(leftMilli) }));
  }

  /** Takes space from one of the {@link disks}. */
  takeDisk(index: number, sizeMiB: number): Resource {
    const entry = must(this.#disks[index], "disk of the offer");
    entry.leftMilli -= toMillis(sizeMiB);
    return { ...entry.resource, scalar: { value: sizeMiB } };
  }

  /** Returns by how much the volumes grow in total on each disk. The key is `diskRootOf`. */
  growth(): ReadonlyMap<string | undefined, number> {
    const byDisk = new Map<string | undefined, number>();
    for (const [volume, sizeMiB] of this.newSizes) {
      const root = diskRootOf(volume);
      byDisk.set(root, (byDisk.get(root) ?? 0) + sizeMiB - (volume.scalar?.value ?? 0));
    }
    return byDisk;
  }

  /** Returns the remaining space on a disk that is reserved for the instance, and the space that is unreserved. */
  spaceOn(root: string | undefined): { readonly spareMiB: number; readonly freeMiB: number } {
    const sum = (entries: readonly Entry[]): number => fromMillis(entries.reduce((milli, one) => milli + one.leftMilli, 0));
    return { spareMiB: sum(this.#onDisk(root, true)), freeMiB: sum(this.#onDisk(root, false)) };
  }

  /** Takes the unreserved disk for the {@link growth}. The instance's {@link surplus} is unreserved first, and covers a part. */
  takeGrowth(): void {
    for (const [root, byMiB] of this.growth())
      takeFrom(this.#onDisk(root, false), Math.max(0, byMiB - this.spaceOn(root).spareMiB));
  }

  #onDisk(root: string | undefined, isOwn: boolean): readonly Entry[] {
    return [...this.#entries, ...this.#disks, ...this.#spareDisks].filter(
      ({ resource }) => resource.name === "disk" && diskRootOf(resource) === root && (holderOf(resource) !== undefined) === isOwn,
    );
  }

  /** Returns the reservation roles of the offer's resources, including "*" and including resources that are used up. */
  roles(): readonly string[] {
    return [...new Set(this.#entries.map(({ resource }) => reservedRole(resource)))];
  }

  /** Returns the remaining amount of a scalar resource in the given roles. */
  available(name: string, roles: ReadonlySet<string>): number {
    return fromMillis(this.#of(name, roles).reduce((sum, entry) => sum + entry.leftMilli, 0));
  }

  /** Returns the remaining amount of a scalar resource in all roles. */
  total(name: string): number {
    let milli = 0;
    for (const entry of this.#entries) if (entry.resource.name === name) milli += entry.leftMilli;
    return fromMillis(milli);
  }

  /** Takes an amount of a scalar resource. The caller must first check with {@link available} that enough is left. */
  take(name: string, amount: number, roles: ReadonlySet<string>): Resource[] {
    return takeFrom(this.#of(name, roles), amount);
  }

  hasRevocableCpus(amount: number): boolean {
    return this.#revocableCpus.reduce((sum, entry) => sum + entry.leftMilli, 0) >= toMillis(amount);
  }

  /** The caller must first check with {@link hasRevocableCpus} that enough is left. */
  takeRevocableCpus(amount: number): Resource[] {
    return takeFrom(this.#revocableCpus, amount);
  }

  /** Returns a function that gives back everything that is taken from now on. */
  checkpoint(): () => void {
    const saved = [...this.#entries, ...this.#disks, ...this.#revocableCpus].map((entry) => ({ entry, before: { ...entry } }));
    return () => {
      for (const { entry, before } of saved) Object.assign(entry, before);
    };
  }

  /** Returns the resources that are reserved for the instance but were not taken. */
  surplus(): readonly Resource[] {
    return [...this.#entries, ...this.#spareDisks].flatMap(({ resource, leftMilli, ranges }): Resource[] => {
      if (!holderOf(resource)) return [];
      if (ranges.length > 0) return [{ ...resource, ranges: { range: [...ranges] } }];
      return leftMilli > 0 ? [{ ...resource, scalar: { value: fromMillis(leftMilli) } }] : [];
    });
  }

  portRanges(roles: ReadonlySet<string>): readonly PortRange[] {
    // `flatMap` is slow for the hundreds of ranges that a busy agent has.
    return ([] as PortRange[]).concat(...this.#of("ports", roles).map((entry) => entry.ranges));
  }

  /** Takes ports, which must be within {@link portRanges}. */
  takePorts(ports: readonly number[], roles: ReadonlySet<string>): Resource[] {
    return this.#of("ports", roles).flatMap((entry) => {
      const mine = ports
        .filter((port) => entry.ranges.some((range) => port >= range.begin && port <= range.end))
        .sort((a, b) => a - b);
      if (mine.length === 0) return [];
      const taken = coalesce(mine.map((port) => ({ begin: port, end: port })));
      entry.ranges = subtractRanges(entry.ranges, taken);
      return [{ ...entry.resource, ranges: { range: taken } }];
    });
  }

  #of(name: string, roles: ReadonlySet<string>): readonly Entry[] {
    return this.#entries.filter((entry) => entry.resource.name === name && roles.has(reservedRole(entry.resource)));
  }
}

function takeFrom(entries: readonly Entry[], amount: number): Resource[] {
  let wanted = toMillis(amount);
  const taken: Resource[] = [];
  for (const entry of entries) {
    const part = Math.min(wanted, entry.leftMilli);
    if (part <= 0) continue;
    entry.leftMilli -= part;
    wanted -= part;
    taken.push({ ...entry.resource, scalar: { value: fromMillis(part) } });
  }
  return taken;
}

function entryOf(resource: Resource): Entry {
  return { resource, leftMilli: toMillis(resource.scalar?.value ?? 0), ranges: resource.ranges?.range ?? [] };
}
