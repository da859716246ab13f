/** What happens to persistent volumes when their instance or app is removed. */
import type { Volume } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { removeNamed } from "../instances/named-records.ts";
import { decommission, retire } from "../instances/update-instance.ts";
import { recordDeletion, minPollIntervalMs, requestCleanup } from "../instances/volume-records.ts";
import type { Instance } from "../model/instance.ts";
import type { ReservedVolume } from "../model/reservation.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { forgetRemovedProjects } from "./forget-removed-projects.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { isWithin, parentId } from "../runspec/path-id.ts";
import { type RootChange } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { volumesOfInstance, type NamedVolumeRecord } from "../state/volume-state.ts";
import { liveUsersOfVolume, usersOfVolume, type VolumeUser } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";
import { allVolumes } from "./list-volumes.ts";
import { pollWithin } from "./track-named.ts";

/**
 * Removes an instance at a client's request, and destroys its volumes.
 * @param only the volumes to destroy, if not all; the others are retained
 */
export function wipeInstance(turn: Turn, instance: Instance, only?: readonly ReservedVolume[]): void {
  const owner = volumesOfInstance(instance, turn.nowMs);
  if (owner) recordDeletion(turn, owner, only);
  decommission(turn, instance);
}

/** A client's request to delete an app, a pod or a group. */
export interface Removal {
  readonly id: string;
  readonly withVolumes: boolean;
}

/** Returns the volumes that a removal destroys. */
export function destroyedBy(state: MarathonState, { id, withVolumes }: Removal, { apps }: RootChange): readonly Volume[] {
  if (!withVolumes) return [];
  const app = apps[id]?.before;
  const isOwn = (name: string): boolean =>
    isWithin(parentId(name), app ? parentId(id) : id) && (!app || volumeNamesOf(app).includes(name));
  const isRemoved = (user: VolumeUser): boolean => apps[state.jobs.jobs.get(user.id)?.managedBy ?? user.id]?.after === null;
  return [...allVolumes(state)].filter(({ appId, name }) => {
    if (name === undefined) return app ? appId === id : isWithin(parentId(appId), id);
    // The old tasks of an app can still mount a volume that its definition has dropped.
    const isLeaving = (one: Instance): boolean => !state.root.apps.has(one.appId) || apps[one.appId]?.after === null;
    return isOwn(name) && usersOfVolume(state, name).every(isRemoved) && liveUsersOfVolume(state, name).every(isLeaving);
  });
}

/** Returns why a caller cannot remove an app or a group with its volumes. The subgroups of a project are other projects. */
export function removalRefusal(state: MarathonState, caller: Caller, removal: Removal, change: RootChange): Refusal | undefined {
  const { id } = removal;
  const volumes = destroyedBy(state, removal, change);
  const [obstacle] = volumes.flatMap((volume) => deletionRefusal(state, caller, volume) ?? []);
  const services = state.projects.get(id)?.services.flatMap((appId) => state.root.apps.get(appId) ?? []) ?? [];
  if (obstacle || services.length === 0) return obstacle;
  const mounted = new Set(services.flatMap(volumeNamesOf));
  const other = volumes
    .flatMap(({ name, appId, state }) => (state === "deleting" ? [] : (name ?? appId)))
    .find((owner) => parentId(owner) !== id && !mounted.has(owner));
  if (other === undefined) return undefined;
  const message = `Removing the project ${id} with its volumes would also delete the data of ${parentId(other)}, which is inside it. To keep that data, remove each service of ${id} with its volumes instead. To delete it, first remove ${parentId(other)} with its volumes`;
  return { kind: "conflict", message };
}

/** Returns why a caller cannot delete a volume, even if no task uses it. */
export function deletionRefusal(state: MarathonState, caller: Caller, { id, appId, operationId }: Volume): Refusal | undefined {
  const refusal = forbidden(state, caller, "delete_apps", appId);
  if (refusal || operationId === undefined) return refusal;
  const message = `Volume '${id}' is in use by operation ${operationId}. Wait for the operation, or cancel it`;
  return { kind: "conflict", code: "inUse", message };
}

/**
 * Destroys some volumes of removed apps, and retains the others. The decision is stored atomically with the change, so that neither
 * a failover nor a later change to the same app can alter it.
 */
export function releaseRemovedApps(turn: Turn, { apps }: RootChange, destroyed: readonly Volume[], isDeletion: boolean): void {
  destroyVolumes(turn, destroyed);
  for (const { before, after } of Object.values(apps)) {
    if (!before || after || !isResident(before)) continue;
    const isOptional = isDeletion && !isComposeService(before);
    for (const instance of turn.state.instances.ofApp(before.id))
      decommission(turn, isOptional ? { ...instance, hasOptionalData: true } : instance);
  }
}

/** An instance that owns one of the volumes is removed too, and its other volumes are retained. */
export function destroyVolumes(turn: Turn, volumes: readonly Volume[]): void {
  const {
    instances,
    volumes: { named, retained },
  } = turn.state;
  const ids = new Set(volumes.map(({ id }) => id));
  const isChosen = ({ uuid }: ReservedVolume): boolean => ids.has(uuid);
  for (const [instanceId, name = ""] of new Map(volumes.map((one) => [one.instanceId, one.name]))) {
    const [record, kept, instance] = [named.get(name), retained.get(instanceId), instances.get(instanceId)];
    if (record?.instanceId === instanceId) deleteNamedVolume(turn, record);
    if (kept?.volumes.some(isChosen)) recordDeletion(turn, kept, kept.volumes.filter(isChosen));
    if (instance?.reservation?.volumes.some(isChosen))
      wipeInstance(turn, instance, instance.reservation.volumes.filter(isChosen));
  }
  const groupIds = volumes.map(({ name, appId }) => parentId(name ?? appId));
  forgetRemovedProjects(turn, groupIds);
}

/** Destroys a named volume at a client's request. The next launch that mounts it creates an empty one. */
function deleteNamedVolume(turn: Turn, record: NamedVolumeRecord): void {
  const users = liveUsersOfVolume(turn.state, record.appId);
  removeNamed(turn, record.appId);
  for (const instance of users) retire(turn, instance);
  recordDeletion(turn, record);
  requestCleanup(turn, record);
  pollWithin(turn, minPollIntervalMs);
}
