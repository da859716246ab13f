import { must, Random } from "@mesolite/base";
import type { Offer, Offer_Operation, Resource } from "@mesolite/wire";
import { putInstance } from "../instances/update-instance.ts";
import { diskRootOf } from "../matching/disk-match.ts";
import { growthShortfalls, otherUseMiB } from "../matching/growth-shortfalls.ts";
import type { Match } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { matchPorts } from "../matching/port-match.ts";
import { isScheduled, isUnreachable, type Instance } from "../model/instance.ts";
import {
  confirmedVolumes,
  holderOf,
  type ReservedVolume,
  type Reservation,
  volumeOf,
  volumesExcept,
} from "../model/reservation.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { addVolumes, newVolumes, refit, reserveFor, resizeOperations } from "./reserve-operations.ts";
import { volumesAtLaunch } from "./reuse-retained.ts";
import { sizeAtLaunch } from "./volume-sizes.ts";

/** An instance that is waiting for a task, and the part of an offer that the task may use. */
export interface LaunchCandidate {
  readonly instance: Instance;
  readonly pool: OfferPool;
}

/** Returns the app's scheduled instances whose confirmed volumes are all in this offer. */
export function candidatesWithVolumes(
  state: MarathonState,
  app: App,
  offer: Offer,
  others: OfferPool,
): readonly LaunchCandidate[] {
  const ids = new Set((offer.resources ?? []).flatMap((resource) => holderOf(resource)?.instanceId ?? []));
  return [...ids].flatMap((id): LaunchCandidate[] => {
    const instance = state.instances.get(id);
    if (instance?.appId !== app.id || !isScheduled(instance) || !instance.reservation) return [];
    const pool = poolWithVolumes(state, app, instance, offer, others);
    return pool ? [{ instance, pool }] : [];
  });
}

/** Returns the part of an offer that an instance may use, or undefined if the offer lacks one of its confirmed volumes. */
export function poolWithVolumes(
  state: MarathonState,
  app: App,
  instance: Instance,
  offer: Offer,
  others: OfferPool,
): OfferPool | undefined {
  const volumes = volumesAtLaunch(state, app, instance);
  const reports = volumes.map(({ uuid }) => state.volumes.reports.get(uuid));
  if (reports.some((report) => report?.isMissing && report.agentId === offer.agent_id.value)) return undefined;
  const pool = new OfferPool(offer, { instanceId: instance.id, volumes, others });
  if (volumesExcept(confirmedVolumes(volumes), volumesIn(pool)).length > 0) return undefined;
  // An instance normally keeps its reserved ports. However, they may be those of an older definition, and an
  // instance that reuses retained volumes may have none.
  const hasPorts = matchPorts(portsOf(app), pool.portRanges(new Set([app.role])), new Random(0)).ok;
  if (!hasPorts) pool.addPortsOf(others);
  chooseSizes(state, app, pool);
  return pool;
}

/** Compares the definition with the offer instead of with the record, so that a resize that was lost is repeated. */
function chooseSizes({ volumes, config, isAdopted }: MarathonState, app: App, pool: OfferPool): void {
  const choose = (spareOn: (root: string | undefined) => number): void => {
    pool.newSizes.clear();
    for (const resource of pool.volumes) {
      const volume = must(volumeOf(resource), "volume of the instance");
      const defined = localVolumesOf(app).find(({ containerPath }) => containerPath === volume.containerPath);
      if (!defined || !isResizable(resource, isAdopted ? undefined : config.principal)) continue;
      const sizeMiB = sizeAtLaunch(volumes, volume, reservedMiB(defined.persistent), app, spareOn(diskRootOf(resource)));
      if (sizeMiB !== volume.sizeMiB) pool.newSizes.set(resource, sizeMiB);
    }
  };
  choose(() => Infinity);
  // The rest of the disk may be in another offer. Only the agent's report shows whether waiting for it can help.
  if (growthShortfalls(app, pool).length > 0)
    choose((root) => pool.spaceOn(root).spareMiB - otherUseMiB(app, pool, root) - (pool.growth().get(root) ?? 0));
}

/** Added disk must have the same reservation as the volume, and only an adopted framework may name another principal. */
function isResizable({ disk, reservations = [] }: Resource, principal: string | undefined): boolean {
  const isOwn = principal === undefined || reservations[0]?.principal === principal;
  return disk?.source?.type !== "MOUNT" && reservations.length === 1 && isOwn;
}

function volumesIn({ volumes }: OfferPool): readonly ReservedVolume[] {
  return volumes.flatMap((resource) => volumeOf(resource) ?? []);
}

/**
 * Marks an unreachable instance as Gone if its volumes appear in an offer. The master offers only unused volumes, so the
 * instance's task cannot be running. Marathon would not find this out otherwise: when an agent comes back under a new ID, no
 * status updates are sent for its old tasks.
 */
export function markGoneIfVolumesOffered(turn: Turn, offer: Offer): void {
  const { instances } = turn.state;
  for (const resource of offer.resources ?? []) {
    const instance = resource.disk?.persistence && instances.get(holderOf(resource)?.instanceId ?? "");
    if (instance?.reservation && isUnreachable(instance))
      putInstance(turn, { ...instance, condition: "Gone", sinceMs: turn.nowMs });
  }
}

/**
 * The operations and resources needed to launch a task on its persistent volumes. The first launch creates the reservation, and
 * later launches adjust it to the app's current requirements.
 */
export interface ReservedLaunch {
  readonly operations: readonly Offer_Operation[];
  readonly match: Match;
  readonly reservation: Reservation;
}

export function reservedLaunchOf(
  state: MarathonState,
  app: App,
  { instance, pool }: LaunchCandidate,
  match: Match,
): ReservedLaunch {
  const { config, frameworkId, random } = state;
  const { reservation, id: instanceId, number } = instance;
  // An imported reservation has no framework id if a master had removed the old framework.
  const claim = {
    instanceId,
    number,
    frameworkId: reservation?.frameworkId || must(frameworkId, "framework id"),
    principal: config.principal,
  };
  const created = newVolumes(pool.lackingVolumes(app), match.disks, () => random.uuid());
  if (!reservation) {
    const made = reserveFor(app, match, created, claim);
    return { ...made, reservation: { frameworkId: claim.frameworkId, volumes: created, isConfirmed: false } };
  }
  const fitted = refit(app, match, pool, claim);
  const added = addVolumes(app, match.disks, created, claim);
  pool.takeGrowth();
  const sizeOf = (volume: Resource): number => pool.newSizes.get(volume) ?? volume.scalar?.value ?? 0;
  const growthOf = (volume: Resource): number => sizeOf(volume) - (volume.scalar?.value ?? 0);
  // A volume may grow into the disk that another one gives up.
  const resized = [...pool.volumes].sort((a, b) => growthOf(a) - growthOf(b)).map((one) => resizeOperations(one, sizeOf(one)));
  const mounted = resized.map(({ volume }) => volume);
  const existing = volumesAtLaunch(state, app, instance).flatMap((volume) => {
    const resource = mounted.find((one) => volumeOf(one)?.uuid === volume.uuid);
    return resource ? { ...volume, sizeMiB: resource.scalar?.value } : [];
  });
  const volumes = [...existing, ...created.map((volume) => ({ ...volume, isPending: true as const }))];
  return {
    operations: [...fitted.operations, ...resized.flatMap(({ operations }) => operations), ...added.operations],
    match: { ...fitted.match, resources: [...fitted.match.resources, ...mounted, ...added.match.resources] },
    reservation: { ...reservation, volumes },
  };
}
