import type { Put } from "@mesolite/base";
import { pendingBackupIn, restoredStore, storeKeys } from "@mesolite/marathon";

type Contents = ReadonlyMap<string, Uint8Array>;

/** The `--backup_location` of simulated Marathons. */
export const backupLocation = "/backups/default";

/** A backup file with this suffix is restored byte for byte, as when an operator restores an older copy of ZooKeeper's data. */
export const rawCopySuffix = ".raw";

/**
 * Performs the backup or restore that `DELETE /v2/leader?backup=` or `?restore=` requested, as the real Marathon server does when
 * it becomes the leader. All simulated Marathons share the backup files.
 */
export class MarathonBackups {
  readonly #files = new Map<string, Contents>();
  readonly #onRestore: (isRawCopy: boolean) => void;

  constructor(onRestore: (isRawCopy: boolean) => void) {
    this.#onRestore = onRestore;
  }

  get paths(): readonly string[] {
    return [...this.#files.keys()];
  }

  /** Returns the writes that a leader must commit before it starts. There are none unless a backup or a restore is pending. */
  prepare(store: Contents, nowMs: number): readonly Put[] {
    const pending = pendingBackupIn(store);
    if (!pending) return [];
    const current = new Map([...store].filter(([key]) => key !== storeKeys.pendingBackup));
    if (pending.backup !== undefined) this.#files.set(pending.backup, current);
    const backup = this.#files.get(pending.restore ?? "");
    if (!backup) return [{ key: storeKeys.pendingBackup, value: undefined }];
    const isRawCopy = pending.restore?.endsWith(rawCopySuffix) === true;
    this.#onRestore(isRawCopy);
    const next = isRawCopy ? backup : restoredStore(current, backup, nowMs);
    return [...new Set([...store.keys(), ...next.keys()])].map((key) => ({ key, value: next.get(key) }));
  }
}
