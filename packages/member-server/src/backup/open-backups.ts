import { StartError } from "@mesolite/runtime";
import { backupRoutes } from "../http/backup-routes.ts";
import type { Feature, FeatureParts } from "../http/feature.ts";
import { bindRoutes } from "../http/route.ts";
import { type BackupSettings, parseBackupFlags } from "../settings/backup-flags.ts";
import { valuesOfFlags } from "../settings/machine-flags.ts";
import { repositoryOf } from "./repository-settings.ts";
import { scheduleBackups } from "./schedule-backups.ts";
import { scheduleUploads } from "./schedule-uploads.ts";

/** @param current has the flags that result from the cluster's settings @throws StartError */
export function openBackups(
  { identity, master, loops, isReady }: FeatureParts,
  current: FeatureParts["identity"],
): Feature<keyof typeof backupRoutes> {
  const initial = parseBackupFlags(identity.config.flags.member ?? []);
  if (!initial.ok) throw new StartError(`mesolite member: ${initial.error}`);
  const settings = (): BackupSettings => {
    const parsed = parseBackupFlags(current.config.flags.member ?? []);
    return parsed.ok ? parsed.value : initial.value;
  };
  const schedules = master
    ? [
        scheduleBackups(master, loops, settings, isReady),
        scheduleUploads(master, loops, settings, () =>
          repositoryOf(master.catalog, master.keys, valuesOfFlags(master.catalog, current.config.flags)),
        ),
      ]
    : [];
  return { routes: (context) => bindRoutes(backupRoutes, context), warnings: () => schedules.flatMap((one) => one.warnings()) };
}
