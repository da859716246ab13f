import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import type { CertificateKey } from "@mesolite/api";
import type { Log } from "@mesolite/runtime";

/** A context takes about 20 KB and 1 ms to build. Above this number, the least recently used one is discarded. */
const defaultMaxContexts = 1_000;

interface Entry {
  readonly key: CertificateKey;
  /** Undefined if there is no certificate yet, or it cannot be loaded. */
  options: SecureContextOptions | undefined;
  expiresAtMs?: number;
}

/** The certificates of a proxy by host. A secure context is built when a client first asks for its host. */
export class CertificateStore {
  readonly #entries = new Map<string, Entry>();
  readonly #byHost = new Map<string, readonly Entry[]>();
  /** Least recently used first. */
  readonly #contexts = new Map<Entry, SecureContext>();
  readonly #log: Log;
  readonly #maxContexts: number;

  constructor(log: Log, maxContexts = defaultMaxContexts) {
    this.#log = log;
    this.#maxContexts = maxContexts;
  }

  get size(): number {
    return this.#entries.size;
  }

  ids(): Iterable<string> {
    return this.#entries.keys();
  }

  get(id: string): CertificateKey | undefined {
    return this.#entries.get(id)?.key;
  }

  /** Returns whether anything has changed. A key without `pem` keeps the previous certificate. */
  set({ id, hosts, pem: newPem, acmeThumbprint }: CertificateKey): boolean {
    const previous = this.get(id);
    const pem = newPem ?? previous?.pem;
    const key = { id, hosts, pem, acmeThumbprint };
    if (JSON.stringify(key) === JSON.stringify(previous)) return false;
    this.delete(id);
    const entry = { key, options: pem === undefined ? undefined : { cert: pem, key: pem } };
    this.#entries.set(id, entry);
    for (const host of hosts) this.#byHost.set(host, [...(this.#byHost.get(host) ?? []), entry]);
    return true;
  }

  /** Returns whether the certificate existed. */
  delete(id: string): boolean {
    const entry = this.#entries.get(id);
    if (!entry) return false;
    this.#contexts.delete(entry);
    for (const host of entry.key.hosts) {
      const others = this.#byHost.get(host)?.filter((other) => other !== entry) ?? [];
      if (others.length > 0) this.#byHost.set(host, others);
      else this.#byHost.delete(host);
    }
    return this.#entries.delete(id);
  }

  /** Returns the context for the exact name, or else for its wildcard, or else for the host `*`. */
  contextFor(serverName: string): SecureContext | undefined {
    const name = serverName.replace(/\.$/, "");
    for (const host of [name, name.replace(/^[^.]+/, "*"), "*"]) {
      const entry = this.#bestFor(host);
      if (entry) return this.#contextOf(entry) ?? this.contextFor(serverName);
    }
    return undefined;
  }

  /** Returns the certificate of the routes for the host `*`. */
  catchAll(): SecureContextOptions | undefined {
    const entry = this.#bestFor("*");
    return entry && this.#contextOf(entry) && entry.options;
  }

  /** Returns the response to an HTTP-01 challenge, if Marathon orders the host's certificate. */
  challengeResponse(host: string, token: string): string | undefined {
    const thumbprint = this.get(`acme:${host}`)?.acmeThumbprint;
    // The response repeats the token, so accept only the characters that RFC 8555 allows.
    return thumbprint !== undefined && /^[\w-]{1,256}$/.test(token) ? `${token}.${thumbprint}` : undefined;
  }

  /** If the routes of a host name different certificates, the one that expires last is served. */
  #bestFor(host: string): Entry | undefined {
    const usable = this.#byHost.get(host)?.filter(({ options }) => options);
    return usable?.sort((a, b) => expiryOf(b) - expiryOf(a) || (a.key.id < b.key.id ? -1 : 1))[0];
  }

  #contextOf(entry: Entry): SecureContext | undefined {
    try {
      const context = this.#contexts.get(entry) ?? createSecureContext(entry.options);
      this.#contexts.delete(entry);
      this.#contexts.set(entry, context);
      if (this.#contexts.size > this.#maxContexts) this.#contexts.delete(this.#contexts.keys().next().value!);
      return context;
    } catch (error) {
      this.#log.error(`Cannot load the certificate ${entry.key.id}: ${(error as Error).message}`);
      entry.options = undefined;
      return undefined;
    }
  }
}

function expiryOf(entry: Entry): number {
  try {
    return (entry.expiresAtMs ??= Date.parse(new X509Certificate(entry.key.pem ?? "").validTo));
  } catch {
    return (entry.expiresAtMs = 0);
  }
}

/** Checks a value from Marathon or from the cache. */
export function isCertificateKey(value: unknown): value is CertificateKey {
  const { id, hosts, pem = "", acmeThumbprint = "" } = (value ?? {}) as Partial<Record<keyof CertificateKey, unknown>>;
  return Array.isArray(hosts) && [id, pem, acmeThumbprint, ...(hosts as unknown[])].every((text) => typeof text === "string");
}
