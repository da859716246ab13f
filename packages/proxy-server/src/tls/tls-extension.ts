import { join } from "node:path";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { errorMessage } from "@mesolite/base/error-message";
import type { MarathonClient } from "@mesolite/client";
import { FromFiles, readIdentity, validityProblem } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { StartError, OptionalParts } from "@mesolite/service";
import { PasswordChecker } from "../access/password-checker.ts";
import type { ProxyExtension } from "../extension.ts";
import type { ProxyFlags } from "../flags.ts";
import type { RouteTable } from "../routing/route-table.ts";
import { CertificateCache } from "./certificate-cache.ts";
import { CertificateFollower } from "./certificate-follower.ts";
import { CertificateStore } from "./certificate-store.ts";

export interface TlsExtensionParts {
  readonly flags: Pick<ProxyFlags, "group" | "work_dir" | "default_certificate" | "default_key" | "web_host">;
  readonly marathon: MarathonClient;
  readonly routes: RouteTable;
  /** Whether `routes` are those of the current Marathon. */
  readonly hasCurrentRoutes: () => boolean;
  readonly log: Log;
}

/**
 * Provides the certificates of the HTTPS port, the responses to ACME challenges and the users of `basicAuth`.
 * @throws StartError if the default certificate is invalid
 */
export async function openTlsExtension(parts: TlsExtensionParts): Promise<ProxyExtension & { stop(): Promise<void> }> {
  const { flags, marathon, routes, hasCurrentRoutes, log } = parts;
  const fallback = new OptionalParts(flags.work_dir, log).open(
    "default_certificate",
    flags.default_certificate && `${flags.default_certificate} ${flags.default_key ?? ""}`,
    () => openDefaultCertificate(flags, log),
  );
  const store = new CertificateStore(log);
  const cache = flags.work_dir === undefined ? undefined : new CertificateCache(join(flags.work_dir, "certificates"), store, log);
  await cache?.load();
  const servicesWithTls = new Set<string>();
  const hasTlsRoutes = (): boolean => servicesWithTls.size > 0 || flags.web_host !== undefined;
  const follower = new CertificateFollower({ marathon, groups: flags.group, store, cache, hasTlsRoutes, hasCurrentRoutes, log });
  follower.wake();
  const passwords = new PasswordChecker(log);
  return {
    checkPassword: (secret, authorization, client) => passwords.check(store.usersOf(secret), authorization, client),
    certificates: {
      contextFor: (serverName, connection) => store.contextFor(serverName, connection),
      defaultCertificate: () => store.catchAll() ?? fallback?.current,
    },
    acmeChallenge: (host, token) => Promise.resolve(store.challengeResponse(host, token)),
    onServiceChange: (id) => {
      if (routes.services.get(id)?.claims.some(({ rule }) => rule.basicAuth ?? ("tls" in rule && rule.tls)))
        servicesWithTls.add(id);
      else servicesWithTls.delete(id);
      follower.wake();
    },
    stop: () => follower.stop(),
  };
}

/** The files are loaded again when they change. */
function openDefaultCertificate(flags: TlsExtensionParts["flags"], log: Log): FromFiles<SecureContextOptions> | undefined {
  if (flags.default_certificate === undefined) {
    if (flags.default_key !== undefined) throw new StartError("proxy: --default_key requires --default_certificate");
    return undefined;
  }
  const certificate = { option: "--default_certificate", path: flags.default_certificate };
  const key = flags.default_key === undefined ? certificate : { option: "--default_key", path: flags.default_key };
  const make = (): SecureContextOptions => {
    const identity = readIdentity({ certificate, key });
    createSecureContext(identity.options); // Throws if the key is too weak.
    const problem = identity.certificate && validityProblem(identity.certificate, Date.now());
    if (problem !== undefined) log.warn(`${certificate.option}=${certificate.path}: ${problem}`);
    return identity.options;
  };
  try {
    return new FromFiles({ files: [...new Set([certificate.path, key.path])], make, log });
  } catch (error) {
    throw new StartError(`proxy: cannot load the default certificate: ${errorMessage(error)}`);
  }
}
