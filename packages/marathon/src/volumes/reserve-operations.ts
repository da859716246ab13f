import type { Offer_Operation, Resource } from "@mesolite/wire";
import type { Match } from "../matching/match-offer.ts";
import type { OfferPool } from "../matching/offer-pool.ts";
import { type Holder, holderOf, type ReservedVolume, persistenceIdOf, reservationLabels } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import type { LocalVolume } from "../runspec/app/resident.ts";

/** The instance that resources are reserved for, and the principal that reserves them. */
export interface Claim extends Holder {
  readonly principal?: string | undefined;
}

/**
 * Builds the operations that reserve all matched resources for an instance, including ports, and create its volumes. The returned
 * match refers to the reserved resources.
 * @param volumes one for each disk of the match, in the same order
 */
export function reserveFor(
  app: Pick<App, "id" | "role">,
  match: Match,
  volumes: readonly ReservedVolume[],
  claim: Claim,
): { readonly operations: readonly Offer_Operation[]; readonly match: Match } {
  const reserved = (resource: Resource): Resource => reservedFor(resource, app.role, claim);
  const [resources, executorResources] = [match.resources.map(reserved), match.executorResources.map(reserved)];
  const disks = match.disks.map((disk, i) => reservedFor(disk, app.role, claim, volumes[i]));
  const created = disks.flatMap((disk, i) => {
    const volume = volumes[i];
    return volume ? [asVolume(disk, app.id, volume, claim.principal)] : [];
  });
  return {
    operations: [
      { type: "RESERVE", reserve: { resources: [...resources, ...executorResources, ...disks] } },
      { type: "CREATE", create: { volumes: created } },
    ],
    match: { ...match, resources: [...resources, ...created], executorResources },
  };
}

/**
 * Adjusts an existing reservation: reserves what is missing and unreserves the surplus. The app's requirements may have changed
 * since the first launch, or an operator may have unreserved some resources.
 */
export function refit(
  app: App,
  match: Match,
  pool: Pick<OfferPool, "surplus">,
  claim: Claim,
): { readonly operations: readonly Offer_Operation[]; readonly match: Match } {
  const missing: Resource[] = [];
  const reserved = (resource: Resource): Resource => {
    if (holderOf(resource)) return resource;
    const made = reservedFor(resource, app.role, claim);
    missing.push(made);
    return made;
  };
  const [resources, executorResources] = [match.resources.map(reserved), match.executorResources.map(reserved)];
  const surplus = pool.surplus();
  return {
    operations: [
      ...(missing.length > 0 ? [{ type: "RESERVE" as const, reserve: { resources: missing } }] : []),
      ...(surplus.length > 0 ? [{ type: "UNRESERVE" as const, unreserve: { resources: surplus } }] : []),
    ],
    match: { ...match, resources, executorResources },
  };
}

/** Destroys the volumes among the resources, then unreserves all of the resources. */
export function releaseOperations(resources: readonly Resource[]): readonly Offer_Operation[] {
  const volumes = resources.filter(({ disk }) => disk?.persistence !== undefined);
  const all = resources.map((resource) => withoutVolume(resource));
  return [
    ...(volumes.length > 0 ? [{ type: "DESTROY" as const, destroy: { volumes } }] : []),
    { type: "UNRESERVE", unreserve: { resources: all } },
  ];
}

/** Reserves and creates volumes for an instance that already has a reservation. */
export function addVolumes(
  app: Pick<App, "id" | "role">,
  disks: readonly Resource[],
  volumes: readonly ReservedVolume[],
  claim: Claim,
): ReturnType<typeof reserveFor> {
  const made = reserveFor(app, { resources: [], executorResources: [], disks, hostPorts: [] }, volumes, claim);
  return volumes.length > 0 ? made : { ...made, operations: [] };
}

/**
 * Gives an unused volume another size. Growing reserves unreserved disk of the volume's kind, and shrinking unreserves the rest.
 * @returns the operations, and the volume that results from them
 */
export function resizeOperations(
  volume: Resource,
  sizeMiB: number,
): { readonly operations: readonly Offer_Operation[]; readonly volume: Resource } {
  const byMiB = sizeMiB - (volume.scalar?.value ?? 0);
  if (byMiB === 0) return { operations: [], volume };
  const scalar = { value: Math.abs(byMiB) };
  const disk = { ...withoutVolume(volume), scalar };
  const operations: Offer_Operation[] =
    byMiB > 0
      ? [
          { type: "RESERVE", reserve: { resources: [disk] } },
          { type: "GROW_VOLUME", grow_volume: { volume, addition: disk } },
        ]
      : [
          { type: "SHRINK_VOLUME", shrink_volume: { volume, subtract: scalar } },
          { type: "UNRESERVE", unreserve: { resources: [disk] } },
        ];
  return { operations, volume: { ...volume, scalar: { value: sizeMiB } } };
}

export function newVolumes(
  wanted: readonly LocalVolume[],
  disks: readonly Resource[],
  uuid: () => string,
): readonly ReservedVolume[] {
  return wanted.map(({ containerPath }, i) => ({ containerPath, uuid: uuid(), sizeMiB: disks[i]?.scalar?.value }));
}

function reservedFor(resource: Resource, role: string, claim: Claim, volume?: ReservedVolume): Resource {
  const { principal } = claim;
  const labels = reservationLabels(claim, volume);
  return { ...resource, reservations: [...(resource.reservations ?? []), { type: "DYNAMIC", role, principal, labels }] };
}

function asVolume(reserved: Resource, appId: string, volume: ReservedVolume, principal: string | undefined): Resource {
  const persistence = { id: persistenceIdOf(appId, volume), principal };
  const disk = { ...reserved.disk, persistence, volume: { container_path: volume.containerPath, mode: "RW" as const } };
  return { ...reserved, disk, ...(volume.name !== undefined && { shared: {} }) };
}

function withoutVolume(volume: Resource): Resource {
  const { disk, shared: _, ...rest } = volume;
  return disk?.source === undefined ? rest : { ...rest, disk: { source: disk.source } };
}
