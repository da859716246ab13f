import { array, boolean, type Infer, number, object, string } from "./schema.ts";
import { timestamp } from "./definition-parts.ts";

export const volumeBackupSchema = object(
  {
    id: string("The ID of the restic snapshot."),
    time: timestamp("The time of the data."),
    target: string("The app, pod, job or named volume."),
    volumes: array(string("A name."), "The volumes in the backup."),
    sizeBytes: number("The size of the data.").optional(),
    isScheduled: boolean("The backup schedule saved it."),
    isBeforeMigration: boolean("It was saved because of `backup.beforeMigration`.").optional(),
    release: number("The last release of its project that had succeeded at that time.").optional(),
    verifiedAt: timestamp("Present if the last successful verification of one of its volumes used this backup.").optional(),
    isDamaged: boolean("The repository has lost some of its data.").optional(),
    isFromOtherCluster: boolean("Another cluster saved it. A restore uses it only if the request has its ID.").optional(),
  },
  "A backup of volumes.",
).named("VolumeBackup");

export const volumeBackupListSchema = object(
  {
    backups: array(volumeBackupSchema, "The backups that the caller may see, newest first."),
    hasRepository: boolean("Whether the cluster has a backup repository."),
    readAt: timestamp(
      "When the repository was last read. Absent, with an empty list, until a new leader has read it.",
    ).optional(),
    problem: string("Why the repository could not be read. The list is then the last one that was read.").optional(),
    damage: string("For an administrator: the one of `warnings` that the last check of the repository reported.").optional(),
    warnings: array(string("A sentence."), "For an administrator: what is wrong with the cluster's backups.").optional(),
  },
  "A list of volume backups.",
).named("VolumeBackupList");

export type VolumeBackup = Infer<typeof volumeBackupSchema>;
