import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { CertificateKeys } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { ClientError, type MarathonClient, TimeoutBackoff } from "@mesolite/client";
import type { Log } from "@mesolite/runtime";
import { OutageLog } from "@mesolite/service";
import type { CertificateCache } from "./certificate-cache.ts";
import { type CertificateStore, isCertificateKey } from "./certificate-store.ts";

const retryDelayMs = 500;
/** The delay after Marathon has denied a request. Each denied request adds a line to Marathon's audit log. */
const deniedDelayMs = 10_000;

export interface CertificateFollowerParts {
  readonly marathon: MarathonClient;
  readonly groups: readonly string[];
  readonly store: CertificateStore;
  readonly cache: CertificateCache | undefined;
  /** Whether a route of this proxy has `tls` or `basicAuth`. A proxy without such routes sends no requests, and so needs no permission. */
  readonly hasTlsRoutes: () => boolean;
  /** Whether the proxy's routes are those of the current Marathon. */
  readonly hasCurrentRoutes: () => boolean;
  readonly log: Log;
}

/** Keeps a store up to date with Marathon's certificates by long polling. While Marathon is down, the store stays as it is. */
export class CertificateFollower {
  readonly #parts: CertificateFollowerParts;
  readonly #id = randomUUID();
  readonly #stopped = new AbortController();
  readonly #backoff = new TimeoutBackoff();
  readonly #outage: OutageLog;
  /** The certificates that Marathon has not confirmed since it last sent a reset. */
  #unconfirmed = new Set<string>();
  #cursor: string | undefined;
  #running: Promise<void> | undefined;

  constructor(parts: CertificateFollowerParts) {
    this.#parts = parts;
    this.#outage = new OutageLog((message) => parts.log.warn(message));
  }

  /** Starts following if there is anything to follow. Call this whenever `hasTlsRoutes` may have become true. */
  wake(): void {
    if (this.#isNeeded()) this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  #isNeeded(): boolean {
    return !this.#stopped.signal.aborted && (this.#parts.store.size > 0 || this.#parts.hasTlsRoutes());
  }

  async #run(): Promise<void> {
    const { marathon, groups, cache } = this.#parts;
    const { signal } = this.#stopped;
    do {
      try {
        const query = { group: groups, after: this.#cursor, proxy: this.#id };
        this.#apply(await marathon.certificates.keys(query, { signal, backoff: this.#backoff }));
        this.#outage.clear();
      } catch (error) {
        if (!signal.aborted) await sleep(this.#report(error) * (0.5 + Math.random() / 2), undefined, { signal }).catch(() => {});
      }
      await cache?.flush();
    } while (this.#isNeeded());
    this.#outage.clear();
    this.#running = undefined;
  }

  #apply({ cursor, isReset, hasMore, changed, removed }: CertificateKeys): void {
    const { store, cache, hasCurrentRoutes, log } = this.#parts;
    if (typeof cursor !== "string" || !changed.every(isCertificateKey)) throw new Error("Marathon sent an invalid response");
    const remove = (id: string): void => {
      if (store.delete(id)) cache?.markStale(id);
      this.#unconfirmed.delete(id);
    };
    if (isReset) this.#unconfirmed = new Set(store.ids());
    for (const key of changed) {
      this.#unconfirmed.delete(key.id);
      if (key.pem !== undefined && key.pem !== store.get(key.id)?.pem) log.info(`Received the certificate ${key.id}`);
      if (store.set(key)) cache?.markStale(key.id);
    }
    for (const id of removed) remove(id);
    // The proxy keeps its routes if Marathon has lost its store, so it must keep their certificates too.
    if (!hasMore && hasCurrentRoutes()) for (const id of this.#unconfirmed) remove(id);
    this.#cursor = cursor;
  }

  /** Returns the delay before the next attempt. */
  #report(error: unknown): number {
    const isDenied = error instanceof ClientError && (error.status === 401 || error.status === 403);
    const reason = errorMessage(error).replace(/\.$/, "");
    this.#outage.report(
      `Cannot fetch certificates from Marathon: ${reason}. Serving the last ${this.#parts.store.size} known ones`,
    );
    return isDenied ? deniedDelayMs : this.#backoff.scale(retryDelayMs);
  }
}
