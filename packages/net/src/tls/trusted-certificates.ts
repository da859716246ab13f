/** Loads the certificate authorities that this machine trusts. By itself, Node 20 trusts only the ones that it was built with. */
import { readFileSync } from "node:fs";
import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";

/** The CA bundles of Debian and Arch, Fedora, openSUSE, older Red Hat releases, and Alpine. */
const bundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

let context: SecureContext | undefined;

/**
 * Returns a TLS context with the trusted CAs. It is cached, because creating it takes tens of milliseconds. As in curl,
 * `SSL_CERT_FILE` replaces the system bundle.
 */
export function trustedCertificates(): SecureContext {
  context ??= makeContext();
  return context;
}

function makeContext(): SecureContext {
  return createSecureContext({ ca: [...rootCertificates, ...certificatesOf(process.env)] });
}

/** @param root a prefix for the paths of the system bundles */
export function certificatesOf(env: NodeJS.ProcessEnv, root = ""): readonly string[] {
  const { SSL_CERT_FILE: chosen, NODE_EXTRA_CA_CERTS: extra } = env;
  const machine = firstOf(chosen ? [chosen] : bundles.map((file) => root + file));
  const more = extra ? firstOf([extra]) : undefined;
  return [machine, more].filter((text) => text !== undefined);
}

function firstOf(files: readonly string[]): string | undefined {
  for (const file of files) {
    try {
      return readFileSync(file, "utf8");
    } catch {
      // Try the next distribution's path. If none exists, Node's built-in CAs still apply.
    }
  }
  return undefined;
}
