import type { RepositoryCheck } from "../model/repository-check.ts";
import type { SavedBackup, SavedVolume } from "../model/volume-backup.ts";

export interface CatalogEntry {
  readonly backup: SavedBackup;
  readonly volume: SavedVolume;
}

/** Stored by `mesolite init --restore` on a new machine, and removed when all volumes are back. */
export interface VolumeRecovery {
  /** The agents with these host names or IDs are not expected to return. */
  readonly lostHosts: readonly string[];
  /** The volumes that are not back yet. Absent until the first check. */
  readonly volumeIds?: readonly string[];
}

/** The last verification of a volume's backups that has passed. */
export interface Verification {
  /** As in `BackupSubject`. */
  readonly uuid: string;
  readonly backupId: string;
  readonly atMs: number;
}

/** The place of one volume in the schedule. */
export interface BackupTiming {
  /** The inputs from which the times were computed. */
  readonly cron: string;
  readonly lastMs: number | undefined;
  readonly dueMs: number;
  /** Set after an attempt, until it has succeeded. */
  retryMs?: number;
}

/** Only `openedRepository`, `cleaner`, `check`, `verifications` and `recovery` are stored. The rest follows from the repository. */
export interface BackupState {
  /** Newest first, including those of other clusters. Undefined until the repository has been read. */
  all: readonly SavedBackup[] | undefined;
  /** Newest first. */
  readonly byTarget: Map<string, CatalogEntry[]>;
  /** This cluster's latest backup of each `BackupSubject.uuid`. */
  readonly latest: Map<string, SavedBackup>;
  /** The number of backups that have finished in this term, and the last of them, which a listing may have missed. */
  recorded: number;
  unlisted: readonly SavedBackup[];
  readAtMs?: number;
  problem?: string | undefined;
  retentionProblem?: string | undefined;
  warnings?: readonly string[] | undefined;
  /** The wall-clock time of the last check. */
  checkedAtMs: number;
  /** Keyed by `BackupSubject.uuid`. */
  timings: Map<string, BackupTiming>;
  /** If this repository disappears, it is reported instead of created again. */
  openedRepository: string | undefined;
  /** The host name of the leader that may hold the repository's exclusive lock. */
  cleaner: string | undefined;
  check: RepositoryCheck | undefined;
  readonly verifications: Map<string, Verification>;
  recovery: VolumeRecovery | undefined;
  recoverySinceMs?: number | undefined;
  /** When the recovery last tried to restore each volume. */
  readonly recoveryAttempts: Map<string, number>;
  /** The migrations whose data is not back yet. They become due if it is restored, and not if its machine returns. */
  migrationsWithoutData: readonly string[];
}

export function newBackupState(
  stored: Pick<BackupState, "openedRepository" | "recovery" | "cleaner" | "check" | "verifications">,
): BackupState {
  const catalog = { all: undefined, byTarget: new Map(), latest: new Map(), recorded: 0, unlisted: [] };
  return { ...catalog, checkedAtMs: 0, timings: new Map(), ...stored, recoveryAttempts: new Map(), migrationsWithoutData: [] };
}
