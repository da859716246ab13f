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
import { hasVolume, holderOf, type KeptVolume, volumeOf } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { type LocalVolume, localVolumesOf } from "../runspec/app/resident.ts";
import type { Disk } from "./disk-match.ts";

/** One resource of an offer and what is left of it. Scalars in thousandths, as Mesos counts them. */
interface Entry {
  readonly resource: Resource;
  leftMilli: number;
  ranges: readonly PortRange[];
}

/** Both ends included. */
export interface PortRange {
  readonly begin: number;
  readonly end: number;
}

export const unreserved = "*";

/** The role that a resource is reserved for; "*" = nobody. */
export function reservedRole(resource: Resource): string {
  return reservationRole(resource) ?? unreserved;
}

/**
 * What is left of one offer while tasks are fitted into it. Reserved resources are used before unreserved ones. Revocable, shared and
 * volume resources are left alone: they must be asked for explicitly. So is what is kept for an instance: it has a pool of its own, in which that
 * comes first, and then what nobody has reserved, but for ports.
 */
export class OfferPool {
  /** The instance that all of this is kept for. */
  readonly instanceId: string | undefined;
  /** The persistent volumes that are kept for it. */
  readonly volumes: readonly Resource[];
  readonly #entries: Entry[];
  /** Disks beside the agent's own, which only volumes use. */
  readonly #disks: readonly Entry[];

  /** @param owner the instance that the pool is for, with what is left of the offer for all others */
  constructor(
    offer: Offer,
    owner?: { readonly instanceId: string; readonly volumes: readonly KeptVolume[]; readonly others: OfferPool },
  ) {
    const { instanceId, volumes = [], others } = owner ?? {};
    this.instanceId = instanceId;
    const mine = (offer.resources ?? []).filter((resource) => holderOf(resource)?.instanceId === instanceId);
    this.volumes = owner ? mine.filter((resource) => hasVolume(volumes, volumeOf(resource))) : [];
    const usable = mine.filter((r) => !isRevocable(r) && !isShared(r) && !isPersistentVolume(r));
    const isUnreserved = ({ resource }: Entry): number => (reservedRole(resource) === unreserved ? 1 : 0);
    const entries = usable.filter((r) => !r.disk?.source).map(entryOf);
    const shared = others ? others.#entries.filter((e) => isUnreserved(e) && e.resource.name !== "ports") : [];
    this.#entries = [...entries.sort((a, b) => isUnreserved(a) - isUnreserved(b)), ...shared];
    this.#disks = others ? others.#disks : usable.filter((r) => r.disk?.source && reservedRole(r) === unreserved).map(entryOf);
  }

  /** The persistent volumes of an app that must be created: all of them, unless the pool is that of an instance with data. */
  lackingVolumes(app: App): readonly LocalVolume[] {
    const paths = this.volumes.map((resource) => volumeOf(resource)?.containerPath);
    return localVolumesOf(app).filter(({ containerPath }) => !paths.includes(containerPath));
  }

  /** Lets an instance choose among the unreserved ports too. */
  addPortsOf(others: OfferPool): void {
    this.#entries.push(...others.#of("ports", new Set([unreserved])));
  }

  disks(): readonly Disk[] {
    return this.#disks.map(({ resource, leftMilli }) => ({ resource, leftMiB: fromMillis(leftMilli) }));
  }

  /** Takes a part of one of {@link disks}. */
  takeDisk(index: number, sizeMiB: number): Resource {
    const entry = must(this.#disks[index], "disk of the offer");
    entry.leftMilli -= toMillis(sizeMiB);
    return { ...entry.resource, scalar: { value: sizeMiB } };
  }

  /** The roles that the offer's resources are reserved for, "*" among them; also of those that are used up. */
  roles(): readonly string[] {
    return [...new Set(this.#entries.map(({ resource }) => reservedRole(resource)))];
  }

  /** Amount of a scalar that is left in resources reserved for one of `roles`. */
  available(name: string, roles: ReadonlySet<string>): number {
    return fromMillis(this.#of(name, roles).reduce((sum, entry) => sum + entry.leftMilli, 0));
  }

  /** Takes an amount that {@link available} has promised. */
  take(name: string, amount: number, roles: ReadonlySet<string>): Resource[] {
    let wanted = toMillis(amount);
    const taken: Resource[] = [];
    for (const entry of this.#of(name, roles)) {
      const part = Math.min(wanted, entry.leftMilli);
      if (part <= 0) continue;
      entry.leftMilli -= part;
      wanted -= part;
      taken.push({ ...entry.resource, scalar: { value: fromMillis(part) } });
    }
    return taken;
  }

  /** What is kept for the instance, and was not taken. */
  surplus(): readonly Resource[] {
    return this.#entries.flatMap(({ resource, leftMilli, ranges }): Resource[] => {
      if (!holderOf(resource)) return [];
      if (ranges.length > 0) return [{ ...resource, ranges: { range: [...ranges] } }];
      return leftMilli > 0 ? [{ ...resource, scalar: { value: fromMillis(leftMilli) } }] : [];
    });
  }

  portRanges(roles: ReadonlySet<string>): readonly PortRange[] {
    return this.#of("ports", roles).flatMap((entry) => entry.ranges);
  }

  /** Takes ports that {@link portRanges} contains. */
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

function entryOf(resource: Resource): Entry {
  return { resource, leftMilli: toMillis(resource.scalar?.value ?? 0), ranges: resource.ranges?.range ?? [] };
}
