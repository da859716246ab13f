/** Who a program is for its peers: a certificate and its key, as PEM, or both in one file, as PEM or PKCS12. */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { TlsProblem } from "./tls-problem.ts";
import type { NamedFile } from "./tls-settings.ts";

export interface IdentityFiles {
  readonly certificate: NamedFile;
  /** May be the same file. */
  readonly key: NamedFile;
  readonly password?: string | undefined;
  /** Whether others may show what is in these files, or what that has signed: a Java keystore means that, too. */
  readonly isTrusted?: boolean;
}

export interface Identity {
  readonly options: Pick<SecureContextOptions, "cert" | "key" | "pfx" | "passphrase">;
  /** Undefined where the file does not let it be seen. */
  readonly certificate: X509Certificate | undefined;
}

/** @throws TlsProblem naming the file, and what led to it */
export function readIdentity({ certificate, key, password }: IdentityFiles): Identity {
  const bytes = readNamed(certificate);
  if (!isPem(bytes)) return readKeystore(certificate, bytes, password);
  const own = certificateIn(certificate, bytes);
  const keyBytes = key.path === certificate.path ? bytes : readNamed(key);
  if (!own.checkPrivateKey(keyIn(key, keyBytes, password)))
    throw wrong(key, `the key does not match the certificate in ${certificate.path}`);
  return { options: { cert: bytes, key: keyBytes, ...(password !== undefined && { passphrase: password }) }, certificate: own };
}

/** Why a certificate is no good today, though another machine's clock may differ; undefined: it is. */
export function validityProblem(certificate: X509Certificate, nowMs: number): string | undefined {
  const [from, until] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  if (nowMs > until) return `the certificate expired on ${dayOf(until)}, or this machine's clock is ahead`;
  if (nowMs < from) return `the certificate is not valid before ${dayOf(from)}, or this machine's clock is behind`;
  return undefined;
}

/** @throws TlsProblem */
export function readNamed(file: NamedFile): Buffer {
  try {
    return readFileSync(file.path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const known = { ENOENT: "no such file", EACCES: "permission denied", EISDIR: "the path is a directory" };
    throw wrong(file, known[code as keyof typeof known] ?? message);
  }
}

export function isPem(bytes: Buffer): boolean {
  return bytes.includes("-----BEGIN ");
}

export function wrong({ option, path }: NamedFile, problem: string): TlsProblem {
  return new TlsProblem(`${option}=${path}: ${problem}`);
}

function certificateIn(file: NamedFile, pem: Buffer): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw wrong(file, "the file contains no valid certificate");
  }
}

function keyIn(file: NamedFile, pem: Buffer, password: string | undefined): KeyObject {
  if (!pem.includes("PRIVATE KEY-----")) throw wrong(file, "the file contains no private key");
  try {
    return createPrivateKey({ key: pem, ...(password !== undefined && { passphrase: password }) });
  } catch {
    const isLocked = pem.includes("ENCRYPTED");
    if (!isLocked) throw wrong(file, "cannot parse the private key");
    throw wrong(
      file,
      password === undefined
        ? `the key is password-protected; decrypt it with \`openssl pkey -in ${file.path}\``
        : "the password is wrong",
    );
  }
}

/** What Java's keytool wrote before it wrote PKCS12. */
const javaKeystore = Buffer.from("feedfeed", "hex");

function readKeystore(file: NamedFile, pfx: Buffer, passphrase = ""): Identity {
  if (pfx.subarray(0, 4).equals(javaKeystore))
    throw wrong(
      file,
      `Java keystores (JKS) are not supported; convert the file to PKCS12 with \`keytool -importkeystore -srckeystore ${file.path} -destkeystore NEW.p12 -deststoretype pkcs12\``,
    );
  try {
    const { context } = createSecureContext({ pfx, passphrase }) as { context: { getCertificate?: () => Buffer | undefined } };
    const own = context.getCertificate?.();
    return { options: { pfx, passphrase }, certificate: own && new X509Certificate(own) };
  } catch (error) {
    throw wrong(file, keystoreProblem((error as Error).message, file.path));
  }
}

function keystoreProblem(message: string, path: string): string {
  if (/mac verify/i.test(message)) return "the password is wrong";
  if (/unsupported/i.test(message))
    return `the file uses unsupported legacy encryption; convert it to PEM with \`openssl pkcs12 -legacy -in ${path} -nodes -out NEW.pem\``;
  return "expected certificates in PEM or PKCS12 format";
}

function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
