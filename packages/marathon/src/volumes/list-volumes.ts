import type { Volume } from "@mesolite/api";
import { type Instance, isSuspended } from "../model/instance.ts";
import { hasVolume, type ReservedVolume, persistenceIdOf, volumesExcept } from "../model/reservation.ts";
import { machineOf } from "../model/volume-operation.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { hostPathsOf } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { type InstanceVolumes, type RetainedVolumes, volumesOfInstance, type NamedVolumeRecord } from "../state/volume-state.ts";
import { liveUsersOfVolume, specsOfVolume, usersOfVolume } from "../state/volume-users.ts";
import { backupStatusOf } from "../volume-backups/backup-status.ts";
import { usageOf } from "./volume-sizes.ts";

type VolumeView = Pick<MarathonState, "root" | "instances" | "volumes" | "jobs" | "volumeOperations" | "backups" | "config">;

export function* allVolumes(state: VolumeView): Generator<Volume> {
  const { instances, volumes } = state;
  for (const instance of instances.withReservation()) yield* ownedVolumes(state, instance);
  for (const record of volumes.named.values()) yield namedVolume(state, record);
  for (const kept of volumes.retained.values()) yield* retainedVolumes(state, kept);
  for (const deletion of volumes.deletions.values()) {
    if (deletion.isDone || volumes.reports.ofAgent(deletion.agent.agentId) === "gone") continue;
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

export function namedVolume(state: VolumeView, record: NamedVolumeRecord): Volume {
  const name = record.appId;
  const usedBy = usersOfVolume(state, name).map(({ id }) => id);
  const isInUse = specsOfVolume(state, name).some(({ instances }) => instances > 0) || liveUsersOfVolume(state, name).length > 0;
  const status = isInUse ? "in-use" : usedBy.length > 0 ? "suspended" : "retained";
  return {
    ...infoOf(state, record, record.volumes[0], status),
    usedBy,
    files: state.volumes.reports.get(record.volumes[0].uuid)?.files,
    ...(status === "retained" && { retainedBecause: "appRemoved" }),
  };
}

export function retainedVolumes(state: VolumeView, kept: RetainedVolumes): readonly Volume[] {
  const retention = { retainedAt: timestampOf(kept.sinceMs), retainedBecause: kept.reason, divergence: kept.divergence };
  return kept.volumes.map((volume) => ({ ...infoOf(state, kept, volume, "retained"), ...retention }));
}

function infoOf(state: VolumeView, owner: InstanceVolumes, volume: ReservedVolume, status: Volume["state"]): Volume {
  const { appId, instanceId, role, agent } = owner;
  const { root, volumes } = state;
  const { uuid, containerPath, name } = volume;
  const app = name === undefined ? root.apps.get(appId) : undefined;
  const defined = localVolumesOf(app ?? {}).find((one) => one.containerPath === containerPath);
  const isCurrent = status === "in-use" || status === "suspended" || volumes.named.get(appId) === owner;
  const machine = agent.attributes.find((attribute) => attribute.name === "machine");
  return {
    id: uuid,
    name,
    persistenceId: persistenceIdOf(appId, volume),
    appId,
    instanceId,
    containerPath: name?.slice(name.lastIndexOf("/") + 1) ?? containerPath,
    sizeMiB: volume.sizeMiB ?? defined?.persistent.size,
    ...usageOf(volumes, volume, app),
    ...(isCurrent && backupStatusOf(state, appId, volume)),
    operationId: operationOfVolume(state, uuid)?.id,
    role,
    agentId: agent.agentId,
    host: agent.host,
    machine: machine?.text?.value ?? machine?.scalar?.value.toString(),
    state: status !== "deleting" && isVolumeLost(volumes, agent.agentId, uuid) ? "missing" : status,
  };
}

/** Describes the host paths and external volumes in the same form. */
export function otherPlaces(state: MarathonState): readonly Volume[] {
  return hostPathsOf(state, state.root.apps.values()).map(({ id, appId, usedBy, path, agent, successor, isExternal, backup }) => {
    const isUsed = usedBy.some((user) => state.root.apps.get(user)?.instances !== 0);
    const machine = machineOf(successor ?? agent);
    return {
      id,
      kind: isExternal ? "external" : "hostPath",
      appId,
      usedBy,
      containerPath: path,
      persistenceId: id,
      instanceId: "",
      isUnlimited: true,
      ...backupStatusOf(state, appId, { uuid: id, containerPath: path }),
      ...(!backup && { isUnsaved: true }),
      operationId: operationOfVolume(state, id)?.id,
      role: state.root.apps.get(appId)?.role ?? "",
      agentId: agent.agentId,
      host: agent.host,
      machine: machine === agent.host ? undefined : machine,
      state: successor ? "missing" : isUsed ? "in-use" : "suspended",
    };
  });
}
