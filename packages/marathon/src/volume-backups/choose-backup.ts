import { err, ok, oneLine, type Result } from "@mesolite/base";
import type { BackupSubject } from "../model/volume-backup.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { CatalogEntry } from "../state/backup-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { currentHostPaths, currentVolumes, currentVolumesOf, targetsOf } from "./current-volumes.ts";
import { isDamaged, repositoryProblem } from "./plan-backup.ts";
import { isAvailable } from "./recover-volumes.ts";

interface BackupQuery {
  readonly from?: string | undefined;
  readonly atMs?: number | undefined;
  readonly backup?: string | undefined;
}

interface ChosenBackup extends BackupSubject {
  readonly snapshotId: string;
  readonly name: string;
  readonly timeMs: number;
  readonly release: number | undefined;
}

/** The default schedule is daily, so every later backup has at least a day of the volume's own data. */
const firstDayMs = 86_400_000;

/** A team of another cluster may have the same name, so only an administrator sees that cluster's backups. */
export function isVisible({ frameworkId }: MarathonState, { backup, volume }: CatalogEntry, canView: CanView): boolean {
  return canView(volume.target) && (backup.cluster === frameworkId || canView("/"));
}

/** Returns the backups of an app, pod, job, named volume or volume ID, newest first. */
export function entriesOf(state: MarathonState, typed: string): readonly CatalogEntry[] {
  const { byTarget } = state.backups;
  const entries = targetsOf(state, absoluteId(typed)).flatMap((target) => byTarget.get(target) ?? []);
  if (entries.length > 0 || !/^[\da-f-]{4,}$/.test(typed)) return entries.sort((a, b) => b.backup.timeMs - a.backup.timeMs);
  const [found, another] = [...currentVolumes(state, true)].filter(({ id }) => id.startsWith(typed));
  return !found || another ? [] : (byTarget.get(found.target) ?? []).filter(({ volume }) => volume.uuid === found.uuid);
}

/** Chooses the data for each volume of a restore. A damaged backup, or one of another cluster, is used only if the request has its ID. */
export function chooseBackups(
  state: MarathonState,
  subjects: readonly BackupSubject[],
  query: BackupQuery,
  canView: CanView,
): Result<readonly ChosenBackup[], Refusal> {
  const { all, problem, byTarget } = state.backups;
  const { from, atMs = Infinity, backup: id } = query;
  if (!all) {
    const message = repositoryProblem(state) ?? problem ?? "Marathon is reading the backup repository. Retry in a few seconds";
    return err({ kind: "conflict", message });
  }
  const withId = all.flatMap((backup) =>
    id && backup.id.startsWith(id) ? backup.volumes.map((volume) => ({ backup, volume })) : [],
  );
  const given = from === undefined ? (id ? withId : undefined) : entriesOf(state, from);
  // Lists show whole seconds, and the time that they show for a backup must select it.
  const isInTime = (timeMs: number): boolean => (atMs % 1_000 === 0 ? timeMs < atMs + 1_000 : timeMs <= atMs);
  const chosen: ChosenBackup[] = [];
  for (const subject of subjects) {
    const visible = (given ?? byTarget.get(subject.target) ?? []).filter((entry) => isVisible(state, entry, canView));
    const eligible = visible.filter(
      ({ backup }) =>
        isInTime(backup.timeMs) &&
        (id ? backup.id.startsWith(id) : backup.cluster === state.frameworkId && !isDamaged(state.backups, backup)),
    );
    if (id && eligible.some(({ backup }) => backup !== eligible[0]?.backup))
      return err({ kind: "unprocessable", message: `Several backups have an ID that starts with ${id}. Give more of the ID` });
    const isOnly = subjects.length === 1 && given !== undefined;
    const entry = entryFor(state, subject, counterparts(subject, eligible, isOnly), given !== undefined);
    if (!entry) return err({ kind: "notFound", message: noBackupText(state, subject, query, visible, eligible) });
    chosen.push({ ...entry.volume, snapshotId: entry.backup.id, timeMs: entry.backup.timeMs, release: entry.backup.release });
  }
  return ok(chosen);
}

/**
 * A volume that replaces a deleted one starts empty, and is saved within minutes. Its first automatic backups are then the latest,
 * but probably not the wanted ones, so the request must choose. A volume that is lost itself just gets its latest backup.
 */
export function ambiguityOf(state: MarathonState, chosen: readonly ChosenBackup[], query: BackupQuery): Refusal | undefined {
  if (query.backup !== undefined || query.atMs !== undefined) return undefined;
  const current = new Map(Array.from(currentVolumes(state, true), (one) => [one.uuid, one]));
  for (const { target, containerPath, number, uuid, snapshotId, timeMs } of chosen) {
    const live = current.get(uuid);
    if (!live || !isAvailable(state, live)) continue;
    const entries = (state.backups.byTarget.get(target) ?? []).filter(
      ({ backup, volume }) =>
        backup.cluster === state.frameworkId && volume.containerPath === containerPath && volume.number === number,
    );
    const own = entries.flatMap(({ backup, volume }) => (volume.uuid === uuid ? backup : []));
    const firstMs = own.at(-1)?.timeMs ?? timeMs;
    if (timeMs >= firstMs + firstDayMs || own.some((one) => !one.isScheduled && !one.isBeforeMigration)) continue;
    const earlier = entries.find(
      ({ backup, volume }) => backup.timeMs < firstMs && !current.has(volume.uuid) && !isDamaged(state.backups, backup),
    )?.backup;
    if (!earlier) continue;
    const message = `The latest backup of ${target}, ${snapshotId.slice(0, 8)}, is of a new volume, which may have started empty. The last backup of an earlier volume is ${earlier.id.slice(0, 8)}, from ${timestampOf(earlier.timeMs)}. Choose one with --backup ID; \`mesolite volumes backups ${target}\` lists all`;
    return { kind: "conflict", message };
  }
  return undefined;
}

