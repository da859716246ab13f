/** A machine's key, and the certificates that the cluster's CA issues for it. */
import { createHash, createPrivateKey, createPublicKey, generateKeyPair, type KeyObject, X509Certificate } from "node:crypto";
import { promisify } from "node:util";
import type { Machine } from "@mesolite/api";
import { agentUnit, masterUnit } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { Layout } from "./layout.ts";
import type { Authority, ClusterKeys } from "./machine-config.ts";
import { readTextIfExists, writeFileAtomically } from "./machine-files.ts";

export const dayMs = 86_400_000;
const lifetimeMs = 90 * dayMs;
/** Certificates are valid from the past, so that a machine whose clock is behind accepts them. */
export const backdateMs = 3_600_000;
/** A client can miss this many key rotations. libmesos accepts no longer chain by default. */
export const maxCaLinks = 3;

export function sha256(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}

export function keySha256(publicKey: KeyObject): string {
  return sha256(publicKey.export({ type: "spki", format: "der" }));
}

export function certificateSha256(pem: string): string {
  return sha256(new X509Certificate(pem).raw);
}

export function publicPem(privateKey: KeyObject): string {
  return createPublicKey(privateKey).export({ type: "spki", format: "pem" }) as string;
}

/** Returns the machine's private key, and generates it if there is none. It is an RSA key, which libmesos's default ciphers need. */
export async function loadOrCreateKey(layout: Layout): Promise<KeyObject> {
  const pem = await readTextIfExists(layout.key);
  if (pem !== undefined) return createPrivateKey(pem);
  const { privateKey } = await promisify(generateKeyPair)("rsa", { modulusLength: 2048 });
  await writeFileAtomically(layout.key, privateKey.export({ type: "pkcs8", format: "pem" }));
  return privateKey;
}

/** @throws ClusterError `invalidKey` */
export function parsePublicKey(pem: string): KeyObject {
  const invalid = new ClusterError("invalidKey", "publicKey must be an RSA key of 2048 to 4096 bits in PEM format");
  let key: KeyObject;
  try {
    key = createPublicKey(pem);
  } catch {
    throw invalid;
  }
  const { modulusLength = 0, publicExponent } = key.asymmetricKeyDetails ?? {};
  // A huge exponent would make every signature check slow.
  if (key.asymmetricKeyType !== "rsa" || modulusLength < 2048 || modulusLength > 4096 || publicExponent !== 65_537n)
    throw invalid;
  return key;
}

export async function issueCertificate(
  { ca }: Pick<ClusterKeys, "ca">,
  { name, ip, role }: Pick<Machine, "name" | "ip" | "role">,
  publicKey: KeyObject,
  nowMs = Date.now(),
): Promise<string> {
  const { signCertificate } = await import("@mesolite/net/make-certificates");
  const certificate = signCertificate(ca, {
    // An agent machine chooses its own name, which could be the name by which clients reach the masters. Clients fall back to the
    // common name, so the name is omitted there too.
    ...(role === "master" ? { name, unit: masterUnit, hosts: [ip, name] } : { name: ip, unit: agentUnit, hosts: [ip] }),
    publicKey,
    from: new Date(nowMs - backdateMs),
    until: new Date(nowMs + lifetimeMs),
  });
  return withLinks(certificate, ca);
}

/** Appends the certificates with which a client that trusts an earlier CA accepts this one. */
export function withLinks(certificate: string, { links = [] }: Authority): string {
  return certificate + links.join("");
}

export function isIssuedBy(certificate: string, ca: string): boolean {
  return new X509Certificate(certificate).verify(new X509Certificate(ca).publicKey);
}

/** The validity of a new CA. */
export function caValidity(): { readonly from: Date; readonly until: Date } {
  return { from: new Date(Date.now() - backdateMs), until: new Date(Date.now() + 20 * 365 * dayMs) };
}

export function expiryMs(pem: string): number {
  return Date.parse(new X509Certificate(pem).validTo);
}

/** A certificate is renewed after half of its lifetime. So is one that is not valid yet, because a wrong clock has issued it. */
export function needsRenewal(pem: string, nowMs: number): boolean {
  const { validFrom, validTo } = new X509Certificate(pem);
  const [fromMs, untilMs] = [Date.parse(validFrom), Date.parse(validTo)];
  return nowMs < fromMs || nowMs > (fromMs + untilMs) / 2;
}
