import type { FileLog, FromFiles } from "./from-files.ts";
import type { IdentityFiles } from "./identity.ts";
import type { TlsMaterial } from "./tls-material.ts";
import { TlsProblem } from "./tls-problem.ts";
import { type Environment, type TlsSettings, tlsSettings } from "./tls-settings.ts";

const silent: FileLog = { info: () => {}, warn: () => {} };

/** How somebody listens and connects: with which certificate, whom he trusts, and what a peer has to prove. */
export class Tls {
  readonly settings: TlsSettings;
  readonly #identity: IdentityFiles | undefined;
  readonly #log: FileLog;
  #material: Promise<FromFiles<TlsMaterial>> | undefined;

  /** @param identity default: what the settings name */
  constructor(settings: TlsSettings, log: FileLog = silent, identity = identityOf(settings)) {
    this.settings = settings;
    this.#identity = identity;
    this.#log = log;
  }

  /** Whether there is a certificate to show: a server needs one. */
  get hasIdentity(): boolean {
    return this.#identity !== undefined;
  }

  /** The same settings for connections that must never fall back to plain text. */
  withoutDowngrade(): Tls {
    return this.settings.supportsDowngrade
      ? new Tls({ ...this.settings, supportsDowngrade: false }, this.#log, this.#identity)
      : this;
  }

  /** The first call reads the files, and Node's TLS, which most commands do without. @throws TlsProblem */
  async material(): Promise<FromFiles<TlsMaterial>> {
    this.#material ??= import("./tls-material.ts").then(({ openMaterial }) =>
      openMaterial(this.settings, this.#identity, this.#log),
    );
    return this.#material;
  }
}

function identityOf({ certFile, keyFile }: TlsSettings): IdentityFiles | undefined {
  return certFile && keyFile && { certificate: certFile, key: keyFile };
}

let current: Tls | undefined;

/**
 * What this process does, as its environment says: `LIBPROCESS_SSL_…`, as for Mesos's own programs.
 * @throws TlsProblem naming the variable that is wrong
 */
export function clusterTls(): Tls {
  return (current ??= tlsFrom(process.env));
}

export interface ClusterTlsOptions {
  readonly log: FileLog;
  /** Whether others of the cluster connect to it. */
  readonly listens: boolean;
  /** Whether it knows by other means than its environment that the cluster speaks TLS. */
  readonly isEnabled?: boolean;
}

/** The same for a daemon: at the start, so that a mistake ends it. @throws TlsProblem */
export async function openClusterTls({ log, listens, isEnabled = false }: ClusterTlsOptions): Promise<Tls> {
  const told = tlsFrom(process.env, log);
  const tls = isEnabled && !told.settings.isEnabled ? new Tls({ ...told.settings, isEnabled }, log) : told;
  if (tls.settings.isEnabled) {
    if (listens && !tls.hasIdentity)
      throw new TlsProblem("LIBPROCESS_SSL_ENABLED: LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE are missing");
    await tls.material();
  }
  useClusterTls(tls);
  return tls;
}

/** @param tls undefined: what the environment says, when it is asked for next */
export function useClusterTls(tls: Tls | undefined): void {
  current = tls;
}

export function tlsFrom(env: Environment, log?: FileLog): Tls {
  const settings = tlsSettings(env);
  if (!settings.ok) throw new TlsProblem(settings.error);
  return new Tls(settings.value, log);
}

/** Where to ask `host:port` of the cluster; an address that has a scheme keeps it. */
export function clusterUrl(address: string): string {
  if (/^https?:\/\//i.test(address)) return address;
  return `${clusterTls().settings.isEnabled ? "https" : "http"}://${address}`;
}