function shortName({ target, containerPath }: BackupSubject): string {
  return containerPath ?? target.slice(target.lastIndexOf("/") + 1);
}

/** Volumes correspond by name. The only volume of a source may also fill the only volume of the target. */
function counterparts(subject: BackupSubject, entries: readonly CatalogEntry[], isOnly: boolean): readonly CatalogEntry[] {
  const sameName = entries.filter(({ volume }) => shortName(volume) === shortName(subject));
  const same = sameName.filter(
    ({ volume }) => volume.target === subject.target && volume.containerPath === subject.containerPath,
  );
  // The agent writes a host path as root, so it gets only what it had.
  if (subject.containerPath?.startsWith("/")) return same;
  if (sameName.length > 0) return same.length > 0 ? same : sameName;
  return isOnly && new Set(entries.map(({ volume }) => shortName(volume))).size === 1 ? entries : [];
}

/**
 * An instance gets its own data, or else that of the instance with its number. The remaining instances share out the remaining
 * backups. @param isExplicit whether the request names the source, which may then fill several instances
 */
function entryFor(
  state: MarathonState,
  subject: BackupSubject,
  entries: readonly CatalogEntry[],
  isExplicit: boolean,
): CatalogEntry | undefined {
  const own = entries.find(({ volume }) => volume.uuid === subject.uuid);
  if (own || subject.containerPath === undefined) return own ?? entries[0];
  const numbered = subject.number === undefined ? undefined : entries.find(({ volume }) => volume.number === subject.number);
  if (numbered) return numbered;
  const latest = new Map<string, CatalogEntry>();
  for (const entry of entries) if (!latest.has(entry.volume.uuid)) latest.set(entry.volume.uuid, entry);
  const peers = state.instances
    .ofApp(subject.target)
    .toSorted((a, b) => (a.replica ?? 0) - (b.replica ?? 0) || (a.id < b.id ? -1 : 1))
    .flatMap(currentVolumesOf)
    .concat(currentHostPaths(state).filter(({ target }) => target === subject.target))
    .filter(({ containerPath }) => containerPath === subject.containerPath);
  const taken = new Set(peers.flatMap(({ uuid, number }) => [uuid, number ?? uuid]));
  const free = [...latest.values()].filter(({ volume }) => !taken.has(volume.uuid) && !taken.has(volume.number ?? ""));
  const unsaved = peers.filter(({ uuid }) => !latest.has(uuid));
  const rank = unsaved.findIndex(({ uuid }) => uuid === subject.uuid);
  // The newest backups are in the order of their replicas, as the instances are.
  const replicaOf = ({ volume }: CatalogEntry): number => volume.writers?.[0]?.number ?? 0;
  const shared = free.slice(0, Math.max(1, unsaved.length)).sort((a, b) => replicaOf(a) - replicaOf(b));
  return shared[Math.max(0, rank)] ?? (isExplicit ? entries[0] : undefined);
}

function noBackupText(
  state: MarathonState,
  subject: BackupSubject,
  { from, atMs, backup: id }: BackupQuery,
  visible: readonly CatalogEntry[],
  eligible: readonly CatalogEntry[],
): string {
  const source = oneLine(from ?? subject.target, 200);
  if (eligible.length > 0) {
    const names = [...new Set(eligible.map(({ volume }) => shortName(volume)))];
    const detail = names.includes(shortName(subject))
      ? "are of other instances"
      : `contain only ${oneLine(names.join(", "), 200)}`;
    return `There is no backup for the volume ${shortName(subject)} of ${subject.target}. The backups of ${source} ${detail}`;
  }
  if (id) return `There is no backup with the ID ${oneLine(id, 70)}`;
  const damaged = visible.find(({ backup }) => isDamaged(state.backups, backup))?.backup.id.slice(0, 8);
  if (damaged)
    return `There is no intact backup of ${source}. To get single files from a damaged one, run \`mesolite volumes download\` with --backup ${damaged}`;
  const oldest = visible.findLast(({ backup }) => backup.cluster === state.frameworkId)?.backup;
  if (oldest && atMs !== undefined)
    return `There is no backup of ${source} at or before ${timestampOf(atMs)}. The oldest is from ${timestampOf(oldest.timeMs)}`;
  const foreign = visible[0]?.backup.id.slice(0, 8);
  return `There is no backup of ${source}${foreign ? ` from this cluster. To use another cluster's latest, add --backup ${foreign}` : ""}`;
}
