import { randomUUID } from "node:crypto";
import { type CertificateKey, type CertificateKeys, watchProtocol } from "@mesolite/api";

/** A certificate for the proxies, with the proxy groups of each host. */
export interface KeyEntry extends Omit<CertificateKey, "hosts"> {
  readonly hosts: readonly { readonly host: string; readonly groups: readonly string[] }[];
}

export interface KeyRequest {
  readonly groups: readonly string[];
  readonly after: string | undefined;
  readonly proxy: string | undefined;
}

interface Change {
  readonly revision: number;
  readonly atMs: number;
  /** Undefined if the certificate was removed. */
  readonly entry: KeyEntry | undefined;
  /** The groups that had the certificate and no longer have it. Only their proxies may see its ID as removed. */
  readonly formerGroups: readonly string[];
}

interface Proxy {
  readonly groups: readonly string[];
  readonly revision: number;
  readonly seenAtMs: number;
}

/** A request waits this long for a change. A proxy's client times out after `idleTimeoutMs`. */
const maxWaitMs = watchProtocol.idleTimeoutMs / 2;
/** A proxy counts as connected for this long after a request. Orders also wait this long for a proxy that lags behind. */
export const proxyTimeoutMs = 10_000;
/** About 500 KB. */
const pageSize = 100;
/** Above this total number of former groups, they are discarded and the proxies fetch everything again. */
const maxRemovals = 10_000;
const maxProxies = 10_000;

/** The certificates that proxies serve, as a log of changes that each proxy follows with a cursor. */
export class KeyFeed {
  /** The last change of each certificate, oldest first. */
  readonly #changes = new Map<string, Change>();
  /** Least recently seen first. */
  readonly #proxies = new Map<string, Proxy>();
  readonly #waiting = new Set<() => void>();
  readonly #onProgress: () => void;
  readonly #nowMs: () => number;
  /** A cursor is valid only within its epoch. */
  #epoch = randomUUID();
  #revision = 0;
  #removals = 0;

  /** @param onProgress called when a proxy connects or confirms a change */
  constructor(onProgress: () => void, nowMs = () => performance.now()) {
    this.#onProgress = onProgress;
    this.#nowMs = nowMs;
  }

  set(entry: KeyEntry): void {
    const previous = this.#changes.get(entry.id);
    if (previous?.entry && isSame(previous.entry, entry)) return;
    this.#append(entry.id, entry);
  }

  /** Removes all other certificates. */
  retain(ids: ReadonlySet<string>): void {
    for (const [id, { entry }] of this.#changes) if (entry && !ids.has(id)) this.#append(id, undefined);
    if (this.#removals <= maxRemovals) return;
    for (const [id, change] of this.#changes) {
      if (change.entry) this.#changes.set(id, { ...change, formerGroups: [] });
      else this.#changes.delete(id);
    }
    this.#removals = 0;
    this.#epoch = randomUUID();
  }

  /** Returns whether the proxies of these groups have a certificate's last change, so that they can respond to its challenge. */
  delivery(id: string, groups: readonly string[]): "delivered" | "waiting" | "noProxy" {
    const change = this.#changes.get(id);
    if (!change) return "waiting";
    const sinceMs = this.#nowMs() - proxyTimeoutMs;
    const proxies = [...this.#proxies.values()].filter((proxy) => proxy.seenAtMs > sinceMs && servesAny(proxy.groups, groups));
    const current = proxies.filter(({ revision }) => revision >= change.revision).length;
    const isOverdue = change.atMs <= sinceMs;
    if (current > 0 && (current === proxies.length || isOverdue)) return "delivered";
    return isOverdue && proxies.length === 0 ? "noProxy" : "waiting";
  }

  /** Returns the next page of changes. If there is none, it waits for one until `maxWaitMs` has passed or `signal` aborts. */
  async read(request: KeyRequest, signal: AbortSignal): Promise<CertificateKeys> {
    const after = this.#revisionOf(request.after);
    this.#recordProxy(request, after ?? 0);
    if (after === this.#revision && !signal.aborted) await this.#nextChange(signal);
    return this.#page(request.groups, this.#revisionOf(request.after));
  }

  /** Completes the requests that are waiting. */
  wake(): void {
    for (const resume of this.#waiting) resume();
  }

  #append(id: string, entry: KeyEntry | undefined): void {
    const previous = this.#changes.get(id);
    const former = new Set([...(previous?.formerGroups ?? []), ...groupsOf(previous?.entry)]);
    for (const group of groupsOf(entry)) former.delete(group);
    this.#removals += former.size - (previous?.formerGroups.length ?? 0);
    this.#changes.delete(id);
    this.#changes.set(id, { revision: ++this.#revision, atMs: this.#nowMs(), entry, formerGroups: [...former] });
    this.wake();
  }

  #revisionOf(cursor: string | undefined): number | undefined {
    const [epoch, revision = ""] = cursor?.split(".") ?? [];
    return epoch === this.#epoch && /^\d+$/.test(revision) && Number(revision) <= this.#revision ? Number(revision) : undefined;
  }

  #recordProxy({ proxy: id, groups }: KeyRequest, revision: number): void {
    if (id === undefined) return;
    const seenAtMs = this.#nowMs();
    for (const [oldId, old] of this.#proxies) {
      if (old.seenAtMs > seenAtMs - proxyTimeoutMs && this.#proxies.size < maxProxies) break;
      this.#proxies.delete(oldId);
    }
    const previous = this.#proxies.get(id);
    this.#proxies.delete(id);
    this.#proxies.set(id, { groups, revision, seenAtMs });
    if (previous?.revision !== revision) this.#onProgress();
  }

  #nextChange(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const resume = (): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", resume);
        this.#waiting.delete(resume);
        resolve();
      };
      const timer = setTimeout(resume, maxWaitMs);
      signal.addEventListener("abort", resume);
      this.#waiting.add(resume);
    });
  }

  #page(groups: readonly string[], after: number | undefined): CertificateKeys {
    const changed: CertificateKey[] = [];
    const removed: string[] = [];
    let last = this.#revision;
    for (const [id, { revision, entry, formerGroups }] of after === last ? [] : this.#changes) {
      if (revision <= (after ?? 0)) continue;
      const hosts = entry?.hosts.filter((use) => servesAny(groups, use.groups)).map(({ host }) => host) ?? [];
      if (entry && hosts.length > 0) changed.push({ ...entry, hosts });
      else if (after !== undefined && servesAny(groups, formerGroups)) removed.push(id);
      if (changed.length < pageSize) continue;
      last = revision;
      break;
    }
    return { cursor: `${this.#epoch}.${last}`, isReset: after === undefined, hasMore: last < this.#revision, changed, removed };
  }
}

function groupsOf(entry: KeyEntry | undefined): string[] {
  return entry?.hosts.flatMap(({ groups }) => groups) ?? [];
}

function isSame(a: KeyEntry, b: KeyEntry): boolean {
  if (a.pem !== b.pem || a.users !== b.users || a.acmeThumbprint !== b.acmeThumbprint || a.hosts.length !== b.hosts.length)
    return false;
  return a.hosts.every(({ host, groups }, i) => host === b.hosts[i]?.host && String(groups) === String(b.hosts[i].groups));
}

function servesAny(proxyGroups: readonly string[], groups: readonly string[]): boolean {
  return groups.includes("*") || proxyGroups.some((group) => group === "*" || groups.includes(group));
}
