import type { MarathonState } from "@mesolite/marathon";
import { savedBackupOf } from "@mesolite/marathon/volume-backups";
import { ClusterBackupRequests } from "@mesolite/service";

/**
 * A rebuilt cluster can use the backup of a volume only if it knows the app. So the cluster is saved along with the first backup of a
 * volume, and with every manual one.
 * @param tags those of the volumes' backup
 * @returns a warning for the user if that has failed
 */
export async function saveCluster(
  { backups }: MarathonState,
  dataDir: string,
  tags: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const backup = savedBackupOf({ id: "", timeMs: 0, tags });
  if (backup?.isScheduled && backup.volumes.every(({ uuid }) => backups.latest.has(uuid))) return undefined;
  if (await new ClusterBackupRequests(dataDir).request(signal)) return undefined;
  return "The repository may not have the app's current definition yet. See `mesolite cluster status`";
}
