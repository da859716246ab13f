import type { Volume } from "@mesolite/api";
import { type Instance, isSuspended } from "../model/instance.ts";
import { hasVolume, type ReservedVolume, persistenceIdOf, volumesExcept } from "../model/reservation.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type InstanceVolumes, type RetainedVolumes, volumesOfInstance } from "../state/volume-state.ts";

type VolumeView = Pick<MarathonState, "root" | "instances" | "volumes">;

export function* allVolumes(state: VolumeView): Generator<Volume> {
  const { instances, volumes } = state;
  for (const instance of instances.withReservation()) yield* ownedVolumes(state, instance);
  for (const kept of volumes.retained.values()) yield* retainedVolumes(state, kept);
  for (const deletion of volumes.deletions.values()) {
    if (deletion.isDone) continue;
    const owned = instances.get(deletion.instanceId)?.reservation?.volumes;
    for (const volume of volumesExcept(deletion.volumes, owned)) yield infoOf(state, deletion, volume, "deleting");
  }
}

export function ownedVolumes(state: VolumeView, instance: Instance): readonly Volume[] {
  const owner = volumesOfInstance(instance, 0);
  const deleted = state.volumes.deletions.get(instance.id)?.volumes ?? [];
  const status = isSuspended(instance) ? "suspended" : "in-use";
  return owner?.volumes.map((volume) => infoOf(state, owner, volume, hasVolume(deleted, volume) ? "deleting" : status)) ?? [];
}

export function retainedVolumes(state: VolumeView, kept: RetainedVolumes): readonly Volume[] {
  const retention = { retainedAt: timestampOf(kept.sinceMs), retainedBecause: kept.reason };
  return kept.volumes.map((volume) => ({ ...infoOf(state, kept, volume, "retained"), ...retention }));
}

function infoOf({ root, volumes }: VolumeView, owner: InstanceVolumes, volume: ReservedVolume, status: Volume["state"]): Volume {
  const { appId, instanceId, role, agent } = owner;
  const { uuid, containerPath } = volume;
  const defined = localVolumesOf(root.apps.get(appId) ?? {}).find((one) => one.containerPath === containerPath);
  return {
    id: uuid,
    persistenceId: persistenceIdOf(appId, volume),
    appId,
    instanceId,
    containerPath,
    sizeMiB: volume.sizeMiB ?? defined?.persistent.size,
    role,
    agentId: agent.agentId,
    host: agent.host,
    state: status !== "deleting" && volumes.missing.has(uuid) ? "missing" : status,
  };
}
