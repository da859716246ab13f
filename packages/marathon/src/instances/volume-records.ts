/** All changes to the records of retained and deleted volumes go through these functions, which also update the store. */
import type { Instance } from "../model/instance.ts";
import { type ReservedVolume, volumesExcept } from "../model/reservation.ts";
import { isResident } from "../runspec/app/resident.ts";
import { wantRevive } from "../state/revive-state.ts";
import { type InstanceVolumes, retainedOf, type RetainedVolumes, type VolumeDeletion } from "../state/volume-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, setTimer, type Turn } from "../turn.ts";

/**
 * How long Marathon keeps requesting offers when it needs to clean up a reservation. The value allows for two delays:
 * `--min_revive_offers_interval` may postpone the REVIVE, and the master may offer the agent to other roles first.
 */
const cleanupWindowMs = 30_000;
/** The shortest interval between two polls of the master's reservations. */
export const minPollIntervalMs = 5_000;

/** Stores a record. A record without volumes is removed. */
export function putRetained(turn: Turn, record: RetainedVolumes): void {
  const { retained } = turn.state.volumes;
  const isEmpty = record.volumes.length === 0;
  if (isEmpty) retained.delete(record.instanceId);
  else retained.set(record.instanceId, record);
  turn.persist(storeKeys.retainedVolumes(record.instanceId), isEmpty ? undefined : record);
}

/** Removes an instance's volumes from the retained volumes. Called when the instance becomes their owner again. */
export function adoptRetained(turn: Turn, { id, reservation }: Instance): void {
  const kept = turn.state.volumes.retained.get(id);
  if (kept) putRetained(turn, { ...kept, volumes: volumesExcept(kept.volumes, reservation?.volumes) });
}

/** Records that an instance has given up volumes, or has taken retained ones back, because its definition has changed. */
export function exchangeVolumes(turn: Turn, before: Instance, after: Instance): void {
  const record = before.reservation?.isConfirmed ? retainedOf(before, "dropped", turn.nowMs) : undefined;
  if (!record) return;
  adoptRetained(turn, after);
  const volumes = volumesExcept(record.volumes, after.reservation?.volumes);
  if (volumes.length > 0) retain(turn, { ...record, agent: after.agent ?? record.agent, volumes, isTrimmed: true });
}

/** Adds volumes to those that are already retained for the same instance. */
export function retain(turn: Turn, found: RetainedVolumes): void {
  const known = turn.state.volumes.retained.get(found.instanceId);
  const added = volumesExcept(found.volumes, known?.volumes);
  const volumes = [...volumesExcept(known?.volumes ?? [], found.volumes), ...found.volumes];
  // When discovered volumes are added to an existing record, keep the metadata of that record. The record describes the volumes
  // that the instance really used, and those are more recent than the discovered volumes.
  const base = known && found.reason === "discovered" ? known : found;
  putRetained(turn, { ...base, agent: found.agent, role: found.role, volumes });
  turn.touchedApps.add(found.appId);
  for (const { uuid } of added) log(turn, "info", `Volume ${uuid} of ${found.appId} on ${found.agent.host} is retained`);
}

export function putDeletion(turn: Turn, deletion: VolumeDeletion): void {
  turn.state.volumes.deletions.set(deletion.instanceId, deletion);
  turn.persist(storeKeys.volumeDeletion(deletion.instanceId), deletion);
}

export function removeDeletion(turn: Turn, instanceId: string): void {
  if (turn.state.volumes.deletions.delete(instanceId)) turn.persist(storeKeys.volumeDeletion(instanceId), undefined);
}

/** Records a client's request to destroy volumes. They are destroyed when no instance owns them and an offer contains them. */
export function recordDeletion(
  turn: Turn,
  owner: Omit<VolumeDeletion, "isDone">,
  volumes: readonly ReservedVolume[] = owner.volumes,
): void {
  const { instanceId, appId, frameworkId, role, agent, mountedBy } = owner;
  const { retained, deletions } = turn.state.volumes;
  const all = [...volumesExcept(deletions.get(instanceId)?.volumes ?? [], volumes), ...volumes];
  putDeletion(turn, { instanceId, appId, frameworkId, role, agent, mountedBy, volumes: all, sinceMs: turn.nowMs });
  const kept = retained.get(instanceId);
  if (!kept) return;
  putRetained(turn, { ...kept, volumes: volumesExcept(kept.volumes, volumes) });
  requestCleanup(turn, owner);
  pollSoon(turn);
}

/**
 * Called when an instance is removed. Records the instance's volumes as retained, unless a client has deleted them. Nothing is
 * recorded if the agent never confirmed the reservation. If an unconfirmed reservation does exist, Marathon discovers it in the
 * next offer or the next poll of the master.
 */
export function releaseReservation(turn: Turn, instance: Instance): void {
  if (!instance.reservation) return;
  const app = turn.state.root.apps.get(instance.appId);
  const record = retainedOf(instance, app && !isResident(app) ? "dropped" : "appRemoved", turn.nowMs);
  if (!record) return;
  const volumes = volumesExcept(record.volumes, turn.state.volumes.deletions.get(instance.id)?.volumes);
  const dropped = turn.state.volumes.retained.get(instance.id);
  if (instance.reservation.isConfirmed && volumes.length > 0) retain(turn, { ...record, volumes });
  // The instance may return for a volume that it dropped earlier, and must not repeat a task ID then.
  else if (dropped && dropped.incarnation < record.incarnation)
    putRetained(turn, { ...dropped, incarnation: record.incarnation });
  requestCleanup(turn, record);
  pollSoon(turn);
}

/** Requests offers for the role of a reservation until an offer contains the reservation or the request times out. */
export function requestCleanup(
  turn: Turn,
  { instanceId, role, agent }: Pick<InstanceVolumes, "instanceId" | "role" | "agent">,
): void {
  turn.state.volumes.cleanups.set(instanceId, { role, agentId: agent.agentId, untilMs: turn.nowMs + cleanupWindowMs });
  wantRevive(turn, role);
}

/** Resets the polling backoff. */
function pollSoon(turn: Turn): void {
  const { volumes } = turn.state;
  volumes.pollSinceMs = turn.nowMs;
  schedulePoll(turn, Math.min(volumes.nextPollAtMs, turn.nowMs + minPollIntervalMs));
}

export function schedulePoll(turn: Turn, atMs: number): void {
  turn.state.volumes.nextPollAtMs = atMs;
  setTimer(turn, "reservations", atMs, { kind: "pollReservations" });
}
