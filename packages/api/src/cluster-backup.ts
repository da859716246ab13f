/** The backup routes of the cluster API. */
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

export const minPassphraseLength = 8;

export const backupRequestSchema = object(
  {
    passphrase: string("The passphrase under which the cluster's keys are encrypted.").min(minPassphraseLength),
    from: string("The name of a saved backup to return instead of the current state.").optional(),
  },
  "The options of a backup.",
);

const savedBackupSchema = object({
  name: string("The file name."),
  kind: enumOf(["scheduled", "before-restore", "before-deletion"], "The reason for the backup."),
  createdAtMs: integer("The time of the backup, in milliseconds since the epoch."),
  bytes: integer("The size of the file."),
});
export type SavedBackup = Infer<typeof savedBackupSchema>;

export const backupListSchema = object(
  {
    machine: string("The master machine that responded. Each master keeps its own backups."),
    directory: string("The directory of the files on that machine."),
    backups: array(savedBackupSchema, "The backups, newest first."),
  },
  "The saved backups of one master.",
);
export type BackupList = Infer<typeof backupListSchema>;

export const rebuildSchema = object(
  {
    atMs: integer("The time of `mesolite init --restore`, which also identifies the rebuild."),
    isConfirmed: boolean("Whether an administrator has confirmed that the cluster replaces the old one."),
  },
  "A rebuild of the cluster from a backup. Until it is confirmed, the cluster deletes no backup.",
);
export type Rebuild = Infer<typeof rebuildSchema>;

/** Returns the last rebuild, as long as it may be a test. @param rebuilds oldest first */
export function unconfirmedRebuild(rebuilds: readonly Rebuild[] = []): Rebuild | undefined {
  const last = rebuilds.at(-1);
  return last?.isConfirmed === false ? last : undefined;
}

const restoreChangeSchema = object({
  kind: enumOf(
    ["app", "pod", "group", "job", "secret", "quota", "weight", "maintenance", "user", "team", "setting"],
    "The kind of object.",
  ),
  id: string("The ID, or the name of the secret, role, machine or user."),
  action: enumOf(["create", "update", "delete"], "The effect of the restore."),
  detail: string("The fields or values that change.").optional(),
});
export type RestoreChange = Infer<typeof restoreChangeSchema>;

export const restoreReportSchema = object(
  {
    createdAtMs: integer("The time of the backup, in milliseconds since the epoch."),
    changes: array(restoreChangeSchema, "The differences between the cluster and the backup."),
    notes: array(string(), "Consequences that the changes do not show."),
    planId: string(
      "Identifies the changes. A restore with this value as the parameter `planId` is rejected if its changes differ.",
    ),
    previousState: object(
      { machine: string("The master machine that has the file."), name: string("The file name.") },
      "The backup that was saved before the restore. Absent for a dry run, and if nothing changed.",
    ).optional(),
  },
  "The result of a restore or its dry run.",
);
export type RestoreReport = Infer<typeof restoreReportSchema>;
