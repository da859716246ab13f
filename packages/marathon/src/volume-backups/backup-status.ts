import type { Volume } from "@mesolite/api";
import type { ReservedVolume } from "../model/reservation.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { BackupState, BackupTiming } from "../state/backup-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { backupSettingsOf } from "./current-volumes.ts";

/** The time that a due backup may take, including its wait for others. */
const graceMs = 3_600_000;

export function isOverdue({ checkedAtMs }: BackupState, timing: BackupTiming | undefined): boolean {
  return timing !== undefined && checkedAtMs > timing.dueMs + graceMs;
}

/** For a volume of an instance, or the current copy of a named volume. */
export function backupStatusOf(
  state: Pick<MarathonState, "root" | "jobs" | "backups" | "config">,
  target: string,
  { uuid, originId = uuid, name, containerPath }: ReservedVolume,
): Pick<Volume, "lastBackupAt" | "lastVerifiedAt" | "lacksBackup" | "isBackupUnknown" | "isUnsaved"> {
  const { backups, config } = state;
  if (config.backupRepository === undefined) return {};
  if (!backups.all && backups.problem === undefined) return { isBackupUnknown: true };
  const last = backups.latest.get(originId);
  const settings = backupSettingsOf(state, { target, containerPath: name === undefined ? containerPath : undefined });
  const lacksBackup = settings && settings.enabled !== false && (!last || isOverdue(backups, backups.timings.get(originId)));
  const verified = backups.verifications.get(originId);
  return {
    ...(verified && { lastVerifiedAt: timestampOf(verified.atMs) }),
    ...(settings?.enabled === false && { isUnsaved: true }),
    ...(last && { lastBackupAt: timestampOf(last.timeMs) }),
    ...(lacksBackup && { lacksBackup }),
    ...(!backups.all && !last && { isBackupUnknown: true }),
  };
}
