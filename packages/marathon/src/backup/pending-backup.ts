import { err, ok, type Result } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import type { Query } from "../messages.ts";
import { storeKeys } from "../store-keys.ts";

/** A backup or restore that the next leader performs before it starts. The fields are file paths, or `zk:ID` for a restore. */
export interface PendingBackup {
  readonly backup?: string;
  readonly restore?: string;
}

/**
 * The node below the path of --zk where `mesolite restore` stages a backup for `restore=zk:ID`. The compressed backup is split
 * across the children `ID-0`, `ID-1`, …
 */
export const stagedBackupsNode = "staged-backups";

/** The size limit of a compressed backup to restore, which must fit into one value of the store (64 MiB). */
export const maxRestoreBytes = 60 * 2 ** 20;

/** Returns the ID of a backup that is staged in ZooKeeper, or undefined for any other location. */
export function stagedBackupId(location: string): string | undefined {
  return /^zk:([0-9a-f]{1,64})$/.exec(location)?.[1];
}

/**
 * Parses the `backup` and `restore` parameters of DELETE /v2/leader. The files must be in the directory of --backup_location.
 * Otherwise a caller could read or write any file that is accessible to the Marathon process.
 * @param location the path of --backup_location
 */
export function readPendingBackup(query: Query, location: string | undefined): Result<PendingBackup | undefined> {
  const pending: { backup?: string; restore?: string } = {};
  for (const name of ["backup", "restore"] as const) {
    const uri = query[name]?.[0];
    if (uri === undefined) continue;
    if (name === "restore" && stagedBackupId(uri) !== undefined) {
      pending.restore = uri;
      continue;
    }
    const path = pathOfUri(uri);
    if (!path.ok) return err(`${name}: ${path.error}`);
    if (location === undefined)
      return err(
        `${name}: requires --backup_location, which is not set. The file must be in the same directory as --backup_location`,
      );
    if (directoryOf(path.value) !== directoryOf(location))
      return err(`${name}: the file must be in ${directoryOf(location)}, the directory of --backup_location`);
    pending[name] = path.value;
  }
  return ok(Object.keys(pending).length === 0 ? undefined : pending);
}

/** `file:///var/backups/marathon` -> `/var/backups/marathon` */
export function pathOfUri(uri: string): Result<string> {
  const path = /^file:(?:\/\/)?(\/[^?#]*)$/.exec(uri)?.[1];
  const segments = path?.split("/").slice(1) ?? [""];
  const isFile = segments.every((step) => step !== "" && step !== "." && step !== "..");
  return isFile && path !== undefined ? ok(path) : err(`expected file:///DIRECTORY/FILE, got ${JSON.stringify(uri)}`);
}

function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Returns the backup or restore that the previous leader requested. */
export function pendingBackupIn(store: ReadonlyMap<string, Uint8Array>): PendingBackup | undefined {
  const stored = store.get(storeKeys.pendingBackup);
  return stored && (JSON.parse(decodeUtf8(stored)) as PendingBackup);
}
