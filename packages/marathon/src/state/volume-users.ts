/** Who uses a named volume. All names are full names. */
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App, PersistentVolume } from "../runspec/app/app.ts";
import { volumeNamesOf, namedMountsOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "./marathon-state.ts";
import { familyOf } from "./sidecars.ts";
import type { VolumeMounter, NamedVolumeRecord, RetainedVolumes } from "./volume-state.ts";

type Definitions = Pick<MarathonState, "root" | "jobs">;

export interface VolumeUser {
  /** The ID of the app, pod or job. */
  readonly id: string;
  readonly isJob: boolean;
  /** For a job, an app that has the job's path as its ID. */
  readonly spec: App;
}

/** Returns the current definitions that mount a volume, whether or not they have instances. */
export function usersOfVolume({ root, jobs }: Definitions, name: string): readonly VolumeUser[] {
  const apps = (root.tally.volumeUsers.get(name) ?? []).flatMap((id) => root.apps.get(id) ?? []);
  return [
    ...apps.map((spec) => ({ id: spec.id, isJob: false, spec })),
    ...Array.from(jobs.byVolume.mounting(name), ([id, spec]) => ({ id, isJob: true, spec })),
  ];
}

/** Returns the apps, pods and job runs whose next launch mounts a volume. */
export function specsOfVolume(state: Definitions, name: string): readonly App[] {
  return usersOfVolume(state, name)
    .flatMap(({ id, isJob, spec }) => (isJob ? state.jobs.runs.ofJob(id).map((run) => run.spec) : spec))
    .filter((spec) => volumeNamesOf(spec).includes(name));
}

/** Returns the volumes that must be on the same agent as `names` because they have common users, and all of their users. */
export function connectedVolumes(
  state: Definitions,
  names: readonly string[],
): { readonly names: readonly string[]; readonly users: readonly VolumeUser[] } {
  const found = new Set(names);
  const users = new Map<string, VolumeUser>();
  for (const name of found) {
    for (const user of usersOfVolume(state, name)) {
      if (users.has(user.id)) continue;
      users.set(user.id, user);
      for (const other of volumeNamesOf(user.spec)) found.add(other);
      // Sidecars run on the agent of their owner, so each of them is tied to the volumes of the others.
      for (const spec of familyOf(state, user.spec)) {
        if (!users.has(spec.id)) users.set(spec.id, { id: spec.id, isJob: false, spec });
        for (const other of volumeNamesOf(spec)) found.add(other);
      }
    }
  }
  return { names: [...found], users: [...users.values()] };
}

/** Returns the instances whose task may have the volume mounted, including those of removed apps and of older versions. */
export function liveUsersOfVolume(state: Pick<MarathonState, "volumes" | "instances">, name: string): readonly Instance[] {
  const record = state.volumes.named.get(name);
  return record?.mountedBy?.flatMap((mounter) => liveInstancesOf(state, mounter, record.agent.agentId)) ?? [];
}

export function liveInstancesOf(
  { instances }: Pick<MarathonState, "instances">,
  { appId, configVersion }: VolumeMounter,
  agentId: string,
): readonly Instance[] {
  return instances
    .ofApp(appId)
    .filter((one) => one.configVersion === configVersion && hasLiveTask(one) && one.agent?.agentId === agentId);
}

/** Returns the named volumes that an instance's live task has mounted. */
export function mountsOfInstance(
  { volumes }: Pick<MarathonState, "volumes">,
  instance: Instance,
): readonly { readonly record: NamedVolumeRecord; readonly isWritable: boolean }[] {
  if (volumes.named.size === 0 || !hasLiveTask(instance)) return [];
  return volumes.named.mountedBy(instance.appId).flatMap((record) => {
    const mounter = record.mountedBy?.find((one) => one.appId === instance.appId && one.configVersion === instance.configVersion);
    return mounter && record.agent.agentId === instance.agent?.agentId ? { record, isWritable: mounter.isWritable } : [];
  });
}

/**
 * Returns the disk that a volume should have: the largest size that any user sets, and the first type that one sets.
 * @param launched a definition that may no longer be current, such as that of a job run
 */
export function declaredDisk(state: Definitions, name: string, launched?: App): PersistentVolume {
  const specs = [...usersOfVolume(state, name).map(({ spec }) => spec), ...(launched ? [launched] : [])];
  const mounts = specs.flatMap(namedMountsOf).filter((mount) => mount.name === name);
  const { type = "root", constraints = [] } = mounts.find((mount) => mount.type !== undefined) ?? {};
  return { type, constraints, size: mounts.reduce((largest, { size = 0 }) => Math.max(largest, size), 0) || undefined };
}

/** Returns the role of a volume's reservation, or before its creation, the role of the apps and pods that mount it. */
export function roleOfVolume({ root, volumes }: Pick<MarathonState, "root" | "volumes">, name: string): string | undefined {
  return volumes.named.get(name)?.role ?? root.apps.get(root.tally.volumeUsers.get(name)?.[0] ?? "")?.role;
}

/** Returns the copies of a volume that were found on agents, and that the store did not know. */
export function discoveredCopies({ volumes }: Pick<MarathonState, "volumes">, name: string): readonly RetainedVolumes[] {
  return volumes.retained.ofApp(name).filter((kept) => kept.reason === "discovered" && kept.volumes[0]?.name === name);
}
