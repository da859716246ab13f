import type { Infer, VolumeBackup, volumeBackupListSchema } from "@mesolite/api";
import type { SavedBackup } from "../model/volume-backup.ts";
import { type CanView, viewOf } from "../permissions/permissions.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isOverdue } from "../volume-backups/backup-status.ts";
import { entriesOf, isVisible } from "../volume-backups/choose-backup.ts";
import { isDamaged } from "../volume-backups/plan-backup.ts";
import type { Read } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";

/** Serializing this many takes about 10 ms. */
const maxListed = 5_000;

export const listVolumeBackups: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const [target = "/", limit = String(maxListed)] = [request.query["target"]?.[0], request.query["limit"]?.[0]];
  if (!/^\d+$/.test(limit) || Number(limit) > maxListed)
    return refusalResponse({ kind: "unprocessable", message: `limit must be a number from 0 to ${maxListed}` });
  const [scope, related] = [absoluteId(target), new Set(entriesOf(state, target).map(({ volume }) => volume))];
  const backups: VolumeBackup[] = [];
  for (const backup of state.backups.all ?? []) {
    if (backups.length === Number(limit)) break;
    const volumes = backup.volumes.filter(
      (volume) => (related.has(volume) || isWithin(volume.target, scope)) && isVisible(state, { backup, volume }, canView),
    );
    if (volumes.length > 0) backups.push(backupJson(state, { ...backup, volumes }));
  }
  return json<Infer<typeof volumeBackupListSchema>>({
    backups,
    hasRepository: state.config.backupRepository !== undefined,
    readAt: state.backups.readAtMs === undefined ? undefined : timestampOf(state.backups.readAtMs),
    problem: state.backups.problem,
    damage: canView("/") ? state.backups.check?.problem : undefined,
    warnings: warningsOf(state, canView),
  });
};

function backupJson({ frameworkId, backups }: MarathonState, backup: SavedBackup): VolumeBackup {
  const { id, timeMs, isScheduled, isBeforeMigration, release, cluster, volumes } = backup;
  const verified = volumes.map(({ uuid }) => backups.verifications.get(uuid)).find((one) => one && id.startsWith(one.backupId));
  const usedMiB = volumes.reduce((sum, volume) => sum + (volume.usedMiB ?? Number.NaN), 0);
  return {
    id,
    time: timestampOf(timeMs),
    target: volumes[0]?.target ?? "",
    volumes: volumes.map(({ containerPath, target }) => containerPath ?? target),
    sizeBytes: Number.isNaN(usedMiB) ? undefined : Math.round(usedMiB * 2 ** 20),
    isScheduled,
    isBeforeMigration,
    release,
    verifiedAt: verified && timestampOf(verified.atMs),
    isDamaged: isDamaged(backups, backup) || undefined,
    isFromOtherCluster: cluster !== frameworkId || undefined,
  };
}

/** The texts name no volume, because every user reads them in the cluster's status. */
function warningsOf({ backups }: MarathonState, canView: CanView): string[] {
  if (!canView("/")) return [];
  const have = (count: number): string => (count === 1 ? "1 volume has" : `${count} volumes have`);
  const overdue = [...backups.timings.values()].filter((timing) => isOverdue(backups, timing)).length;
  const pending = backups.recovery?.volumeIds?.length ?? 0;
  return [
    backups.problem ?? [],
    backups.check?.problem ?? [],
    backups.warnings ?? [],
    backups.retentionProblem === undefined ? [] : `Expired backups were not deleted. ${backups.retentionProblem}`,
    overdue === 0 ? [] : `${have(overdue)} no recent backup. See \`mesolite volumes\``,
    pending === 0 ? [] : `${have(pending)} not been restored yet since the cluster was rebuilt. See \`mesolite volumes\``,
  ].flat();
}
