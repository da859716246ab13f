import type { VolumeBackupSettings } from "@mesolite/api";
import { jobIdOfApp } from "@mesolite/api/job-id";
import type { AgentInfo, Instance } from "../model/instance.ts";
import { confirmedVolumes } from "../model/reservation.ts";
import type { BackupSubject } from "../model/volume-backup.ts";
import { mountsOfHostPath } from "../runspec/app/host-data.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { parentId } from "../runspec/path-id.ts";
import { savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { usersOfVolume } from "../state/volume-users.ts";

export interface CurrentVolume extends BackupSubject {
  readonly id: string;
  readonly agent: AgentInfo;
}

/** The volumes that belong to a definition. @param withUnused whether to add the named volumes that nothing mounts */
export function* currentVolumes(state: MarathonState, withUnused = false): Generator<CurrentVolume> {
  for (const instance of state.instances.withReservation()) yield* currentVolumesOf(instance);
  for (const { appId: target, agent, volumes } of state.volumes.named.values()) {
    if (!withUnused && usersOfVolume(state, target).length === 0) continue;
    for (const { uuid: id, originId = id } of confirmedVolumes(volumes)) yield { id, uuid: originId, target, agent };
  }
  yield* currentHostPaths(state);
}

export function currentHostPaths(state: MarathonState): readonly CurrentVolume[] {
  return savedHostPaths(state).map(({ id, appId, path, agent }) => ({ id, uuid: id, target: appId, containerPath: path, agent }));
}

export function currentVolumesOf({ appId: target, number, agent, reservation, goal }: Instance): readonly CurrentVolume[] {
  if (!agent || !reservation?.isConfirmed || goal === "Decommissioned") return [];
  return confirmedVolumes(reservation.volumes).map(({ uuid: id, originId = id, containerPath }) => {
    return { id, uuid: originId, target, containerPath, number, agent };
  });
}

/** Returns undefined if no definition has the volume. If several mount it, each field comes from the first by ID that sets it. */
export function backupSettingsOf(
  state: Pick<MarathonState, "root" | "jobs">,
  { target, containerPath }: Pick<BackupSubject, "target" | "containerPath">,
): VolumeBackupSettings | undefined {
  if (containerPath?.startsWith("/"))
    return mountsOfHostPath(state.root.apps.get(target) ?? {}, containerPath).find(({ backup }) => backup)?.backup;
  if (containerPath !== undefined) {
    const volume = localVolumesOf(state.root.apps.get(target) ?? {}).find((one) => one.containerPath === containerPath);
    return volume && (volume.persistent.backup ?? {});
  }
  const users = usersOfVolume(state, target).toSorted((a, b) => (a.id < b.id ? 1 : -1));
  const mounts = users.flatMap(({ spec }) => namedMountsOf(spec)).filter(({ name }) => name === target);
  const fields = mounts.flatMap(({ backup = {} }) => Object.entries(backup)).filter(([, value]) => value !== undefined);
  return users.length === 0 ? undefined : Object.fromEntries(fields);
}

/** Returns the named volumes that an app, pod or job writes: those of its own project, and the others. */
export function writtenVolumes(state: MarathonState, id: string): Readonly<Record<"own" | "foreign", readonly string[]>> {
  const job = state.jobs.jobs.get(jobIdOfApp(id));
  const spec = state.root.apps.get(id) ?? (job && state.jobs.byVolume.specOf(job.id));
  const names = [...new Set((spec ? namedMountsOf(spec) : []).flatMap(({ name, isWritable }) => (isWritable ? name : [])))];
  const isOwn = (name: string): boolean => parentId(name) === parentId(spec?.id ?? id);
  return { own: names.filter(isOwn), foreign: names.filter((name) => !isOwn(name)) };
}

/** Returns the targets under which the data of an app, pod, job or named volume is saved. */
export function targetsOf(state: MarathonState, id: string): readonly string[] {
  return [...new Set([id, ...writtenVolumes(state, id).own])];
}
