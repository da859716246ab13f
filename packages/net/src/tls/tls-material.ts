/** The options and context that Node needs for a handshake. This module is only loaded when TLS is used. */
import { constants, X509Certificate } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import { type FileLog, FromFiles } from "./from-files.ts";
import { type Identity, type IdentityFiles, isPem, readIdentity, readNamed, validityProblem, fileError } from "./identity.ts";
import { TlsProblem } from "./tls-problem.ts";
import type { NamedFile, TlsSettings, TlsVersion } from "./tls-settings.ts";
import { machineCertificates } from "./trusted-certificates.ts";

export interface TlsMaterial {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

/**
 * Loads certificates and keys, and reloads them when they change.
 * @throws TlsProblem
 */
export function openMaterial(settings: TlsSettings, files: IdentityFiles | undefined, log: FileLog): FromFiles<TlsMaterial> {
  const { caFile, caDir } = settings;
  const paths = [files?.certificate.path, files?.key.path, caFile?.path, caDir?.path].filter((path) => path !== undefined);
  let isFirst = true;
  const make = (): TlsMaterial => {
    const identity = files && readIdentity(files);
    const problem = identity && validityProblem(identity.certificate, Date.now());
    if (files && problem !== undefined) {
      const invalid = fileError(files.certificate, problem);
      // A reload rejects a certificate that is expired or not yet valid. At startup, such a certificate is accepted with a warning,
      // because it still works in a cluster that does not verify certificates.
      if (!isFirst) throw invalid;
      log.warn(`${invalid.message}. Peers that verify certificates will reject it`);
    }
    if (isFirst && files && (statSync(files.key.path).mode & 0o004) !== 0)
      log.warn(
        `${fileError(files.key, "the key is readable by every user of this machine").message}; restrict it with \`chmod o= ${files.key.path}\``,
      );
    isFirst = false;
    return materialOf(settings, identity, files?.isTrusted === true);
  };
  return new FromFiles({ files: [...new Set(paths)], make, log });
}

function materialOf(settings: TlsSettings, identity: Identity | undefined, isTrusted: boolean): TlsMaterial {
  const { ciphers, curves, versions } = settings;
  const isOld = versions.includes("TLSv1") || versions.includes("TLSv1.1");
  const list = ciphers ?? (isOld ? "DEFAULT" : undefined);
  const own = isTrusted ? [identity?.options.cert, identity?.certificate] : [];
  const ca = [
    ...trusted(settings),
    ...own.flatMap((text) => (text === undefined ? [] : [withoutCrossCertificates(String(text))])),
  ];
  const options: SecureContextOptions = {
    ...identity?.options,
    ca,
    // OpenSSL 3 only supports the old protocol versions at security level 0.
    ...(list !== undefined && { ciphers: isOld ? `${list}:@SECLEVEL=0` : list }),
    ecdhCurve: curves,
    minVersion: "TLSv1",
    maxVersion: "TLSv1.3",
    secureOptions: without(versions),
  };
  try {
    return { options, context: createSecureContext(options) };
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    if (/cipher/i.test(code + message))
      throw new TlsProblem(`LIBPROCESS_SSL_CIPHERS=${ciphers}: OpenSSL supports none of these ciphers`);
    if (/curve|ECDH/i.test(code + message))
      throw new TlsProblem(`LIBPROCESS_SSL_ECDH_CURVES=${curves}: OpenSSL does not support these curves`);
    throw new TlsProblem(`cannot use the certificates: ${message}`);
  }
}

/**
 * Removes the certificates with which a CA's previous key certifies its next one. OpenSSL could choose such a certificate instead
 * of the trusted CA with the same name and key, and then fail because the previous CA is no longer trusted.
 */
function withoutCrossCertificates(pem: string): string {
  return pem.replace(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g, (text) => {
    try {
      const certificate = new X509Certificate(text);
      return certificate.ca && certificate.subject === certificate.issuer && !certificate.verify(certificate.publicKey)
        ? ""
        : text;
    } catch {
      return text; // Creating the context reports the invalid certificate.
    }
  });
}

/**
 * Returns the OpenSSL options that disable every TLS version except `versions`. A min/max range would not do, because it cannot
 * express gaps.
 */
function without(versions: readonly TlsVersion[]): number {
  const { SSL_OP_NO_TLSv1, SSL_OP_NO_TLSv1_1, SSL_OP_NO_TLSv1_2, SSL_OP_NO_TLSv1_3 } = constants;
  const no = { TLSv1: SSL_OP_NO_TLSv1, "TLSv1.1": SSL_OP_NO_TLSv1_1, "TLSv1.2": SSL_OP_NO_TLSv1_2, "TLSv1.3": SSL_OP_NO_TLSv1_3 };
  return Object.entries(no).reduce((bits, [version, bit]) => (versions.includes(version as TlsVersion) ? bits : bits | bit), 0);
}

/**
 * Returns the trusted CAs. With cluster TLS enabled and CAs configured, only those are trusted. Otherwise the system's CAs are
 * trusted too.
 */
function trusted({ isEnabled, caFile, caDir, caPem, extraCaPem }: TlsSettings): string[] {
  const extra = extraCaPem === undefined ? [] : [extraCaPem];
  if (caPem !== undefined) return [caPem, ...extra];
  const named: string[] = [];
  if (caFile !== undefined) {
    const bytes = readNamed(caFile);
    if (!bytes.includes("CERTIFICATE-----")) throw fileError(caFile, "expected certificates in PEM format");
    named.push(bytes.toString());
  }
  if (caDir !== undefined) named.push(...certificatesIn(caDir));
  if (isEnabled && named.length > 0) return [...named, ...extra];
  return [...machineCertificates(), ...named, ...extra];
}

function certificatesIn(directory: NamedFile): readonly string[] {
  let names: readonly string[];
  try {
    names = readdirSync(directory.path);
  } catch {
    throw fileError(directory, "cannot read the directory");
  }
  const found = new Set<string>();
  for (const name of names) {
    try {
      const bytes = readNamed({ option: directory.option, path: join(directory.path, name) });
      if (isPem(bytes)) found.add(new X509Certificate(bytes).toString());
    } catch {
      // Skip keys, directories and other files that are not certificates.
    }
  }
  if (found.size === 0) throw fileError(directory, "no certificate found");
  return [...found];
}
