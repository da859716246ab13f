/** Adapts a definition of an earlier release to what has happened to its volumes since. */
import type { NamedVolume, PodVolume } from "@mesolite/api";
import { type AppProperties, propertiesOf, volumeLimitMiB } from "@mesolite/base";
import { withSuccessors } from "../deployments/follow-copies.ts";
import type { App } from "../runspec/app/app.ts";
import { withLabelsOfFields } from "../runspec/app/compose-settings.ts";
import { fullVolumeName, namedMountsOf, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import { podAsApp } from "../runspec/pod/pod-as-app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { pendingCopiesOf, successorsOf } from "../state/release-copies.ts";
import { isOldCopy } from "../state/volume-state.ts";
import { healthOf } from "../versions/version-health.ts";

/** @param usedThen the named volumes of the app's release */
export function withCurrentData(state: MarathonState, released: App, usedThen: ReadonlySet<string>): App {
  const app = withHandOvers(state, released, usedThen);
  const { id, pod, container } = app;
  const names = volumeNamesOf(app);
  if (!container || (names.length === 0 && !isResident(app))) return app;
  const current = state.root.apps.get(id);
  const sharesLocal = current !== undefined && isResident(app) && isResident(current);
  // The volumes decide where the app runs. Earlier constraints may exclude the agent that they have moved to.
  const isPlaced =
    current !== undefined &&
    (sharesLocal || volumeNamesOf(current).some((name) => names.includes(name))) &&
    healthOf(state, current) !== "never";
  const placed = isPlaced ? current : app;
  if (pod) {
    const volumes = pod.volumes.map((one) => withCurrentSize(state, app, one, one.name));
    const { placement } = (placed.pod ?? pod).scheduling;
    return podAsApp({ ...pod, volumes, scheduling: { ...pod.scheduling, placement } }, app.versionInfo);
  }
  const volumes = container.volumes.map((one) => withCurrentSize(state, app, one, one.containerPath));
  return withLabelsOfFields({ ...app, constraints: placed.constraints, container: { ...container, volumes } });
}

function withCurrentSize<Entry extends Pick<PodVolume, "named" | "persistent">>(
  { root, volumes }: MarathonState,
  app: App,
  entry: Entry,
  path: string,
): Entry {
  const [{ id }, { named, persistent }] = [app, entry];
  const current = root.apps.get(id) ?? { id };
  if (named) {
    const name = fullVolumeName(named.name, id);
    const stored = volumes.named.get(name)?.volumes[0];
    const mount = namedMountsOf(current).find((one) => one.name === name);
    return stored ? { ...entry, named: { ...named, size: mount ? mount.size : sizeOf(stored.sizeMiB, named, path) } } : entry;
  }
  if (!persistent) return entry;
  const defined = localVolumesOf(root.apps.get(id) ?? {}).find(({ containerPath }) => containerPath === path);
  const retained = volumes.retained
    .ofApp(id)
    .flatMap((kept) => (isOldCopy(kept) ? [] : kept.volumes))
    .find(({ containerPath }) => containerPath === path);
  const size = defined ? defined.persistent.size : sizeOf(retained?.sizeMiB, persistent, path, propertiesOf(app));
  return { ...entry, persistent: { ...persistent, size } };
}

/** A mount volume has its whole disk, whatever size it requested. */
function sizeOf(
  reservedMiB: number | undefined,
  { type, size }: Pick<NamedVolume, "type" | "size">,
  path: string,
  owner?: AppProperties,
): number | undefined {
  if (reservedMiB === undefined || type === "mount") return size;
  return volumeLimitMiB(reservedMiB, path, owner);
}

/** Replaces the per-instance volumes whose data has become a named volume. The retained originals are out of date. */
function withHandOvers(state: MarathonState, app: App, usedThen: ReadonlySet<string>): App {
  const { id, container } = app;
  if (!container) return app;
  const { named } = state.volumes;
  const current = state.root.apps.get(id);
  const successors = successorsOf(state, app);
  // If a client has made the copy itself, the named volume has no recorded origin.
  for (const { containerPath: key } of localVolumesOf(app)) {
    if (successors.has(key) || localVolumesOf(current ?? {}).some(({ containerPath }) => containerPath === key)) continue;
    const paths = [key, ...container.volumes.flatMap(({ hostPath, containerPath }) => (hostPath === key ? containerPath : []))];
    const atSamePath = current && namedMountsOf(current).find(({ containerPath }) => paths.includes(containerPath));
    const record = named.get(fullVolumeName(key, id)) ?? (atSamePath && named.get(atSamePath.name));
    if (record && !usedThen.has(record.appId) && !pendingCopiesOf(state, id).some(({ to }) => to === record.appId))
      successors.set(key, record);
  }
  return withSuccessors(state, app, successors);
}
