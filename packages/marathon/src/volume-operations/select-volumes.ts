import { jobIdOfApp } from "@mesolite/api/job-id";
import { err, ok, type Result } from "@mesolite/base";
import type { VolumePart, VolumeSet } from "../model/volume-operation.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import { jobPath, volumeNamesOfJob } from "../runspec/job/run-spec.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import { appsWithin } from "../runspec/root.ts";
import { hostPathsOf, savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isOldCopy } from "../state/volume-state.ts";
import { isVisible } from "../volume-backups/choose-backup.ts";
import { hostSet, hostSetsOf, instanceSet, isDropped, namedSet, setsOfInstances } from "./volume-sets.ts";

/** Some volumes of a set. */
export interface Selection {
  readonly set: VolumeSet;
  readonly parts: readonly VolumePart[];
}

export interface Target {
  /** The app, pod, job or named volume. */
  readonly name: string;
  readonly isVolumeId: boolean;
  readonly selections: readonly Selection[];
}

/** A shorter text is more likely a mistyped name, such as `db`, than the beginning of an ID. */
const minPrefixLength = 4;

export const savingAdvice = "To save a host path, add `backup: {}` to its mount; in a Compose file, `x-mesolite: { backup: {} }`";

/** Finds the volumes that a client's text names, including those that are defined but have never been created. */
export function selectVolumes(state: MarathonState, text: string, canView: CanView): Result<Target, Refusal> {
  const id = absoluteId(text);
  const job = state.jobs.jobs.get(jobIdOfApp(id));
  const candidates = [
    { name: id, sets: canView(id) ? setsOfApp(state, id) : [] },
    { name: id, sets: namedSets(state, [id]) },
    { name: job?.id ?? "", sets: job && canView(jobPath(job.id)) ? namedSets(state, volumeNamesOfJob(job)) : [] },
    { name: id, sets: retainedSets(state, id) },
  ];
  for (const { name, sets } of candidates) {
    const visible = sets.filter(({ owner }) => canView(owner));
    const selections = visible.map((set) => ({ set, parts: set.parts.filter((part) => !isDropped(state, set, part)) }));
    if (selections.length > 0) return ok({ name, isVolumeId: false, selections });
  }
  const selections = byId(state, text.slice(text.lastIndexOf("#") + 1)).filter(({ set }) => canView(set.owner));
  if (selections.flatMap(({ parts }) => parts).length > 1)
    return err({ kind: "unprocessable", message: `Several volumes have an ID that begins with '${text}'. Use more of the ID` });
  if (selections[0]) return ok({ name: selections[0].set.owner, isVolumeId: true, selections });
  const place = hostPathsOf(state, state.root.apps.values()).find((one) =>
    one.usedBy.includes(id) ? canView(id) : text.length >= minPrefixLength && one.id.startsWith(text) && canView(one.appId),
  );
  const message =
    place && !place.backup
      ? `${place.path} of ${place.appId} is not a persistent or named volume, and is not saved. ${savingAdvice}`
      : state.root.apps.has(id) && canView(id)
        ? `${id} has no persistent or named volumes`
        : `'${text}' is neither a volume nor an app, pod or job with volumes. ${adviceFor(state, id, canView)}`;
  return err({ kind: "notFound", code: "volumeNotFound", message });
}

/** The backups of a service are under the names of its volumes, so those of a removed project count for all its services. */
function adviceFor(state: MarathonState, id: string, canView: CanView): string {
  const groupId = parentId(id);
  const isRemoved = groupId !== "/" && appsWithin(state.root, groupId).length === 0;
  for (const [target, entries] of state.backups.byTarget)
    if ((target === id || (isRemoved && parentId(target) === groupId)) && entries.some((one) => isVisible(state, one, canView)))
      return `${target} has backups. To restore one, first deploy it again`;
  const similar = [...state.volumes.named.keys()].filter((name) => name.endsWith(id) && canView(name));
  if (similar.length > 0) return `Use its full name: ${similar.slice(0, 3).join(" or ")}`;
  return "List the volumes with `mesolite volumes`";
}

function namedSets(state: MarathonState, names: readonly string[]): readonly VolumeSet[] {
  return names.flatMap((name) => namedSet(state, name) ?? []);
}

function retainedSets(state: MarathonState, appId: string): readonly VolumeSet[] {
  return state.volumes.retained
    .ofApp(appId)
    .flatMap((kept) => (isOldCopy(kept) ? [] : (instanceSet(state, kept.instanceId) ?? [])));
}

function setsOfApp(state: MarathonState, id: string): readonly VolumeSet[] {
  const app = state.root.apps.get(id);
  if (!app) return [];
  const named = [...namedSets(state, volumeNamesOf(app)), ...hostSetsOf(state, [id])];
  if (!isResident(app)) return named;
  const parts = localVolumesOf(app).map(({ containerPath }) => ({ containerPath }));
  const own = [setsOfInstances(state, id), retainedSets(state, id)].find((sets) => sets.length > 0);
  return [...(own ?? [{ owner: id, isNamed: false, role: app.role, parts }]), ...named];
}

function byId(state: MarathonState, prefix: string): readonly Selection[] {
  if (prefix.length < minPrefixLength) return [];
  const isMatch = ({ uuid }: VolumePart): boolean => uuid?.startsWith(prefix) ?? false;
  const holders = new Set<string>();
  for (const { id, reservation } of state.instances.withReservation()) if (reservation?.volumes.some(isMatch)) holders.add(id);
  for (const { instanceId, volumes } of state.volumes.retained.values()) if (volumes.some(isMatch)) holders.add(instanceId);
  const names = [...state.volumes.named.values()].flatMap(({ appId, volumes }) => (volumes.some(isMatch) ? appId : []));
  const paths = savedHostPaths(state).flatMap((place) => (place.id.startsWith(prefix) ? hostSet(state, place) : []));
  return [...[...holders].flatMap((id) => instanceSet(state, id) ?? []), ...namedSets(state, names), ...paths]
    .map((set) => ({ set, parts: set.parts.filter(isMatch) }))
    .filter(({ parts }) => parts.length > 0);
}
