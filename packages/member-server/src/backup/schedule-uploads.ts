import {
  type ClusterWarning,
  type Infer,
  type MachineReport,
  unconfirmedRebuild,
  type volumeBackupListSchema,
} from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import type { MarathonClient } from "@mesolite/client";
import { hostAndPort } from "@mesolite/membership";
import { ClusterBackupRequests, openRepository, type RepositorySettings, ResticError } from "@mesolite/service";
import type { MemberContext } from "../member-context.ts";
import type { BackupSettings } from "../settings/backup-flags.ts";
import { uploadBackup } from "./repository-backups.ts";
import type { BackupSchedule } from "./schedule-backups.ts";
import { takeSnapshot } from "./stores.ts";
import { abandonable, type Loops } from "../loops.ts";

const checkIntervalMs = 2_000;
/** How often Marathon is asked whether it leads and has new backups, unless it requests an upload. */
const askIntervalMs = 20_000;
const retryDelayMs = 20_000;
/** A round of scheduled volume backups leads to few backups of the cluster. */
const minIntervalMs = 600_000;
/** A prune locks the repository for a while, which is no failure. */
const maxLockedMs = 3_600_000;

function latestVolumeBackup({ connection }: MarathonClient, signal: AbortSignal): Promise<Infer<typeof volumeBackupListSchema>> {
  return connection.get("/v2/volume-backups", { query: { limit: "1" }, signal });
}

/** Returns nothing if Marathon does not respond, because another warning reports that. */
export async function volumeBackupWarnings(marathon: MarathonClient, signal: AbortSignal): Promise<ClusterWarning[]> {
  const list = await latestVolumeBackup(marathon, signal).catch(() => undefined);
  return (list?.warnings ?? []).map((text) => ({ code: text === list?.damage ? "backupCheck" : "volumeBackups", text }));
}

export function resticWarnings(machines: readonly { name: string; report?: MachineReport | undefined }[]): ClusterWarning[] {
  return machines
    .filter(({ report }) => report?.missingPrograms?.includes("restic"))
    .map(({ name }) => ({
      code: "volumeBackups",
      text: `${name} cannot back up or restore volumes. Run there: sudo apt install restic`,
    }));
}

/**
 * Saves the cluster in the backup repository, if this machine has the leading Marathon. That also happens at Marathon's request,
 * and after backups of volumes.
 */
export function scheduleUploads(
  context: MemberContext,
  loops: Loops,
  settings: () => BackupSettings,
  repositoryOf: () => RepositorySettings | undefined,
): BackupSchedule {
  const { config, keys, layout, log } = context;
  const { signal } = loops;
  const requests = new ClusterBackupRequests(layout.workDir("marathon"));
  let last:
    | {
        readonly access: string;
        readonly opened: RepositorySettings;
        readonly atMs: number;
        readonly volumes: string | undefined;
      }
    | undefined;
  let quiet: { readonly access: string; readonly untilMs: number } | undefined;
  let failure: { readonly text: string | undefined; readonly sinceMs: number } | undefined;

  async function uploadIfDue(): Promise<void> {
    const { intervalMs, ...retention } = settings();
    const repository = intervalMs === 0 ? undefined : repositoryOf();
    // After the confirmation of a rebuild, the next rebuild must find this cluster's state instead of the old one's.
    const access = JSON.stringify([repository, unconfirmedRebuild(context.store.current.rebuilds)]);
    const isQuiet = quiet?.access === access && performance.now() < quiet.untilMs;
    const rest = (): void => void (quiet = { access, untilMs: performance.now() + Math.min(intervalMs, askIntervalMs) });
    if (!repository) return isQuiet ? undefined : requests.disable().then(rest);
    const requested = await requests.accept();
    if (isQuiet && requested.length === 0) return;
    const leading = await context
      .marathon()
      .leader({ signal })
      .catch(() => undefined);
    if (leading?.leader !== hostAndPort(config.ip, config.ports.marathon)) return leading && rest();
    const list = await latestVolumeBackup(context.marathon(), signal).catch(() => undefined);
    if (!list?.readAt || list.problem !== undefined) return; // Marathon creates the repository, and reports its problems.
    const [atMs, newest] = [performance.now(), list.backups[0]];
    if (last?.access !== access) last = undefined;
    const volumes = newest?.id.slice(0, 8);
    const delayMs = volumes === last?.volumes ? intervalMs : Math.min(intervalMs, minIntervalMs);
    if (last && atMs - last.atMs < delayMs && requested.length === 0) return rest();
    const opened = last?.opened ?? { ...repository, ...(await openRepository(repository, { signal, mayCreate: false })) };
    await uploadBackup(opened, keys, await takeSnapshot(context), { ...retention, signal });
    log.info(`Saved a backup of the cluster in ${repository.location}`);
    last = { access, opened, atMs, volumes };
    await requests.complete(requested);
  }

  async function check(): Promise<void> {
    try {
      await uploadIfDue();
      failure = undefined;
    } catch (error) {
      const sinceMs = failure?.sinceMs ?? performance.now();
      const isBrief = error instanceof ResticError && error.isRetryable && performance.now() - sinceMs < maxLockedMs;
      const text = isBrief
        ? undefined
        : `The backup of the cluster to the repository failed, and is being retried: ${errorMessage(error)}`;
      if (text !== undefined && text !== failure?.text && !signal.aborted) log.warn(text);
      failure = { text, sinceMs };
    }
  }

  loops.start("upload a backup", () => (failure ? retryDelayMs : checkIntervalMs), abandonable(check));
  return {
    warnings: () => (failure?.text === undefined ? [] : [{ code: "backupFailed", text: failure.text }]),
  };
}
