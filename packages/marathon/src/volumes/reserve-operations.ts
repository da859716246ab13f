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
  const [resources, executorResources, disks] = [match.resources, match.executorResources, match.disks].map((all) =>
    all.map(reserved),
  ) as [Resource[], Resource[], Resource[]];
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

export function newVolumes(
  wanted: readonly LocalVolume[],
  disks: readonly Resource[],
  uuid: () => string,
): readonly ReservedVolume[] {
  return wanted.map(({ containerPath }, i) => ({ containerPath, uuid: uuid(), sizeMiB: disks[i]?.scalar?.value }));
}

function reservedFor(resource: Resource, role: string, claim: Claim): Resource {
  const { principal } = claim;
  const labels = reservationLabels(claim);
  return { ...resource, reservations: [...(resource.reservations ?? []), { type: "DYNAMIC", role, principal, labels }] };
}

function asVolume(reserved: Resource, appId: string, volume: ReservedVolume, principal: string | undefined): Resource {
  const persistence = { id: persistenceIdOf(appId, volume), principal };
  return { ...reserved, disk: { ...reserved.disk, persistence, volume: { container_path: volume.containerPath, mode: "RW" } } };
}

function withoutVolume({ disk, ...rest }: Resource): Resource {
  return disk?.source === undefined ? rest : { ...rest, disk: { source: disk.source } };
}
