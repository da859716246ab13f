import type { ClusterWarning } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import type { MemberContext } from "../member-context.ts";
import type { BackupSettings } from "../settings/backup-flags.ts";
import { listBackups, saveBackup } from "./saved-backups.ts";
import { takeSnapshot } from "./stores.ts";
import { abandonable, type Loops } from "../loops.ts";

export interface BackupSchedule {
  /** Reports the failure of the last attempt, if it failed. */
  warnings(): readonly ClusterWarning[];
}

/** How often the schedule is checked. This is also the delay of the first backup, and of the retry after a failure. */
const checkIntervalMs = 60_000;
const maxDelayMs = 10 * 60_000;
/** ZooKeeper usually shares the disk, and stops when the disk is full. */
const reservedBytes = 256 * 2 ** 20;

/**
 * Saves backups in this machine's directory. The newest file determines when the next one is due, so restarts do not matter.
 * @param settings returns the current settings
 * @param isReady whether the machine has started its daemons. Failures are expected until one check after that
 */
export function scheduleBackups(
  context: MemberContext,
  loops: Loops,
  settings: () => BackupSettings,
  isReady: () => boolean,
): BackupSchedule {
  const { layout, log } = context;
  let failure: string | undefined;

  async function backUpIfDue(): Promise<void> {
    const { intervalMs, ...retention } = settings();
    if (intervalMs === 0) return;
    const nowMs = Date.now();
    // The agents would not trust a cluster that is rebuilt from a backup with the old keys.
    const rotatedAtMs = context.store.current.rotation?.finishedAtMs ?? 0;
    const sinceMs = Math.max(nowMs - intervalMs, rotatedAtMs <= nowMs ? rotatedAtMs : 0);
    const isRecent = (createdAtMs: number): boolean => createdAtMs <= nowMs && createdAtMs > sinceMs;
    if ((await listBackups(layout)).some(({ kind, createdAtMs }) => kind === "scheduled" && isRecent(createdAtMs))) return;
    const snapshot = await takeSnapshot(context, Math.min(intervalMs / 2, maxDelayMs));
    if (loops.signal.aborted) return;
    log.info(`Saved the backup ${await saveBackup(context, snapshot, "scheduled", { ...retention, reservedBytes })}`);
  }

  const delayMs = (): number => Math.max(100, Math.min(settings().intervalMs || Infinity, checkIntervalMs));
  let [isFirst, wasReady] = [true, false];
  async function check(): Promise<void> {
    if (isFirst) return void (isFirst = false);
    const isStarting = !wasReady;
    wasReady ||= isReady();
    try {
      await backUpIfDue();
      failure = undefined;
    } catch (error) {
      if (isStarting) return;
      const text = `The scheduled backup to ${layout.backups} failed, and is being retried: ${errorMessage(error)}`;
      if (text !== failure) log.warn(text);
      failure = text;
    }
  }

  // The file of a backup appears only when it is complete.
  loops.start("save a backup", delayMs, abandonable(check));
  return { warnings: () => (failure === undefined ? [] : [{ code: "backupFailed", text: failure }]) };
}
