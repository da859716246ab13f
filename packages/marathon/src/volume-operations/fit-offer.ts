import { err, ok, type Result } from "@mesolite/base";
import { fullDiskAttribute, hasMarker } from "@mesolite/resources";
import type { Offer, Resource } from "@mesolite/wire";
import { matchDisks } from "../matching/disk-match.ts";
import { agentMismatches, type Match, matchOffer } from "../matching/match-offer.ts";
import { OfferPool, unreserved } from "../matching/offer-pool.ts";
import { agentOfOffer } from "../instances/provision.ts";
import { hasLiveTask, type Instance, isNew } from "../model/instance.ts";
import type { Mismatch } from "../model/mismatch.ts";
import type { VolumeOperationRecord, VolumePart, VolumeSet } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReadContext } from "../turn.ts";
import { homeOf, remainingOf } from "./check-destination.ts";
import { declarationsOf, instanceOf, usersOf } from "./volume-sets.ts";

export interface Fit {
  /** For each set, the disk of each part. */
  readonly disks: ReadonlyMap<VolumeSet, readonly Resource[]>;
  readonly tasks: readonly FittedTask[];
}

interface FittedTask {
  /** Absent for an instance that has only named volumes. */
  readonly set: VolumeSet | undefined;
  readonly match: Match;
  /** Whether a task of the same size is running, so that the switch frees as much as this one takes. */
  readonly isRunning: boolean;
}

/** Limits the work for one offer. Further instances of a user are started if the agent has room. */
const maxTasksPerUser = 200;

/** Matches the new volumes and all instances that will use them against the unreserved resources of one offer. */
export function fitOffer(
  { state, nowMs }: ReadContext,
  record: VolumeOperationRecord,
  offer: Offer,
): Result<Fit, readonly Mismatch[]> {
  if (hasMarker(offer, fullDiskAttribute)) return err([{ reason: "AgentMaintenance", isDiskFull: true }]);
  const pool = new OfferPool(offer);
  const disks = new Map(record.sets.map((set) => [set, [] as Resource[]]));
  for (const [set, taken] of disks) {
    for (const part of set.hostPath ? [] : set.parts) {
      const disk = takeDisk(state, pool, set, part);
      if (!disk.ok) return err([disk.error]);
      taken.push(disk.value);
    }
  }
  const tasks: FittedTask[] = [];
  // On the same agent, the users continue with the resources that they have. A release places its users itself.
  if (record.copiedFrom || offer.agent_id.value === homeOf(record)?.agentId) return ok({ disks, tasks });
  const context = { config: state.config, random: state.random, nowMs, homeRegion: state.homeRegion };
  for (const { spec, isJob } of usersOf(state, record.sets)) {
    const app = withoutVolumes(spec, offer.allocation_info?.role ?? spec.role);
    const placed = remainingOf(state, record, spec);
    const mismatches = agentMismatches(app, offer, placed, context);
    if (mismatches.length > 0) return err(mismatches);
    for (const { set, instance } of isJob ? [] : startersOf(state, record, spec).slice(0, maxTasksPerUser)) {
      const result = matchOffer(app, offer, pool, placed, context);
      if (!result.ok) return err(result.mismatches);
      placed.push({ agent: agentOfOffer(offer) });
      tasks.push({ set, match: result.match, isRunning: !!instance && hasLiveTask(instance) && isNew(spec, instance) });
    }
  }
  return ok({ disks, tasks });
}

/** Returns the instances of a user that must be able to start after the switch. */
function startersOf(
  state: MarathonState,
  { sets }: VolumeOperationRecord,
  spec: App,
): readonly { readonly set?: VolumeSet; readonly instance: Instance | undefined }[] {
  if (isResident(spec)) {
    const own = sets.flatMap((set) =>
      !set.isNamed && !set.hostPath && set.owner === spec.id ? { set, instance: instanceOf(state, set) } : [],
    );
    return own.filter(({ instance }) => spec.instances > 0 && (instance?.goal ?? "Running") === "Running");
  }
  // Instances that do not fit on the old agent either must not prevent the move.
  const live = state.instances.ofApp(spec.id).filter(hasLiveTask);
  return (live.length > 0 ? live : [undefined]).slice(0, spec.instances).map((instance) => ({ instance }));
}

function withoutVolumes(spec: App, role: string): App {
  return { ...spec, role, acceptedResourceRoles: [unreserved], container: spec.container && { ...spec.container, volumes: [] } };
}

function takeDisk(state: MarathonState, pool: OfferPool, set: VolumeSet, part: VolumePart): Result<Resource, Mismatch> {
  const wanted = part.sizeMiB ?? 0;
  const own = declarationsOf(state, set, part).find(({ type = "root" }) => type !== "root");
  if (own?.type) {
    const { type, constraints = [], maxSize, profileName } = own;
    // A mount volume has the size of its disk, which the next disk need not match.
    const size = type === "mount" ? (own.size ?? 1) : wanted;
    const found = matchDisks([{ type, constraints, maxSize, profileName, size }], pool.disks());
    if (!found.ok) return err({ reason: "InsufficientDisk", wanted: found.wanted, available: found.available });
    return ok(pool.takeDisk(found.places[0]!.disk, found.places[0]!.sizeMiB));
  }
  const roles = new Set([unreserved]);
  const available = pool.available("disk", roles);
  const [disk] = available >= wanted ? pool.take("disk", wanted, roles) : [];
  return disk ? ok(disk) : err({ reason: "InsufficientDisk", wanted, available });
}
