/** Compares the data that each Compose service sees before and after a change. */
import type { Objection } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { ReservedVolume } from "../model/reservation.ts";
import { type DataMount, dataOf, isShownBy, locationOf, mountAt } from "../runspec/app/data-mounts.ts";
import { parentId } from "../runspec/path-id.ts";
import { byParent } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type ServiceData, serviceDataOf } from "../state/service-origins.ts";
import { isOldCopy } from "../state/volume-state.ts";
import type { UploadLookup } from "../volumes/upload-changes.ts";
import { dataDirectories, type DataDirectory, directoryLookups } from "./data-directories.ts";
import { lastSegmentOf, type ReviewedChange, type Rule } from "./reviewed-change.ts";

/** A change, and a function that returns whether a directory has files, or undefined if its agents have not said. */
type Review = ReviewedChange & { readonly hasFiles: (mount: DataMount, path: string) => boolean | undefined };

export const hiddenData: Rule = (change) =>
  compareServices({
    ...change,
    hasFiles(mount, path) {
      const checks = directoryLookups(change.state, mount, path).map(({ key }) => change.uploadChecks?.[key]);
      const results = checks.map((check) => (check?.kind === "listed" ? check.hasFiles : undefined));
      return new Set(results).size === 1 ? results[0] : undefined;
    },
  });

/** Returns the requests to agents whose results can lift an objection of `hiddenData`. */
export function* hiddenDataLookups(change: ReviewedChange): Sliced<readonly UploadLookup[]> {
  const lookups = new Map<string, UploadLookup>();
  yield* compareServices({
    ...change,
    hasFiles(mount, path) {
      for (const lookup of directoryLookups(change.state, mount, path)) lookups.set(lookup.key, lookup);
      return undefined;
    },
  });
  return [...lookups.values()];
}

function* compareServices(change: Review): Sliced<readonly Objection[]> {
  const { state, update } = change;
  const found: Objection[] = [];
  const [created, removed]: [ServiceData[], ServiceData[]] = [[], []];
  for (const { before, after } of Object.values(update.deployment.plan.change.apps)) {
    yield 0.01;
    if (!isComposeService(before ?? after)) continue;
    if (!before || !after) (after ? created : removed).push(serviceDataOf((before ?? after)!));
    else found.push(...lostBy(change, serviceDataOf(before), serviceDataOf(after)));
    yield 1;
  }
  const removedByGroup = byParent(removed, ({ id }) => id);
  const createdByGroup = byParent(created, ({ id }) => id);
  for (const service of created) {
    const groupId = parentId(service.id);
    const earlier = removedServices(state, groupId).filter(({ program }) => program === service.program);
    const own = state.origins.get(service.id)?.removed;
    if (own) found.push(...lostBy(change, own, service));
    const others = [...(removedByGroup.get(groupId) ?? []), ...(own ? [] : earlier)];
    for (const other of others.filter(({ id }) => !update.after.apps.has(id))) {
      // Of several services that are renamed together, each follows the one that it resembles most.
      const likeness = likenessOf(service, other);
      const isTaken = (mount: DataMount): boolean => created.some((one) => one !== service && isShownBy(one.mounts, mount));
      const rivals = createdByGroup.get(groupId) ?? [];
      if (likeness > 0 && rivals.every((one) => likenessOf(one, other) <= likeness))
        found.push(...lostBy(change, other, service, isTaken));
      yield 1 + created.length / 10;
    }
  }
  return found;
}

/** Returns the services of a group that earlier changes have removed. */
export function removedServices({ origins, root }: MarathonState, groupId: string): readonly ServiceData[] {
  return origins.ofGroup(groupId).flatMap(({ id, removed }) => (removed && !root.apps.has(id) ? removed : []));
}

/** Rates how much a new service looks like an old one under another name: by its data, its paths or its image. 0 means not at all. */
export function likenessOf(next: ServiceData, old: ServiceData): number {
  const [now = [], then = []] = [next, old].map(({ mounts }) => mounts.filter(({ isWritable }) => isWritable));
  if (then.some((mount) => isShownBy(now, mount))) return 3;
  if (then.some((mount) => now.some(({ path }) => path === mount.path))) return 2;
  return then.length > 0 && now.length > 0 && next.program === old.program ? 1 : 0;
}

