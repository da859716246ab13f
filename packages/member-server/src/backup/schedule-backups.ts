import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterWarning } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import type { MemberContext } from "../member-context.ts";
import type { BackupSettings } from "../settings/backup-flags.ts";
import { listBackups, saveBackup } from "./saved-backups.ts";
import { takeSnapshot } from "./stores.ts";

export interface BackupSchedule {
  /** Reports the failure of the last attempt, if it failed. */
  warnings(): readonly ClusterWarning[];
  /** Stops the schedule. A backup in progress is not awaited, because its file appears only when it is complete. */
  close(): void;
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
export function scheduleBackups(context: MemberContext, settings: () => BackupSettings, isReady: () => boolean): BackupSchedule {
  const { layout, log } = context;
  const stopped = new AbortController();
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
    if (stopped.signal.aborted) return;
    log.info(`Saved the backup ${await saveBackup(context, snapshot, "scheduled", { ...retention, reservedBytes })}`);
  }

  async function run(): Promise<void> {
    const delayMs = (): number => Math.max(100, Math.min(settings().intervalMs || Infinity, checkIntervalMs));
    let wasReady = false;
    while (await sleep(delayMs(), true, { signal: stopped.signal, ref: false }).catch(() => false)) {
      const isStarting = !wasReady;
      wasReady ||= isReady();
      try {
        await backUpIfDue();
        failure = undefined;
      } catch (error) {
        if (isStarting) continue;
        const text = `The scheduled backup to ${layout.backups} failed, and is being retried: ${errorMessage(error)}`;
        if (text !== failure) log.warn(text);
        failure = text;
      }
    }
  }

  void run();
  return {
    warnings: () => (failure === undefined ? [] : [{ code: "backupFailed", text: failure }]),
    close: () => stopped.abort(),
  };
}
