import type { BackupOutcome, BackupResult } from "@mesolite/api";
import { errorMessage, sameBytes } from "@mesolite/base";
import { type Put, type Store, StoreError } from "@mesolite/coordination";
import {
  migratedContents,
  pendingBackupIn,
  restoredStore,
  stagedBackupId,
  storeKeys,
  withCurrentTasks,
} from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import { parseBackup, writeBackup } from "./backup-file.ts";

type Contents = ReadonlyMap<string, Uint8Array>;

export interface PrepareStoreOptions {
  /** Path of --backup_location. */
  readonly location: string | undefined;
  /** Returns an identifier of this build of the program. */
  readonly build: () => string;
  /** The `host:port` of this Marathon. */
  readonly self: string;
  readonly log: Log;
}

const requestDeleted: readonly Put[] = [storeKeys.pendingBackup, storeKeys.pendingRestore].map((key) => ({
  key,
  value: undefined,
}));

/**
 * Loads the state for a new leader. If a client requested a backup or restore from the previous leader with DELETE /v2/leader,
 * this function performs it first, and stores the outcome. It also copies the state to --backup_location when a new build of
 * Marathon becomes the leader for the first time. A failed backup or restore leaves the state unchanged.
 */
export async function prepareStore(store: Store, options: PrepareStoreOptions): Promise<Contents> {
  const { self, log } = options;
  const found = await store.load();
  const puts = await backUpForNewBuild(found, options);
  const pending = pendingBackupIn(found);
  if (!pending) return puts.length > 0 && (await commitIfSpace(store, puts, log)) ? applied(found, puts) : found;
  const backup = pending.backup === undefined ? undefined : await backUp(found, pending.backup, log);
  const restore = pending.restore === undefined ? undefined : await planRestore(found, pending.restore, backup, log);
  const outcomeWith = (result: BackupResult | undefined): Put => {
    const outcome: BackupOutcome = { performedBy: self, finishedAt: new Date().toISOString(), backup, restore: result };
    return { key: storeKeys.backupOutcome, value: Buffer.from(JSON.stringify(outcome)) };
  };
  const all = [...puts, ...(restore?.puts ?? requestDeleted), outcomeWith(restore?.result)];
  if (await commitIfSpace(store, all, log)) {
    if (restore?.result.succeeded) log.info(`Restored the state from ${pending.restore}`);
    return applied(found, all);
  }
  // The disk is full, so cancel the pending backup or restore. Otherwise a later start would restore the backup when the operator
  // no longer expects it. There is no space for the outcome, so only this leader reports it.
  await store.commit(requestDeleted);
  return applied(found, [
    ...requestDeleted,
    outcomeWith(restore && { ...restore.result, succeeded: false, error: "the disk is full" }),
  ]);
}

async function backUpForNewBuild(found: Contents, { location, build, log }: PrepareStoreOptions): Promise<Put[]> {
  if (location === undefined) return [];
  const own = build();
  const last = found.get(storeKeys.build);
  if (last !== undefined && new TextDecoder().decode(last) === own) return [];
  const isSafe = found.size === 0 || (await backUp(found, location, log)).succeeded;
  return isSafe ? [{ key: storeKeys.build, value: new TextEncoder().encode(own) }] : [];
}

async function backUp(found: Contents, path: string, log: Log): Promise<BackupResult> {
  const location = `file://${path}`;
  try {
    await writeBackup(path, found);
    log.info(`Backed up the state to ${path}`);
    return { location, succeeded: true };
  } catch (error) {
    log.error(`Failed to back up the state to ${path}: ${errorMessage(error)}`);
    return { location, succeeded: false, error: errorMessage(error) };
  }
}

/** @param backup the result of the backup that the same request asked for */
async function planRestore(
  found: Contents,
  source: string,
  backup: BackupResult | undefined,
  log: Log,
): Promise<{ readonly result: BackupResult; readonly puts?: readonly Put[] }> {
  const isStaged = stagedBackupId(source) !== undefined;
  const location = isStaged ? source : `file://${source}`;
  try {
    if (backup?.succeeded === false) throw new Error("the current state could not be backed up first");
    const content = found.get(storeKeys.pendingRestore);
    if (!content) throw new Error("the request has no backup. Send it again");
    const [current, contents] = [migratedContents(found), migratedContents(await parseBackup(content))];
    // `mesolite restore` leaves unaffected tasks running. Only the next leader can merge them, because nothing changes any more.
    const wanted = isStaged ? withCurrentTasks(current, contents) : contents;
    return { result: { location, succeeded: true }, puts: replacing(found, restoredStore(current, wanted, Date.now())) };
  } catch (error) {
    log.error(`Failed to restore the state from ${source}; the state is unchanged: ${errorMessage(error)}`);
    return { result: { location, succeeded: false, error: errorMessage(error) } };
  }
}

async function commitIfSpace(store: Store, puts: readonly Put[], log: Log): Promise<boolean> {
  try {
    await store.commit(puts);
    return true;
  } catch (error) {
    if (!(error instanceof StoreError && error.fault === "full")) throw error;
    log.error(
      `The disk is full, so Marathon's stored state was not changed. Any requested restore is canceled. Cause: ${error.message}`,
    );
    return false;
  }
}

function replacing(found: Contents, restored: Contents): Put[] {
  const gone = [...found.keys()].filter((key) => !restored.has(key)).map((key): Put => ({ key, value: undefined }));
  const changed = [...restored].filter(([key, value]) => {
    const before = found.get(key);
    return !before || !sameBytes(before, value);
  });
  return [...gone, ...changed.map(([key, value]): Put => ({ key, value }))];
}

function applied(found: Contents, puts: readonly Put[]): Contents {
  const contents = new Map(found);
  for (const { key, value } of puts) {
    if (value) contents.set(key, value);
    else contents.delete(key);
  }
  return contents;
}
