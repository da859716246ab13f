import { type Put, type Store, StoreError } from "@mesolite/coordination";
import { pendingBackupIn, restoredStore, storeKeys } from "@mesolite/marathon";
import type { Log } from "@mesolite/runtime";
import { readBackup, writeBackup } from "./backup-file.ts";

type Contents = ReadonlyMap<string, Uint8Array>;

export interface PrepareStoreOptions {
  /** Path of --backup_location. */
  readonly location: string | undefined;
  /** Returns an identifier of this build of the program. */
  readonly build: () => string;
  readonly log: Log;
}

/**
 * Loads the state for a new leader. If a client requested a backup or restore from the previous leader with DELETE /v2/leader,
 * this function performs it first. It also copies the state to --backup_location when a new build of Marathon becomes the leader
 * for the first time. A failed backup or restore is logged and leaves the state unchanged.
 */
export async function prepareStore(store: Store, { location, build, log }: PrepareStoreOptions): Promise<Contents> {
  const found = await store.load();
  const puts: Put[] = [];
  const backUp = async (path: string): Promise<boolean> =>
    attempt(log, `Failed to back up the state to ${path}`, async () => {
      await writeBackup(path, found);
      log.info(`Backed up the state to ${path}`);
    });
  if (location !== undefined) {
    const own = build();
    const last = found.get(storeKeys.build);
    const isNew = last === undefined || new TextDecoder().decode(last) !== own;
    if (isNew && (found.size === 0 || (await backUp(location))))
      puts.push({ key: storeKeys.build, value: new TextEncoder().encode(own) });
  }
  const pending = pendingBackupIn(found);
  const isSafe = pending?.backup === undefined || (await backUp(pending.backup));
  const restored = pending?.restore !== undefined && isSafe ? await restoredFrom(pending.restore, log) : undefined;
  if (restored) puts.push(...replacing(found, restoredStore(found, restored, Date.now())));
  else if (pending) puts.push({ key: storeKeys.pendingBackup, value: undefined });
  if (puts.length === 0) return found;
  if (await commitIfSpace(store, puts, log)) return applied(found, puts);
  if (!pending) return found;
  // The disk is full, so cancel the pending backup or restore. Otherwise a later start would restore the backup when the operator
  // no longer expects it.
  const cancelled = [{ key: storeKeys.pendingBackup, value: undefined }];
  await store.commit(cancelled);
  return applied(found, cancelled);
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

async function restoredFrom(path: string, log: Log): Promise<Contents | undefined> {
  let contents: Contents | undefined;
  await attempt(log, `Failed to restore the state from ${path}; the state is unchanged`, async () => {
    const read = await readBackup(path);
    if (!read.ok) throw new Error(read.error);
    contents = read.value;
    log.info(`Restored the state from ${path}`);
  });
  return contents;
}

async function attempt(log: Log, problem: string, work: () => Promise<void>): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    log.error(`${problem}: ${(error as Error).message}`);
    return false;
  }
}

function replacing(found: Contents, restored: Contents): Put[] {
  const gone = [...found.keys()].filter((key) => !restored.has(key)).map((key): Put => ({ key, value: undefined }));
  return [...gone, ...[...restored].map(([key, value]): Put => ({ key, value }))];
}

function applied(found: Contents, puts: readonly Put[]): Contents {
  const contents = new Map(found);
  for (const { key, value } of puts) {
    if (value) contents.set(key, value);
    else contents.delete(key);
  }
  return contents;
}
