import { setTimeout as sleep } from "node:timers/promises";
import { LockHeldError, nodeDisk, openEmbeddedStore, type ReservingStore, type Store, StoreError } from "@mesolite/coordination";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";
import { DiskSpace } from "./disk-space.ts";
import { processText } from "../lifecycle/process-info.ts";

/** Another daemon holds the lock on a store's directory. */
export class InUseError extends StartError {
  readonly holder: string;

  constructor(daemon: string, dir: string, flag: string, pid: number) {
    const holder = processText(pid);
    super(
      `${daemon}: ${dir} is already in use${holder}: stop that process, or choose another directory (--${flag})`,
      1,
      "directoryInUse",
    );
    this.holder = holder;
  }
}

/**
 * How long to wait for a store's lock. A process that has just been killed holds the lock until it exits, which can take a while
 * on a busy host.
 */
const lockTimeoutMs = 1_000;
const retryMs = 50;

/** Opens a daemon's store. On failure, the error names the flag to change. */
export async function openStore(daemon: string, dir: string, flag: string, log: Log, waitedMs = 0): Promise<ReservingStore> {
  try {
    return await openEmbeddedStore({ disk: nodeDisk(), dir, warn: (message) => log.error(message) });
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.cause instanceof LockHeldError) {
      if (waitedMs >= lockTimeoutMs) throw new InUseError(daemon, dir, flag, error.cause.pid);
      await sleep(retryMs);
      return openStore(daemon, dir, flag, log, waitedMs + retryMs);
    }
    const advice = error.fault === "full" ? "; free some space there, or choose another directory" : "";
    throw new StartError(`${daemon}: ${error.message}${advice} (--${flag})`, 1, "storeFailed");
  }
}

/** Opens the store of a long-running daemon, and keeps the store's reserve files allocated until it is closed. */
export async function openWatchedStore(
  daemon: string,
  dir: string,
  flag: string,
  log: Log,
): Promise<Store & { readonly space: DiskSpace }> {
  const store = await openStore(daemon, dir, flag, log);
  const space = new DiskSpace(store, dir, log);
  return {
    space,
    load: () => store.load(),
    commit: (puts) => store.commit(puts),
    close: () => {
      space.close();
      return store.close();
    },
  };
}

/** A store that persists nothing, for `--registry=in_memory`. */
export function memoryStore(): Store {
  return { load: async () => new Map(), commit: async () => {}, close: async () => {} };
}