function lostBy(change: Review, old: ServiceData, next: ServiceData, isTaken?: (mount: DataMount) => boolean): Objection[] {
  const before = old.mounts.map((mount) => beforeCopy(change, mount));
  const directories = dataDirectories(change.state, old, next);
  // A program that follows its data to another path does not miss the previous mount.
  const followed = directories.filter((one) => one.from !== one.to && staysInPlace(change, before, next.mounts, one));
  const left = new Set(followed.map(({ from }) => mountAt(before, from)));
  const isLeft = (mount: DataMount): boolean => isTaken?.(mount) === true || (left.has(mount) && isShownBy(next.mounts, mount));
  const ofMounts = lostMounts(change, before, next, isLeft);
  return ofMounts.length > 0 ? ofMounts : directories.flatMap((one) => lostDirectory(change, before, next, one, isTaken));
}

function staysInPlace(
  change: Review,
  before: readonly DataMount[],
  after: readonly DataMount[],
  { from, to }: DataDirectory,
): boolean {
  const [old, next] = [mountAt(before, from), mountAt(after, to)];
  return !!old && !!next && (locationOf(old, from) === locationOf(next, to) || follows(change, old, next, from, to));
}

function lostDirectory(
  change: Review,
  before: readonly DataMount[],
  { id, mounts: after }: ServiceData,
  directory: DataDirectory,
  isTaken?: (mount: DataMount) => boolean,
): Objection | [] {
  const { name, from, to, wasSet, isGuess } = directory;
  const old = mountAt(before, from);
  if (!old?.isWritable || isTaken?.(old) || staysInPlace(change, before, after, directory) || !holdsData(change.state, old))
    return [];
  // The new value may only spell out the image's default.
  const isInUse = isGuess && mountAt(before, to) === old && change.hasFiles(old, to);
  if (isInUse || change.hasFiles(old, from) === false) return [];
  const remedy = from === to ? `keep the previous mount at ${old.path}` : wasSet ? `set ${name} to ${from}` : `remove ${name}`;
  const text = `${id} would no longer use the data at ${from}, which is in ${sourceText(old)}, because it would look for it in ${from === to ? "another volume" : to} (${name}). To keep using it, ${remedy}. ${consentText}`;
  return { code: "dataHidden", id, text, consent: "dataLoss" };
}

const consentText = "To continue without it, use --accept-data-loss; the old data is not deleted.";

function lostMounts(
  change: Review,
  before: readonly DataMount[],
  { id, mounts: after }: ServiceData,
  isLeft: (mount: DataMount) => boolean,
): Objection[] {
  // A new volume inside an old one covers a part of it. An uploaded single file or a read-only mount is meant to do that.
  const covering = after.filter(({ isWritable, upload, subPath }) => isWritable && !(upload && subPath));
  return [...new Set([...before, ...covering].map(({ path }) => path))].flatMap((path): Objection | [] => {
    const [old, next] = [mountAt(before, path), mountAt(after, path)];
    if (!old || isLeft(old) || (next && locationOf(old, path) === locationOf(next, path))) return [];
    if (next && follows(change, old, next, path)) return uncopied(change, old, next);
    if (old.hasUnknownPaths && old.appId === id) return []; // The image has been inspected since, and may have no volumes.
    const isRemounted = isShownBy(after, old) && (!next || locationOf(next) === locationOf(old));
    const isAbandoned = old.kind === "named" && next && !change.update.after.tally.volumeUsers.get(old.source)?.length;
    // The volume may have the only copy of files that an earlier checkout uploaded.
    const losesUpload = old.upload !== undefined && next?.isWritable && next.upload !== old.upload;
    const hasData = losesUpload ? volumesOf(change.state, old).length > 0 : holdsData(change.state, old);
    if (isRemounted || !(old.isWritable || isAbandoned) || !hasData) return [];
    if (path !== old.path && change.hasFiles(old, path) === false) return [];
    const text = `${id} would no longer see the data at ${path}, which is in ${sourceText(old)}. To keep using it, ${remedyOf(id, old, next)}. ${consentText}`;
    return { code: "dataHidden", id, text, consent: "dataLoss" };
  });
}

