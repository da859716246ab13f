import type { PlanWarning, Volume, VolumeChange, WithoutText } from "@mesolite/api";
import { counts, hasLiveTask, type Instance } from "../model/instance.ts";
import { hasVolume, volumesExcept } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import { dormantOf } from "../scaling/scale-app.ts";
import { isOldCopy } from "../state/volume-state.ts";
import type { ReadContext } from "../turn.ts";
import { allVolumes, ownedVolumes, retainedVolumes } from "../volumes/list-volumes.ts";
import { destroyedBy, type Removal } from "../volumes/remove-volumes.ts";
import { usableBy, volumesAtLaunch } from "../volumes/reuse-retained.ts";
import { type MountedVolume, mountedVolumes } from "../volumes/mounted-volumes.ts";
import { limitMiB, sizeAtLaunch } from "../volumes/volume-sizes.ts";

/** Returns the volumes that a removal destroys, by app ID. Those that belong to none of the apps are listed with the first app. */
export function deletionsByApp(
  { state }: ReadContext,
  removal: Removal,
  change: RootChange,
): ReadonlyMap<string, readonly VolumeChange[]> {
  const [first = ""] = Object.keys(change.apps);
  const byApp = new Map<string, VolumeChange[]>();
  for (const volume of destroyedBy(state, removal, change)) {
    const id = [...(volume.usedBy ?? []), volume.appId].find((one) => Object.hasOwn(change.apps, one)) ?? first;
    const listed = byApp.get(id) ?? [];
    if (volume.state !== "deleting") listed.push({ ...volume, action: "delete" });
    byApp.set(id, listed);
  }
  return byApp;
}

export function volumeChanges(now: ReadContext, before: App | null, after: App | null): readonly VolumeChange[] {
  const { state } = now;
  const as = (action: VolumeChange["action"], volumes: readonly Volume[]): VolumeChange[] =>
    volumes.flatMap((volume) => (volume.state === "deleting" ? [] : { ...volume, action }));
  if (!after) {
    if (!before || !isResident(before)) return [];
    const owned = state.instances.ofApp(before.id).flatMap((instance) => ownedVolumes(state, instance));
    return as("retain", owned);
  }
  const instances = instancesAfter(now, after);
  const used = instances.flatMap((instance) => volumesAtLaunch(state, after, instance));
  const paths = localVolumesOf(after).map(({ containerPath }) => containerPath);
  const owned = before && isResident(before) ? state.instances.ofApp(after.id).flatMap((one) => ownedVolumes(state, one)) : [];
  return [
    ...as(
      "retain",
      owned.filter(({ containerPath }) => !paths.includes(containerPath)),
    ),
    ...state.volumes.retained.ofApp(after.id).flatMap((kept) => {
      const reused = kept.volumes.filter((volume) => hasVolume(used, volume));
      const skipped = before || isOldCopy(kept) ? [] : volumesExcept(kept.volumes, usableBy(after, kept));
      return [
        ...as("reuse", retainedVolumes(state, { ...kept, volumes: reused })),
        ...as("skip", retainedVolumes(state, { ...kept, volumes: skipped })),
      ];
    }),
  ];
}

/** Returns the instances that a resident app keeps or resumes. */
function instancesAfter(now: ReadContext, app: App): readonly Instance[] {
  if (!isResident(app)) return [];
  const kept = now.state.instances.ofApp(app.id).filter((instance) => counts(instance) && instance.reservation);
  return [...kept, ...dormantOf(now, app).slice(0, app.onEveryAgent ? Infinity : Math.max(0, app.instances - kept.length))];
}

/** Returns the paths of the volumes that an update adds, and for which some instance has no data. */
export function addedVolumes(now: ReadContext, before: App, after: App): readonly string[] {
  const pathsOf = (app: App): string[] => localVolumesOf(app).map(({ containerPath }) => containerPath);
  const added = pathsOf(after).filter((path) => !pathsOf(before).includes(path));
  const used = added.length === 0 ? [] : instancesAfter(now, after).flatMap((one) => volumesAtLaunch(now.state, after, one));
  return added.filter((path) => used.filter(({ containerPath }) => containerPath === path).length < after.instances);
}

/** An instance that has a reservation cannot take over the volume of another, for example after a mistyped path is corrected. */
export function unusedData(
  { state }: ReadContext,
  appId: string,
  addedPaths: readonly string[],
  changes: readonly VolumeChange[],
): WithoutText<PlanWarning>[] {
  return addedPaths.flatMap((containerPath) => {
    const left = state.volumes.retained.ofApp(appId).flatMap((kept) => (isOldCopy(kept) ? [] : kept.volumes));
    const unused = left.findLast((one) => one.containerPath === containerPath && !changes.some(({ id }) => id === one.uuid));
    const command = `mesolite volumes restore ${appId} --from ${unused?.uuid.slice(0, 8)}`;
    return unused ? { code: "retainedDataUnused", containerPath, command } : [];
  });
}

/**
 * Returns the volumes that get another size, and those that should but cannot.
 * @param restarts whether the running instances are launched again
 */
export function sizeChanges(
  now: ReadContext,
  root: Root,
  app: App,
  restarts: boolean,
): { readonly resized: readonly VolumeChange[]; readonly unchanged: readonly MountedVolume[] } {
  const { state } = now;
  const launched = instancesAfter(now, app).filter((instance) => restarts || !hasLiveTask(instance));
  const { jobs, volumes, instances } = state;
  const differing = mountedVolumes({ root, jobs, volumes, instances }, app, launched).filter(
    ({ sizeMiB, wantedMiB, isWholeDisk, isLost }) => !isLost && (isWholeDisk ? sizeMiB < wantedMiB : sizeMiB !== wantedMiB),
  );
  const isPossible = (one: MountedVolume): boolean =>
    !one.isWholeDisk && sizeAtLaunch(volumes, one.volume, one.wantedMiB, one.app) === one.wantedMiB;
  const limits = new Map(
    differing.filter(isPossible).map((one) => [one.volume.uuid, limitMiB(one.wantedMiB, one.volume.containerPath, one.app)]),
  );
  const resized = (limits.size === 0 ? [] : [...allVolumes(state)]).flatMap((volume): VolumeChange[] => {
    const limit = limits.get(volume.id);
    return limit === undefined ? [] : [{ ...volume, action: "resize", newSizeMiB: limit === Infinity ? undefined : limit }];
  });
  return { resized, unchanged: differing.filter((one) => !isPossible(one)) };
}
