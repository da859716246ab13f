import { X509Certificate } from "node:crypto";
import type { EventEmitter } from "node:events";
import type { SecureContext, SecureContextOptions } from "node:tls";
import type { CertificateKey } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import type { Log } from "@mesolite/runtime";
import { PackedPem } from "./packed-pem.ts";
import { SharedContext } from "./shared-context.ts";

/** A context takes about 25 KB and 1 ms to build. Above this number, the least recently used one is discarded. */
const defaultMaxContexts = 500;

interface Entry extends Omit<CertificateKey, "pem"> {
  readonly pem: PackedPem | undefined;
  /** False if there is no certificate yet, or it cannot be loaded. */
  isUsable: boolean;
  expiresAtMs: number | undefined;
}

/** The certificates of a proxy by host. A secure context is built when a client first asks for its host. */
export class CertificateStore {
  readonly #entries = new Map<string, Entry>();
  readonly #byHost = new Map<string, readonly Entry[]>();
  /** Least recently used first. */
  readonly #contexts = new Map<Entry, SharedContext>();
  readonly #log: Log;
  readonly #maxContexts: number;
  #catchAll: { readonly entry: Entry; readonly options: SecureContextOptions } | undefined;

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
    const entry = this.#entries.get(id);
    return entry && { id, hosts: entry.hosts, pem: entry.pem?.text, acmeThumbprint: entry.acmeThumbprint, users: entry.users };
  }

  /** Returns whether anything has changed. A key without `pem` keeps the previous certificate. */
  set({ id, hosts, pem: newPem, acmeThumbprint, users: newUsers }: CertificateKey): boolean {
    const previous = this.get(id);
    const [pem, users] = [newPem ?? previous?.pem, newUsers ?? previous?.users];
    if (previous && JSON.stringify({ id, hosts, pem, acmeThumbprint, users }) === JSON.stringify(previous)) return false;
    this.delete(id);
    const packed = pem === undefined ? undefined : new PackedPem(pem);
    const entry = { id, hosts, pem: packed, acmeThumbprint, users, isUsable: packed !== undefined, expiresAtMs: undefined };
    this.#entries.set(id, entry);
    for (const host of hosts) this.#byHost.set(host, this.#byHost.get(host)?.concat(entry) ?? [entry]);
    return true;
  }

  /** Returns whether the certificate existed. */
  delete(id: string): boolean {
    const entry = this.#entries.get(id);
    if (!entry) return false;
    this.#discardContext(entry);
    for (const host of entry.hosts) {
      const others = this.#byHost.get(host)?.filter((other) => other !== entry) ?? [];
      if (others.length > 0) this.#byHost.set(host, others);
      else this.#byHost.delete(host);
    }
    return this.#entries.delete(id);
  }

  /**
   * Returns the context for the exact name, or else for its wildcard, or else for the host `*`. The context is valid until the
   * connection closes.
   */
  contextFor(serverName: string, connection: EventEmitter): SecureContext | undefined {
    const name = serverName.replace(/\.$/, "");
    for (const host of [name, name.replace(/^[^.]+/, "*"), "*"]) {
      const entry = this.#bestFor(host);
      if (entry) return this.#contextOf(entry)?.useFor(connection) ?? this.contextFor(serverName, connection);
    }
    return undefined;
  }

  /** Returns the certificate of the routes for the host `*`. The result is the same object until that certificate changes. */
  catchAll(): SecureContextOptions | undefined {
    const entry = this.#bestFor("*");
    if (!entry || !this.#contextOf(entry)) return undefined;
    if (this.#catchAll?.entry !== entry) this.#catchAll = { entry, options: optionsOf(entry) };
    return this.#catchAll.options;
  }

  /** Returns the entry of a secret of `basicAuth`. It is the same object until it changes. */
  usersOf(secret: string): Pick<CertificateKey, "users"> | undefined {
    return this.#entries.get(`users:${secret}`);
  }

  /** Returns the response to an HTTP-01 challenge, if Marathon orders the host's certificate. */
  challengeResponse(host: string, token: string): string | undefined {
    const thumbprint = this.#entries.get(`acme:${host}`)?.acmeThumbprint;
    // The response repeats the token, so accept only the characters that RFC 8555 allows.
    return thumbprint !== undefined && /^[\w-]{1,256}$/.test(token) ? `${token}.${thumbprint}` : undefined;
  }

  /** If the routes of a host name different certificates, the one that expires last is served. */
  #bestFor(host: string): Entry | undefined {
    const usable = this.#byHost.get(host)?.filter(({ isUsable }) => isUsable);
    return usable?.sort((a, b) => expiryOf(b) - expiryOf(a) || (a.id < b.id ? -1 : 1))[0];
  }

  #contextOf(entry: Entry): SharedContext | undefined {
    try {
      const context = this.#contexts.get(entry) ?? new SharedContext(optionsOf(entry));
      this.#contexts.delete(entry);
      this.#contexts.set(entry, context);
      if (this.#contexts.size > this.#maxContexts) this.#discardContext(this.#contexts.keys().next().value!);
      return context;
    } catch (error) {
      this.#log.error(`Cannot load the certificate ${entry.id}: ${errorMessage(error)}`);
      entry.isUsable = false;
      return undefined;
    }
  }

  #discardContext(entry: Entry): void {
    this.#contexts.get(entry)?.release();
    this.#contexts.delete(entry);
  }
}

function optionsOf({ pem }: Entry): SecureContextOptions {
  const text = pem?.text;
  return { cert: text, key: text };
}

function expiryOf(entry: Entry): number {
  try {
    return (entry.expiresAtMs ??= Date.parse(new X509Certificate(entry.pem?.text ?? "").validTo));
  } catch {
    return (entry.expiresAtMs = 0);
  }
}

/** Checks a value from Marathon or from the cache. */
export function isCertificateKey(value: unknown): value is CertificateKey {
  const {
    id,
    hosts,
    pem = "",
    acmeThumbprint = "",
    users = "",
  } = (value ?? {}) as Partial<Record<keyof CertificateKey, unknown>>;
  return (
    Array.isArray(hosts) && [id, pem, acmeThumbprint, users, ...(hosts as unknown[])].every((text) => typeof text === "string")
  );
}
