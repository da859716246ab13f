/** What happens to persistent volumes when their instance or app is removed. */
import { removeNamed } from "../instances/named-records.ts";
import { decommission, retire } from "../instances/update-instance.ts";
import { recordDeletion, minPollIntervalMs, requestCleanup } from "../instances/volume-records.ts";
import type { Instance } from "../model/instance.ts";
import type { ReservedVolume } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import type { RootChange } from "../runspec/root.ts";
import { volumesOfInstance, type NamedVolumeRecord } from "../state/volume-state.ts";
import { liveUsersOfVolume } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";
import { reusableVolumes } from "./reuse-retained.ts";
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

/**
 * Deletes or retains the volumes of removed apps. The decision is stored atomically with the change, so that neither a failover
 * nor a later change to the same app can alter it.
 * @param isDeleted true if a client deleted these apps; false if a group update or a rollback removed them, in which case their
 * volumes are retained
 */
export function releaseRemovedApps(turn: Turn, { apps }: RootChange, isDeleted: boolean): void {
  for (const { before, after } of Object.values(apps))
    if (before && !after && isResident(before)) releaseApp(turn, before, isDeleted);
}

function releaseApp(turn: Turn, app: App, isDeleted: boolean): void {
  if (isDeleted) for (const kept of reusableVolumes(turn.state, app)) recordDeletion(turn, kept);
  for (const instance of turn.state.instances.ofApp(app.id)) {
    if (isDeleted) wipeInstance(turn, instance);
    else decommission(turn, instance);
  }
}

/** Destroys a named volume at a client's request. The next launch that mounts it creates an empty one. */
export function deleteNamedVolume(turn: Turn, record: NamedVolumeRecord): void {
  const users = liveUsersOfVolume(turn.state, record.appId); // Only a missing volume can have any.
  removeNamed(turn, record.appId);
  for (const instance of users) retire(turn, instance);
  recordDeletion(turn, record);
  requestCleanup(turn, record);
  pollWithin(turn, minPollIntervalMs);
}
