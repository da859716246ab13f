/** One view of the volumes of instances, named volumes, retained volumes and saved host paths. */
import type { VolumeLocation } from "@mesolite/base";
import { hasLiveTask, type Instance, isUnreachable } from "../model/instance.ts";
import { persistenceIdOf, volumesExcept } from "../model/reservation.ts";
import type { BackupSubject } from "../model/volume-backup.ts";
import type { VolumeCopy, VolumePart, VolumeSet } from "../model/volume-operation.ts";
import type { App, PersistentVolume } from "../runspec/app/app.ts";
import { isWithin, mountsOfHostPath, normalisePath } from "../runspec/app/host-data.ts";
import { namedMountsOf, sandboxPathOf, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import { parentId } from "../runspec/path-id.ts";
import { appsWithin } from "../runspec/root.ts";
import { type HostPath, savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specOf } from "../state/spec-of.ts";
import { volumesOfInstance } from "../state/volume-state.ts";
import { connectedVolumes, liveUsersOfVolume, usersOfVolume, type VolumeUser } from "../state/volume-users.ts";
import { writersOf } from "./volume-writers.ts";

function setOf(state: MarathonState, copy: VolumeCopy, isNamed: boolean): VolumeSet | undefined {
  const { instanceId, appId, frameworkId, role, sinceMs } = copy;
  const volumes = volumesExcept(copy.volumes, state.volumes.deletions.get(instanceId)?.volumes);
  if (!volumes[0]) return undefined;
  // The machine may have returned under a new agent ID.
  const agent = { ...copy.agent, agentId: state.volumes.reports.get(volumes[0].uuid)?.agentId ?? copy.agent.agentId };
  const parts = volumes.map(({ containerPath, uuid, sizeMiB }) => ({ containerPath, uuid, sizeMiB }));
  return { owner: appId, isNamed, role, current: { instanceId, appId, frameworkId, role, agent, volumes, sinceMs }, parts };
}

/** Returns the volumes under an instance's ID: those that it uses, and those that are retained. */
export function instanceSet(state: MarathonState, instanceId: string): VolumeSet | undefined {
  const [instance, kept] = [state.instances.get(instanceId), state.volumes.retained.get(instanceId)];
  const owned = instance && volumesOfInstance(instance, 0);
  const copy = owned ? { ...owned, volumes: [...owned.volumes, ...volumesExcept(kept?.volumes ?? [], owned.volumes)] } : kept;
  return copy && setOf(state, copy, false);
}

/** Returns undefined if the volume neither exists nor is mounted by a definition. */
export function namedSet(state: MarathonState, name: string): VolumeSet | undefined {
  const record = state.volumes.named.get(name);
  if (record) return setOf(state, record, true);
  const user = usersOfVolume(state, name)[0];
  return user && plannedNamedSet(name, user.spec.role);
}

export function plannedNamedSet(name: string, role: string): VolumeSet {
  return { owner: name, isNamed: true, role, parts: [{ containerPath: sandboxPathOf(name) }] };
}

export function setsOfInstances(state: MarathonState, appId: string): readonly VolumeSet[] {
  return state.instances.ofApp(appId).flatMap(({ id, reservation }) => (reservation && instanceSet(state, id)) ?? []);
}

export function hostSet({ root, frameworkId = "" }: MarathonState, { id, appId, path, agent }: HostPath): VolumeSet {
  const mountsIt = ({ hostPath = "" }: { readonly hostPath?: string | undefined }): boolean =>
    isWithin(normalisePath(hostPath), path);
  const users = appsWithin(root, parentId(appId))
    .filter((app) => parentId(app.id) === parentId(appId) && app.container?.volumes.some(mountsIt))
    .map((app) => app.id);
  const [role, parts] = [root.apps.get(appId)?.role ?? "", [{ containerPath: path, uuid: id }]];
  const current = { instanceId: id, appId, frameworkId, role, agent, volumes: parts, sinceMs: 0 };
  return { owner: appId, isNamed: false, hostPath: { users }, role, current, parts };
}

/** Returns the saved host paths that one of the apps mounts. */
export function hostSetsOf(state: MarathonState, appIds: readonly string[]): readonly VolumeSet[] {
  return savedHostPaths(state)
    .filter(({ appId }) => appIds.some((id) => parentId(id) === parentId(appId)))
    .map((place) => hostSet(state, place))
    .filter(({ hostPath }) => hostPath?.users.some((id) => appIds.includes(id)));
}

/** Returns the saved host paths of the sets' users on the same machine, and the volumes of the instances that use those. */
export function hostCompanionsOf(state: MarathonState, sets: readonly VolumeSet[]): readonly VolumeSet[] {
  const isBeside = ({ current }: VolumeSet): boolean => current?.agent.agentId === sets[0]?.current?.agent.agentId;
  const paths = hostSetsOf(
    state,
    usersOf(state, sets).map(({ id }) => id),
  ).filter(isBeside);
  const own = usersOf(state, paths)
    .flatMap(({ id }) => setsOfInstances(state, id))
    .filter(isBeside);
  const keys = new Set(sets.map(keyOf));
  return [...paths, ...own, ...companionsOf(state, [...paths, ...own])].filter((set) => !keys.has(keyOf(set)));
}

export function keyOf({ isNamed, owner, current }: VolumeSet): string {
  return isNamed ? owner : (current?.instanceId ?? `new ${owner}`);
}

/** Returns the other existing volumes that must be on the same agent, because they have common users. */
export function companionsOf(state: MarathonState, sets: readonly VolumeSet[]): readonly VolumeSet[] {
  const { names, users } = connectedVolumes(
    state,
    sets.flatMap((set) => connectedNames(state, set)),
  );
  const keys = new Set(sets.map(keyOf));
  return [
    ...names.flatMap((name) => namedSet(state, name) ?? []),
    ...users.flatMap(({ spec }) => (isResident(spec) ? setsOfInstances(state, spec.id) : [])),
  ].filter((set) => set.current && !keys.has(keyOf(set)));
}

/** Returns the named volumes that tie a set to other sets. */
export function connectedNames(state: MarathonState, set: VolumeSet): readonly string[] {
  return set.isNamed ? [set.owner] : usersOf(state, [set]).flatMap(({ spec }) => volumeNamesOf(spec));
}

export function instanceOf({ instances }: MarathonState, { isNamed, current }: VolumeSet): Instance | undefined {
  const instance = isNamed ? undefined : instances.get(current?.instanceId ?? "");
  return instance?.reservation && instance;
}

export function usersOf(state: MarathonState, sets: readonly VolumeSet[]): readonly VolumeUser[] {
  const users = sets.flatMap((set) => {
    if (set.isNamed) return usersOfVolume(state, set.owner);
    const ids = set.hostPath?.users ?? (!set.current || instanceOf(state, set) ? [set.owner] : []);
    return ids.flatMap((id) => state.root.apps.get(id) ?? []).map((spec) => ({ id: spec.id, isJob: false, spec }));
  });
  return [...new Map(users.map((user) => [user.id, user])).values()];
}

/** Returns the instances whose tasks may have one of the current volumes mounted. */
export function liveUsersOf(state: MarathonState, sets: readonly VolumeSet[]): readonly Instance[] {
  const all = sets.flatMap((set) => {
    const { hostPath, current } = set;
    if (!hostPath) return set.isNamed ? liveUsersOfVolume(state, set.owner) : (instanceOf(state, set) ?? []);
    return state.instances
      .onAgent(current?.agent.agentId ?? "")
      .filter(({ appId }) => hostPath.users.includes(specOf(state, appId)?.runOf ?? appId));
  });
  return [...new Set(all)].filter(hasLiveTask);
}

/** A volume's settings in one definition. In a pod, `containerPath` is the pod's name for the volume. */
interface Declaration extends Partial<PersistentVolume> {
  readonly spec: App;
  readonly containerPath: string;
  readonly isWritable?: boolean;
  readonly subPath?: string | undefined;
}

export function declarationsOf(state: MarathonState, set: VolumeSet, { containerPath }: VolumePart): readonly Declaration[] {
  if (set.hostPath)
    return usersOf(state, [set]).flatMap(({ spec }) =>
      mountsOfHostPath(spec, containerPath).map((mount) => ({ ...mount, spec })),
    );
  if (set.isNamed) {
    return usersOfVolume(state, set.owner).flatMap(({ spec }) =>
      namedMountsOf(spec).flatMap((mount) => (mount.name === set.owner ? { ...mount, spec } : [])),
    );
  }
  const spec = state.root.apps.get(set.owner);
  const volume = localVolumesOf(spec ?? {}).find((one) => one.containerPath === containerPath);
  return spec && volume ? [{ ...volume.persistent, containerPath, spec }] : [];
}

/** Whether an instance has this volume only as a leftover of an earlier definition. */
export function isDropped(state: MarathonState, set: VolumeSet, part: VolumePart): boolean {
  return instanceOf(state, set)?.reservation?.volumes.every(({ uuid }) => uuid !== part.uuid) ?? false;
}

/** Whether neither a task nor the agent has confirmed yet that the volumes exist. */
export function isBeingCreated(state: MarathonState, set: VolumeSet): boolean {
  const isPending = set.current?.volumes.some((one) => one.isPending && !state.volumes.reports.get(one.uuid)) ?? false;
  return instanceOf(state, set)?.reservation?.isConfirmed === false || isPending;
}

export function locationOf({ owner, role, hostPath }: VolumeSet, { containerPath, uuid = "" }: VolumePart): VolumeLocation {
  if (hostPath) return { role, persistenceId: containerPath, hostPath: containerPath };
  return { role, persistenceId: persistenceIdOf(owner, { containerPath, uuid }) };
}

/** Returns the ID that a volume keeps across moves and restores. */
export function originOf({ current }: VolumeSet, { uuid }: VolumePart): string | undefined {
  return current?.volumes.find((volume) => volume.uuid === uuid)?.originId ?? uuid;
}

export function subjectOf(state: MarathonState, set: VolumeSet, part: VolumePart): BackupSubject {
  return {
    target: set.owner,
    containerPath: set.isNamed || set.current?.volumes[0]?.name !== undefined ? undefined : part.containerPath,
    number: (instanceOf(state, set) ?? state.volumes.retained.get(keyOf(set)))?.number,
    writers: writersOf(state, set),
    uuid: originOf(set, part) ?? "",
    sizeMiB: part.sizeMiB,
    usedMiB: state.volumes.reports.get(part.uuid ?? "")?.usedMiB,
  };
}

/** Whether the master is known to have lost contact with an agent. */
export function isAgentDown({ missing, instances, agents, volumes }: MarathonState, agentId: string): boolean {
  if (missing.sinceMs.has(agentId)) return true;
  return (
    !agents.byId.has(agentId) && (volumes.reports.ofAgent(agentId) === "gone" || instances.onAgent(agentId).some(isUnreachable))
  );
}

export function isAgentAbsent(state: MarathonState, agentId: string): boolean {
  if (isAgentDown(state, agentId)) return true;
  return !state.agents.byId.has(agentId) && !state.instances.onAgent(agentId).some(hasLiveTask);
}
