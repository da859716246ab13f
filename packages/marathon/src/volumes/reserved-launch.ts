import { must, Random } from "@mesolite/base";
import type { Offer, Offer_Operation } from "@mesolite/wire";
import { putInstance } from "../instances/update-instance.ts";
import type { Match } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { matchPorts } from "../matching/port-match.ts";
import { isScheduled, isUnreachable, type Instance } from "../model/instance.ts";
import {
  confirmedVolumes,
  hasVolume,
  holderOf,
  type ReservedVolume,
  type Reservation,
  volumeOf,
  volumesExcept,
} from "../model/reservation.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { addVolumes, newVolumes, refit, reserveFor } from "./reserve-operations.ts";

/** An instance that is waiting for a task, and the part of an offer that the task may use. */
export interface LaunchCandidate {
  readonly instance: Instance;
  readonly pool: OfferPool;
}

/** Returns the app's scheduled instances whose confirmed volumes are all in this offer. */
export function candidatesWithVolumes(
  { instances }: MarathonState,
  app: App,
  offer: Offer,
  others: OfferPool,
): readonly LaunchCandidate[] {
  const ids = new Set((offer.resources ?? []).flatMap((resource) => holderOf(resource)?.instanceId ?? []));
  return [...ids].flatMap((id): LaunchCandidate[] => {
    const instance = instances.get(id);
    if (instance?.appId !== app.id || !isScheduled(instance) || !instance.reservation) return [];
    const { volumes } = instance.reservation;
    const pool = new OfferPool(offer, { instanceId: id, volumes, others });
    if (volumesExcept(confirmedVolumes(volumes), volumesIn(pool)).length > 0) return [];
    // An instance normally keeps its reserved ports. However, an instance that reuses retained volumes may have no reserved
    // ports, or the ports of an older definition.
    const hasPorts = matchPorts(portsOf(app), pool.portRanges(new Set([app.role])), new Random(0)).ok;
    if (!hasPorts) pool.addPortsOf(others);
    return [{ instance, pool }];
  });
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
  { config, frameworkId, random }: MarathonState,
  app: App,
  { instance, pool }: LaunchCandidate,
  match: Match,
): ReservedLaunch {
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
  const existing = reservation.volumes.filter((volume) => hasVolume(volumesIn(pool), volume));
  const volumes = [...existing, ...created.map((volume) => ({ ...volume, isPending: true as const }))];
  return {
    operations: [...fitted.operations, ...added.operations],
    match: { ...fitted.match, resources: [...fitted.match.resources, ...pool.volumes, ...added.match.resources] },
    reservation: { ...reservation, volumes },
  };
}
