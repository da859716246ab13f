import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { FileLog } from "../src/tls/from-files.ts";
import { type KeyPair, makeCa, makeCertificate } from "../src/tls/make-certificates.ts";
import { type Tls, tlsFrom } from "../src/tls/tls.ts";

const dayMs = 86_400_000;

export interface Lab {
  readonly folder: string;
  readonly authority: KeyPair;
  /** Returns the environment of a process that has a certificate for these hosts and trusts the test CA. */
  readonly env: (
    hosts: readonly string[],
    options?: { readonly days?: number; readonly signer?: KeyPair; readonly unit?: string },
  ) => Record<string, string>;
  readonly write: (name: string, text: string | Uint8Array) => string;
}

/** Creates a test CA and a directory for its certificates, which is removed when the test ends. */
export function openLab(): Lab {
  const folder = mkdtempSync(join(tmpdir(), "mesolite-tls-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [from, until] = [new Date(Date.now() - 10 * dayMs), new Date(Date.now() + 10 * dayMs)];
  const authority = makeCa({ name: "the lab's", from, until, keyType: "ec" });
  let made = 0;
  const write = (name: string, text: string | Uint8Array): string => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  return {
    folder,
    authority,
    write,
    env: (hosts, { days = 5, signer = authority, unit } = {}) => {
      const end = new Date(Date.now() + days * dayMs);
      const pair = makeCertificate(signer, {
        name: hosts[0] ?? "nobody",
        unit,
        hosts,
        from: new Date(end.getTime() - 7 * dayMs),
        until: end,
        keyType: "ec",
      });
      const name = `${++made}`;
      return {
        LIBPROCESS_SSL_ENABLED: "true",
        LIBPROCESS_SSL_CERT_FILE: write(`${name}.pem`, pair.certificate),
        LIBPROCESS_SSL_KEY_FILE: write(`${name}.key`, pair.key),
        LIBPROCESS_SSL_CA_FILE: write("ca.pem", authority.certificate),
        LIBPROCESS_SSL_VERIFY_SERVER_CERT: "true",
        LIBPROCESS_SSL_VERIFY_IPADD: "true",
        LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME: "openssl",
      };
    },
  };
}

/** @param more variables that override `env` */
export function tlsOf(env: Record<string, string>, more: Record<string, string> = {}, log?: FileLog): Tls {
  return tlsFrom({ ...env, ...more }, log);
}
