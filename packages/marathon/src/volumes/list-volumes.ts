import { type Instance, isSuspended } from "../model/instance.ts";
import { hasVolume, type KeptVolume, persistenceIdOf, volumesExcept } from "../model/reservation.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type InstanceVolumes, type RetainedVolumes, type RetentionReason, volumesOfInstance } from "../state/volume-state.ts";

/**
 * `in-use`: its instance runs or is about to. `suspended`: its app was scaled down. `retained`: it has no owner. `deleting`: a client
 * deleted it, and it is not destroyed yet. `missing`: its agent does not have it.
 */
type VolumeStatus = "in-use" | "suspended" | "retained" | "deleting" | "missing";

/** A persistent volume as the API shows it. */
export interface VolumeInfo {
  readonly id: string;
  /** The name of its directory on the agent. */
  readonly persistenceId: string;
  /** The app or pod that owns it, or owned it last. */
  readonly appId: string;
  readonly instanceId: string;
  readonly containerPath: string;
  /** Absent until the agent has been seen, for a retained volume that an older release created. */
  readonly sizeMiB: number | undefined;
  readonly role: string;
  readonly agentId: string;
  readonly host: string;
  readonly state: VolumeStatus;
  readonly retainedAt?: string;
  readonly retainedBecause?: RetentionReason;
}

type VolumeView = Pick<MarathonState, "root" | "instances" | "volumes">;

export function* allVolumes(state: VolumeView): Generator<VolumeInfo> {
  const { instances, volumes } = state;
  for (const instance of instances.all()) if (instance.reservation) yield* ownedVolumes(state, instance);
  for (const kept of volumes.retained.values()) yield* retainedVolumes(state, kept);
  for (const deletion of volumes.deletions.values()) {
    if (deletion.isDone) continue;
    const owned = instances.get(deletion.instanceId)?.reservation?.volumes;
    for (const volume of volumesExcept(deletion.volumes, owned)) yield infoOf(state, deletion, volume, "deleting");
  }
}

export function ownedVolumes(state: VolumeView, instance: Instance): readonly VolumeInfo[] {
  const owner = volumesOfInstance(instance, 0);
  const deleted = state.volumes.deletions.get(instance.id)?.volumes ?? [];
  const status = isSuspended(instance) ? "suspended" : "in-use";
  return owner?.volumes.map((volume) => infoOf(state, owner, volume, hasVolume(deleted, volume) ? "deleting" : status)) ?? [];
}

export function retainedVolumes(state: VolumeView, kept: RetainedVolumes): readonly VolumeInfo[] {
  const retention = { retainedAt: timestampOf(kept.sinceMs), retainedBecause: kept.reason };
  return kept.volumes.map((volume) => ({ ...infoOf(state, kept, volume, "retained"), ...retention }));
}

function infoOf({ root, volumes }: VolumeView, owner: InstanceVolumes, volume: KeptVolume, status: VolumeStatus): VolumeInfo {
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
