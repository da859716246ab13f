// Flags of `marathon` that set one field of `MarathonConfig` each. `marathon --help` loads this module, so it must import no other
// code of the core.
import { flag, inRange, portNumbers, someOf } from "@mesolite/base/flags";

const keptBackups = { meaning: inRange(0, 100_000, "0 to 100000") };

const adaptiveLimits = ["launch_tokens", "max_instances_per_offer", "max_running_deployments"] as const;
export type AdaptiveLimit = (typeof adaptiveLimits)[number];

export const marathonCoreFlags = {
  adaptiveLimits: flag(
    "adaptive_limits",
    "list",
    undefined,
    "Comma-separated list of the limits that grow with the cluster. The value of each of these flags then applies per 10 agents",
    { meaning: someOf(...adaptiveLimits) },
  ),
  autoscaleIntervalMs: flag(
    "autoscale_interval",
    "int",
    "15000",
    "Interval in milliseconds at which Marathon measures and scales the apps that set autoscale",
    { meaning: inRange(1000, 3_600_000, "between 1000 and 3600000") },
  ),
  backupRepository: flag(
    "backup_repository",
    "string",
    undefined,
    "The restic repository for backups of volumes: s3:https://HOST/BUCKET, rest:https://HOST/PATH, sftp:USER@HOST:/PATH, or a directory that all machines share",
  ),
  backupSchedule: flag("backup_schedule", "string", "0 3 * * *", "When volumes are backed up: a cron expression in UTC, or off"),
  backupKeepLast: flag("backup_keep_last", "int", "7", "Number of latest backups of a volume to keep", keptBackups),
  backupKeepDaily: flag("backup_keep_daily", "int", "7", "Number of days for which a volume's last backup is kept", keptBackups),
  backupKeepWeekly: flag(
    "backup_keep_weekly",
    "int",
    "4",
    "Number of weeks for which a volume's last backup is kept",
    keptBackups,
  ),
  backupKeepMonthly: flag(
    "backup_keep_monthly",
    "int",
    "6",
    "Number of months for which a volume's last backup is kept",
    keptBackups,
  ),
  daemonPorts: flag(
    "daemon_ports",
    "list",
    undefined,
    "Ports of the cluster's daemons, which apps cannot request as listen ports or host ports. Set by mesolite init, join and up",
    { meaning: portNumbers },
  ),
  reconcilesOnConnect: flag(
    "reconcile_on_connect",
    "toggle",
    "true",
    "Reconcile all tasks --reconciliation_initial_delay after each connection to a master, instead of only after Marathon is elected",
  ),
  zkMaxVersions: flag("zk_max_versions", "int", "50", "Maximum number of versions kept per app"),
};
