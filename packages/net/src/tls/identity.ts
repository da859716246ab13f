/** A program's TLS identity: a certificate and key in two PEM files, or together in one PEM or PKCS12 file. */
import { createPrivateKey, type KeyObject, parsePKCS12, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { SecureContextOptions } from "node:tls";
import { errorMessage } from "@mesolite/base/error-message";
import { TlsProblem } from "./tls-problem.ts";
import type { NamedFile } from "./tls-settings.ts";

declare module "node:crypto" {
  // The declarations of Node.js lack it.
  function parsePKCS12(bundle: Buffer, options: { passphrase: string }): { certificate: X509Certificate | null };
}

export interface IdentityFiles {
  readonly certificate: NamedFile;
  /** May be the same file as `certificate`. */
  readonly key: NamedFile;
  readonly password?: string | undefined;
  /** Whether to also trust these certificates as CAs for peers, as Java does with a keystore. */
  readonly isTrusted?: boolean;
}

export interface Identity {
  readonly options: Pick<SecureContextOptions, "cert" | "key" | "pfx" | "passphrase">;
  readonly certificate: X509Certificate;
}

/** @throws TlsProblem that names the file and the option that set it */
export function readIdentity({ certificate, key, password }: IdentityFiles): Identity {
  const bytes = readNamed(certificate);
  if (!isPem(bytes)) return readKeystore(certificate, bytes, password);
  const own = certificateIn(certificate, bytes);
  const keyBytes = key.path === certificate.path ? bytes : readNamed(key);
  if (!own.checkPrivateKey(keyIn(key, keyBytes, password)))
    throw fileError(key, `the key does not match the certificate in ${certificate.path}`);
  return { options: { cert: bytes, key: keyBytes, ...(password !== undefined && { passphrase: password }) }, certificate: own };
}

/** Returns an error message if the certificate is expired or not yet valid according to the local clock. */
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
    throw fileError(file, known[code as keyof typeof known] ?? message);
  }
}

export function isPem(bytes: Buffer): boolean {
  return bytes.includes("-----BEGIN ");
}

export function fileError({ option, path }: NamedFile, problem: string): TlsProblem {
  return new TlsProblem(`${option}=${path}: ${problem}`);
}

function certificateIn(file: NamedFile, pem: Buffer): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw fileError(file, "the file contains no valid certificate");
  }
}

function keyIn(file: NamedFile, pem: Buffer, password: string | undefined): KeyObject {
  if (!pem.includes("PRIVATE KEY-----")) throw fileError(file, "the file contains no private key");
  try {
    return createPrivateKey({ key: pem, ...(password !== undefined && { passphrase: password }) });
  } catch {
    const isLocked = pem.includes("ENCRYPTED");
    if (!isLocked) throw fileError(file, "cannot parse the private key");
    throw fileError(
      file,
      password === undefined
        ? `the key is password-protected; decrypt it with \`openssl pkey -in ${file.path}\``
        : "the password is wrong",
    );
  }
}

/** The magic number of JKS, which Java's keytool wrote before it switched to PKCS12. */
const javaKeystore = Buffer.from("feedfeed", "hex");

function readKeystore(file: NamedFile, pfx: Buffer, passphrase = ""): Identity {
  if (pfx.subarray(0, 4).equals(javaKeystore))
    throw fileError(
      file,
      `Java keystores (JKS) are not supported; convert the file to PKCS12 with \`keytool -importkeystore -srckeystore ${file.path} -destkeystore NEW.p12 -deststoretype pkcs12\``,
    );
  try {
    const { certificate } = parsePKCS12(pfx, { passphrase });
    if (certificate) return { options: { pfx, passphrase }, certificate };
  } catch (error) {
    throw fileError(file, keystoreProblem(errorMessage(error), file.path));
  }
  throw fileError(file, "the file contains no certificate with its private key");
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
