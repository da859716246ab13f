// The interface for the programs that read and maintain the backup repository.
export {
  type BackupsCheckedEvent,
  clusterBackupTag,
  type SavedBackup,
  savedBackupOf,
  tagValues,
} from "../model/volume-backup.ts";
export type { VolumeRecovery } from "../state/backup-state.ts";
export { repositoryProblem } from "./plan-backup.ts";
export { expiredClusterBackups, expiredVolumeBackups } from "./retention.ts";
export { backupScheduleProblem } from "./backup-schedule-problem.ts";
export type { RepositoryCheck } from "../model/repository-check.ts";
export { nextAfter } from "../runspec/job/cron-schedule.ts";
