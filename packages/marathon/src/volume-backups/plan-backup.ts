/** Describes new backups, and keeps the catalog of those that exist. */
import { type BackupSubject, backupTags, type SavedBackup, savedBackupOf, type TaggedSnapshot } from "../model/volume-backup.ts";
import { underscoredId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";

interface BackupPlan {
  /** In the order of the subjects. */
  readonly names: readonly string[];
  readonly tags: readonly string[];
  readonly parentSnapshotId: string | undefined;
}

/** Leaves room for a suffix within the 255 bytes of a file name. */
const maxNameLength = 240;

export function repositoryProblem({ config }: MarathonState): string | undefined {
  if (config.backupRepository !== undefined) return undefined;
  return "The cluster has no backup repository. An administrator sets one with `mesolite config set backup.repository LOCATION`, or with Marathon's flag --backup_repository";
}

export function planBackup(
  state: MarathonState,
  subjects: readonly BackupSubject[],
  isScheduled: boolean,
  occasion: Pick<SavedBackup, "isBeforeMigration" | "release"> = {},
): BackupPlan {
  const names = new Set<string>();
  const volumes = subjects.map((subject) => {
    const parts = [underscoredId(subject.target), subject.containerPath].filter(Boolean);
    const base = parts
      .join(".")
      .replaceAll(/[^\w.-]/g, "_")
      .slice(0, maxNameLength);
    let name = base;
    for (let count = 2; names.has(name); count++) name = `${base}.${count}`;
    names.add(name);
    return { ...subject, name };
  });
  return {
    names: [...names],
    tags: backupTags({ cluster: state.frameworkId ?? "", isScheduled, ...occasion, volumes }),
    parentSnapshotId: subjects.map(({ uuid }) => state.backups.latest.get(uuid)).find(Boolean)?.id,
  };
}

/** Makes a backup available before the repository is read again. */
export function recordBackup({ state }: Turn, snapshot: TaggedSnapshot): void {
  const { backups } = state;
  const backup = savedBackupOf(snapshot);
  if (!backup) return;
  backups.recorded++;
  backups.unlisted = [backup, ...backups.unlisted];
  if (backups.all) setCatalog(state, backups.all);
}

export function setCatalog({ backups, frameworkId }: MarathonState, listed: readonly SavedBackup[]): void {
  const { byTarget, latest, unlisted } = backups;
  // Older versions of restic report only the beginning of a new snapshot's ID.
  const added = unlisted.filter(({ id }) => !listed.some((one) => one.id.startsWith(id)));
  backups.all = [...added, ...listed].sort((a, b) => b.timeMs - a.timeMs);
  byTarget.clear();
  latest.clear();
  for (const backup of backups.all) {
    for (const volume of backup.volumes) {
      if (!byTarget.has(volume.target)) byTarget.set(volume.target, []);
      byTarget.get(volume.target)?.push({ backup, volume });
      if (backup.cluster === frameworkId && !latest.has(volume.uuid) && !isDamaged(backups, backup))
        latest.set(volume.uuid, backup);
    }
  }
}

export function isDamaged({ check }: MarathonState["backups"], { id }: SavedBackup): boolean {
  return check?.damagedIds.some((damaged) => damaged.startsWith(id) || id.startsWith(damaged)) ?? false;
}
