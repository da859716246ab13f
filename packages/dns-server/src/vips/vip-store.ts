/**
 * Persists each VIP with its address and backends, so that a restart keeps both while the masters and Marathon are down. Writes
 * happen in the background, because a slow or full disk must not delay a change of backends.
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import type { VipService } from "@mesolite/host-network/vips";
import { forEachInSlices, type Log, ThrottledLog } from "@mesolite/runtime";
import { openStore } from "@mesolite/service";

export interface StoredVip {
  readonly address: string;
  readonly service: VipService;
}

/** Keeps the encoding of one commit short. */
const maxPutsPerCommit = 200;
/** A VIP is written whole. The pause after a large one keeps the cost of its changes independent of its size. */
const bytesPerPauseMs = 500;

export class VipStore {
  readonly #dir: string;
  readonly #log: Log;
  readonly #warnings: ThrottledLog;
  readonly #unsaved = new Map<string, (() => StoredVip) | undefined>();
  readonly #closed = new AbortController();
  /** Opened with the first VIP, so that a cluster without VIPs has no files. */
  #store: Awaited<ReturnType<typeof openStore>> | undefined;
  #saving: Promise<void> | undefined;

  constructor(dir: string, log: Log) {
    this.#dir = dir;
    this.#log = log;
    this.#warnings = new ThrottledLog((line) => log.warn(line));
  }

  /** The store is only a cache, so a damaged one is reported and does not prevent the start. */
  async load(onVip: (key: string, vip: StoredVip) => void): Promise<void> {
    if (!existsSync(this.#dir)) return;
    try {
      this.#store = await openStore("dns", this.#dir, "work_dir", this.#log);
      const decoder = new TextDecoder();
      await forEachInSlices(await this.#store.load(), ([key, bytes]) =>
        onVip(key, JSON.parse(decoder.decode(bytes)) as StoredVip),
      );
    } catch (error) {
      this.#log.warn(
        `Failed to read the virtual IPs in ${this.#dir}: ${errorMessage(error)}. If that directory is damaged, remove it, and the addresses will be assigned again`,
      );
    }
  }

  /** @param vip is called at the time of the write. Each change needs a new function. */
  save(key: string, vip: (() => StoredVip) | undefined): void {
    this.#unsaved.set(key, vip);
    this.#saving ??= this.#saveAll();
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#saving;
    await this.#store?.close();
  }

  /** After a failure, the unsaved VIPs are written together with the next change. */
  async #saveAll(): Promise<void> {
    const encoder = new TextEncoder();
    try {
      const store = (this.#store ??= await this.#create());
      while (this.#unsaved.size > 0) {
        const batch: [string, (() => StoredVip) | undefined][] = [];
        for (const entry of this.#unsaved) if (batch.push(entry) === maxPutsPerCommit) break;
        const puts = batch.map(([key, vip]) => ({ key, value: vip && encoder.encode(JSON.stringify(vip())) }));
        await store.commit(puts);
        for (const [key, vip] of batch) if (this.#unsaved.get(key) === vip) this.#unsaved.delete(key);
        const pauseMs = Math.max(...puts.map(({ value }) => value?.length ?? 0)) / bytesPerPauseMs;
        await sleep(pauseMs, undefined, { signal: this.#closed.signal }).catch(() => {});
      }
    } catch (error) {
      this.#warnings.write("the store", `Failed to save the virtual IPs in ${this.#dir}: ${errorMessage(error)}`);
    }
    this.#saving = undefined;
  }

  async #create(): ReturnType<typeof openStore> {
    const store = await openStore("dns", this.#dir, "work_dir", this.#log);
    await store.load();
    return store;
  }
}