/** Whether the change copies the data of one mount into another, or an earlier release did so when it removed the service. */
function follows({ state, update }: ReviewedChange, old: DataMount, next: DataMount, path: string, nextPath = path): boolean {
  if (old.kind !== "instance" || next.kind !== "named") return false;
  const earlier = state.root.apps.has(old.appId) ? undefined : state.volumes.named.get(next.source)?.copiedFrom;
  const from = update.deployment.plan.copies?.find(({ to }) => to === next.source)?.from ?? earlier;
  if (from?.appId !== old.appId || from.containerPath !== old.source) return false;
  return locationOf({ ...old, kind: "named", source: next.source }, path) === locationOf(next, nextPath);
}

/** A copy takes the data of one replica. The others would have seen theirs again when the service was scaled up. */
function uncopied({ state, update }: ReviewedChange, old: DataMount, { appId: id, source }: DataMount): Objection | [] {
  if (!update.copies.some(({ copy }) => copy.to === source) || volumesOf(state, old).length < 2) return [];
  const text = `${id} would no longer see the data that its stopped replicas have at ${old.path}, because only one volume is copied to ${source}. To keep using it, keep the previous mount. ${consentText}`;
  return { code: "dataHidden", id, text, consent: "dataLoss" };
}

/** If the change cancels a copy, the data of its named volume is still in the original. */
function beforeCopy({ update }: ReviewedChange, mount: DataMount): DataMount {
  const copies = update.interrupted.filter((step) => "from" in step);
  const { from } = copies.find(({ to }) => mount.kind === "named" && to === mount.source) ?? {};
  const original: DataMount = from ? { ...mount, kind: "instance", appId: from.appId, source: from.containerPath } : mount;
  const owner = from && update.after.apps.get(from.appId);
  // When the original returns to its service, the other users lose nothing that they have ever seen.
  return owner && isShownBy(dataOf(owner), original) ? { ...original, isWritable: false } : original;
}

/** Returns the current volumes behind a mount. Marathon does not know those of Docker. */
export function volumesOf({ volumes, instances }: MarathonState, { kind, appId, source }: DataMount): readonly ReservedVolume[] {
  if (kind !== "instance") return (kind === "named" && volumes.named.get(source)?.volumes) || [];
  return [
    ...instances.ofApp(appId).flatMap(({ reservation }) => reservation?.volumes ?? []),
    ...volumes.retained.ofApp(appId).flatMap((kept) => (isOldCopy(kept) ? [] : kept.volumes)),
  ].filter(({ containerPath }) => containerPath === source);
}

/** A place holds data unless its agent has reported that it is empty or has only uploaded files. */
export function holdsData(state: MarathonState, mount: DataMount): boolean {
  if (mount.kind === "host" || mount.kind === "external") return true;
  return volumesOf(state, mount).some(({ uuid }) => {
    const { files } = state.volumes.reports.get(uuid) ?? {};
    return !files || files.state === "written" || files.path !== undefined;
  });
}

function sourceText({ kind, appId, source, subPath, uploadedFrom }: DataMount): string {
  if (kind === "instance") return `a volume that belongs to ${appId}`;
  if (kind !== "named") return `the ${kind === "host" ? "host path" : "Docker volume"} ${source}`;
  return `${subPath ? `${subPath} of ` : ""}the volume ${source}${uploadedFrom ? ` (${uploadedFrom})` : ""}`;
}

function remedyOf(id: string, old: DataMount, next: DataMount | undefined): string {
  const { kind, appId, source, path, uploadedFrom } = old;
  if (kind === "instance" && appId !== id)
    return `keep the name ${lastSegmentOf(appId)}, mount a named volume at ${path} and apply; then rename the service`;
  const name = kind === "named" && parentId(source) === parentId(id) ? lastSegmentOf(source) : source;
  if (next && next.path.length > path.length) {
    const subPath = [old.subPath ?? [], next.path.slice(path.length + 1)].flat().join("/");
    const share = kind === "named" ? `, or mount a volume that has "name: ${name}" there, with "subpath: ${subPath}"` : "";
    return `remove the mount at ${next.path}${share}`;
  }
  if (kind === "instance")
    return `keep its volume at ${path}. The data of a single replica can also move to a new named volume there`;
  const isOtherVolume = kind === "named" && next?.kind === "named" && next.source !== source && !next.uploadedFrom;
  return isOtherVolume
    ? `keep the previous mount, or mount a volume that has "name: ${name}"`
    : `keep the previous mount of ${uploadedFrom ?? name} at ${path}`;
}
