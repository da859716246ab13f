import { err, ok, type Result } from "@mesolite/base";
import { withDependencies } from "../state/due-migrations.ts";
import { errorResponseOf } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { backupsOf } from "../runspec/app/same-config.ts";
import { migrationBackups, operationOfVolume } from "../state/volume-operation-state.ts";
import type { Turn } from "../turn.ts";
import { backupSettingsOf, currentVolumes, targetsOf, writtenVolumes } from "../volume-backups/current-volumes.ts";
import { startVolumeOperations } from "../volume-operations/start-operations.ts";

/**
 * Saves the volumes below a migration that have `beforeMigration`. The migrations of one release share these backups.
 * @returns whether all of them are saved, or the cause of a failure
 */
export function backUpForMigration(turn: Turn, migration: App): Result<boolean> {
  const { state } = turn;
  const apps = withDependencies(state.root, migration).filter((app) =>
    backupsOf(app).some(({ beforeMigration }) => beforeMigration),
  );
  if (apps.length === 0) return ok(true);
  const beforeMigration = migration.versionInfo.lastConfigChangeAt;
  const targets = new Set(apps.flatMap(({ id }) => [...targetsOf(state, id), ...writtenVolumes(state, id).foreign]));
  let isSaved = true;
  for (const volume of [...currentVolumes(state)]) {
    if (!targets.has(volume.target) || !backupSettingsOf(state, volume)?.beforeMigration) continue;
    const backup = migrationBackups(state, beforeMigration).find(({ volumeIds }) => volumeIds.includes(volume.id));
    if (backup?.step === "done") continue;
    if (backup?.finishedAtMs !== undefined) return err(backup.message ?? "It was cancelled");
    isSaved = false;
    if (operationOfVolume(state, volume.id)) continue;
    const started = startVolumeOperations(turn, { kind: "backup", target: volume.id }, { beforeMigration });
    if (!started.ok) return err(errorResponseOf(started.error).message);
  }
  return ok(isSaved);
}
