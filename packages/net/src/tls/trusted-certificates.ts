/** The certificate authorities that this machine trusts. By default, Node.js ignores those of the system. */
import { createSecureContext, getCACertificates, type SecureContext } from "node:tls";

let context: SecureContext | undefined;

/** Returns a TLS context with the trusted CAs. It is cached, because creating it takes tens of milliseconds. */
export function trustedCertificates(): SecureContext {
  return (context ??= createSecureContext({ ca: machineCertificates() }));
}

/** Includes `SSL_CERT_FILE`, `SSL_CERT_DIR` and `NODE_EXTRA_CA_CERTS`. */
export function machineCertificates(): string[] {
  return [...new Set([...getCACertificates("default"), ...getCACertificates("system")])];
}
