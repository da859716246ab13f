/**
 * Handles reservations that carry this Marathon's labels but belong to no instance. Volumes that a client has deleted are
 * destroyed, all other volumes are retained, and the remaining resources are unreserved.
 */
import { isPersistentVolume } from "@mesolite/resources";
import type { Offer, Offer_Operation, Resource } from "@mesolite/wire";
import { agentOfOffer } from "../instances/provision.ts";
import { putDeletion, putRetained, retain } from "../instances/volume-records.ts";
import { reservedRole } from "../matching/offer-pool.ts";
import type { AgentInfo } from "../model/instance.ts";
import { hasVolume, type Holder, holderOf, volumeOf, volumesExcept, copyTimeOf } from "../model/reservation.ts";
import { appIdOfTask } from "../model/task-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { liveInstancesOf } from "../state/volume-users.ts";
import { log, type Turn } from "../turn.ts";
import { releaseOperations } from "./reserve-operations.ts";
import { onNamedSeen, pollWithin } from "./track-named.ts";

/** The resources on one agent that are reserved for one instance. */
export interface HeldResources extends Holder {
  readonly role: string;
  readonly resources: Resource[];
}

/** Groups reserved resources by instance. Reservations of another Marathon or of a volume operation are left out. */
export function ownReservations(state: MarathonState, resources: readonly Resource[] = []): readonly HeldResources[] {
  const found = new Map<string, HeldResources>();
  for (const resource of resources) {
    const holder = holderOf(resource);
    if (!holder || state.volumeOperations.find("holder", holder.instanceId).length > 0) continue;
    const held = found.get(holder.instanceId);
    if (held) held.resources.push(resource);
    else found.set(holder.instanceId, { ...holder, role: reservedRole(resource), resources: [resource] });
  }
  return [...found.values()].filter((held) => isOwn(state, held) || namedRecordOf(state, held));
}

/**
 * Whether a reservation belongs to this Marathon. Normally its label has Marathon's framework ID. However, the framework ID
 * changes when a master removes the framework, so a reservation for a known instance ID counts too.
 */
function isOwn({ frameworkId, instances, volumes }: MarathonState, { instanceId, frameworkId: label }: Holder): boolean {
  return (
    label === frameworkId || volumes.retained.has(instanceId) || volumes.deletions.has(instanceId) || !!instances.get(instanceId)
  );
}

/** Returns the named volume whose current copy is in a reservation. */
function namedRecordOf({ volumes }: MarathonState, { instanceId, resources }: HeldResources): NamedVolumeRecord | undefined {
  const record = volumes.named.get(resources.flatMap((resource) => volumeOf(resource)?.name ?? [])[0] ?? "");
  return record?.instanceId === instanceId ? record : undefined;
}

/**
 * Called when an offer arrives, before any instance is placed, so that an app reuses its volumes instead of creating new ones.
 */
export function discoverInOffer(turn: Turn, offer: Offer): void {
  for (const held of ownReservations(turn.state, offer.resources)) discoverVolumes(turn, held, agentOfOffer(offer));
}

/**
 * Retains volumes that Marathon has no record of, and updates the recorded agent and sizes of volumes that are already retained.
 */
export function discoverVolumes(turn: Turn, held: HeldResources, agent: AgentInfo): void {
  const { instances, volumes } = turn.state;
  const { instanceId, frameworkId, role, number } = held;
  // An instance that adopted a volume that was never created would wait for its data forever.
  if (volumes.reports.isRejected(instanceId, turn.nowMs)) return;
  const seen = held.resources.flatMap((resource) => volumeOf(resource) ?? []);
  for (const { uuid } of seen) volumes.missing.delete(uuid);
  const named = namedRecordOf(turn.state, held);
  if (named && seen[0]) return onNamedSeen(turn, named, seen[0], agent);
  const owned = instances.get(instanceId)?.reservation?.volumes;
  const unowned = volumesExcept(volumesExcept(seen, owned), volumes.deletions.get(instanceId)?.volumes);
  const known = volumes.retained.get(instanceId);
  const isSamePlace = known?.agent.agentId === agent.agentId && known.agent.host === agent.host;
  const complete = isSamePlace ? known.volumes.filter(({ sizeMiB }) => sizeMiB !== undefined) : [];
  if (volumesExcept(unowned, complete).length === 0) return;
  const name = unowned[0]?.name;
  if (name !== undefined) pollWithin(turn, 0); // Other agents may have other copies.
  const record = {
    instanceId,
    appId: name ?? appIdOfTask(instanceId),
    frameworkId,
    role,
    agent,
    volumes: unowned,
    sinceMs: turn.nowMs,
  };
  // The number of the last incarnation is unknown. Use the current time in seconds, so that the next task does not reuse an earlier
  // task ID. A coarser unit would not do, because a crashing app counts on from the number of an earlier discovery.
  const incarnation = Math.floor(turn.nowMs / 1_000);
  const doubt = !owned && copyTimeOf(unowned) > 0 ? "unchecked" : undefined;
  retain(turn, { ...record, reason: "discovered", doubt, number, incarnation, stoppedAtMs: 0 });
}

/** Whether a deleted named volume still has a running user. */
export function awaitsUnmount(state: MarathonState, instanceId: string): boolean {
  const deletion = state.volumes.deletions.get(instanceId);
  return deletion?.mountedBy?.some((mounter) => liveInstancesOf(state, mounter, deletion.agent.agentId).length > 0) ?? false;
}

/** Returns the part of a reservation that Marathon must release. */
export function unwantedResources(state: MarathonState, { instanceId, resources }: HeldResources): readonly Resource[] {
  if (awaitsUnmount(state, instanceId)) return [];
  const reservation = state.instances.get(instanceId)?.reservation;
  const deleted = volumesExcept(state.volumes.deletions.get(instanceId)?.volumes ?? [], reservation?.volumes);
  return resources.filter((resource) => (isPersistentVolume(resource) ? hasVolume(deleted, volumeOf(resource)) : !reservation));
}

/** Returns the operations that release the unwanted reservations in an offer. */
export function releaseFrom(turn: Turn, offer: Offer): readonly Offer_Operation[] {
  return ownReservations(turn.state, offer.resources).flatMap((held) => {
    const unwanted = unwantedResources(turn.state, held);
    noteCleanup(turn, held, unwanted, offer.hostname);
    return unwanted.length === 0 ? [] : releaseOperations(unwanted);
  });
}

function noteCleanup(turn: Turn, { instanceId }: HeldResources, unwanted: readonly Resource[], host: string): void {
  const { retained, deletions, cleanups, releasedSincePoll } = turn.state.volumes;
  const destroyed = unwanted.flatMap((resource) => volumeOf(resource) ?? []);
  for (const { uuid, name } of destroyed)
    log(turn, "info", `Destroying volume ${uuid} of ${name ?? appIdOfTask(instanceId)} on ${host}`);
  const [kept, deletion] = [retained.get(instanceId), deletions.get(instanceId)];
  if (kept && !kept.isTrimmed) putRetained(turn, { ...kept, isTrimmed: true });
  if (deletion && !deletion.isDone && destroyed.length > 0) putDeletion(turn, { ...deletion, isDone: true });
  if (unwanted.length > 0) releasedSincePoll.add(instanceId);
  if (!deletion || deletion.isDone || destroyed.length > 0) cleanups.delete(instanceId);
}
