import type { Instance } from "../model/instance.ts";
import type { ReservedVolume } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { type InstanceVolumes, volumesOfInstance } from "../state/volume-state.ts";
import { declaredDisk, usersOfVolume } from "../state/volume-users.ts";
import { volumesAtLaunch } from "./reuse-retained.ts";
import { wantedSize } from "./volume-sizes.ts";

type View = Pick<MarathonState, "root" | "jobs" | "volumes" | "instances">;

/** An existing volume, and what the definitions request for it. */
export interface MountedVolume {
  readonly owner: InstanceVolumes;
  readonly volume: ReservedVolume;
  /** Absent for a named volume. */
  readonly app?: App | undefined;
  readonly sizeMiB: number;
  readonly wantedMiB: number;
  /** A mount volume has its whole disk, whatever size is requested. */
  readonly isWholeDisk: boolean;
  readonly isLost: boolean;
}

/**
 * Returns the existing volumes that an app's tasks mount, per-instance and named.
 * @param instances by default, those that should be running
 */
export function mountedVolumes(state: View, app: App, instances?: readonly Instance[]): readonly MountedVolume[] {
  const own = isResident(app) ? (instances ?? state.instances.ofApp(app.id).filter(({ goal }) => goal === "Running")) : [];
  const perInstance = own.flatMap((instance) => {
    const owner = volumesOfInstance(instance, 0);
    return owner ? volumesAtLaunch(state, app, instance).map((volume) => ({ owner, volume, app })) : [];
  });
  const named = volumeNamesOf(app).flatMap((name) => state.volumes.named.get(name) ?? []);
  return [...perInstance, ...named.map((owner) => ({ owner, volume: owner.volumes[0] }))].flatMap((found) => {
    const { owner, volume } = found;
    const request = requestFor(state, app, volume);
    if (!request) return [];
    const sizeMiB = volume.sizeMiB ?? state.volumes.reports.get(volume.uuid)?.sizeMiB ?? request.wantedMiB;
    return { ...found, ...request, sizeMiB, isLost: isVolumeLost(state.volumes, owner.agent.agentId, volume.uuid) };
  });
}

/** Returns undefined if no definition has the volume. For a named volume, the largest size of all its users applies. */
export function requestFor(
  state: View,
  app: App | null,
  volume: ReservedVolume,
): Pick<MountedVolume, "wantedMiB" | "isWholeDisk"> | undefined {
  const { name, containerPath } = volume;
  const disk =
    name === undefined
      ? localVolumesOf(app ?? {}).find((one) => one.containerPath === containerPath)?.persistent
      : usersOfVolume(state, name).length > 0 && declaredDisk(state, name);
  if (!disk) return undefined;
  const owner = name === undefined && app ? app : undefined;
  return { wantedMiB: wantedSize(state.volumes, volume, reservedMiB(disk), owner), isWholeDisk: disk.type === "mount" };
}
