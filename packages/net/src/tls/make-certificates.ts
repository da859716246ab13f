/**
 * Generates a CA and certificates for clusters and tests. Node cannot create certificates, so this file needs a
 * third-party library. The file is loaded only on demand, so that no other code depends on that library.
 */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import { AsnConvert, OctetString } from "@peculiar/asn1-schema";
import {
  AlgorithmIdentifier,
  AttributeTypeAndValue,
  AttributeValue,
  AuthorityKeyIdentifier,
  BasicConstraints,
  Certificate,
  ExtendedKeyUsage,
  Extension,
  Extensions,
  GeneralName,
  id_ce_authorityKeyIdentifier,
  id_ce_basicConstraints,
  id_ce_extKeyUsage,
  id_ce_keyUsage,
  id_ce_subjectAltName,
  id_ce_subjectKeyIdentifier,
  id_kp_clientAuth,
  id_kp_serverAuth,
  KeyIdentifier,
  KeyUsage,
  KeyUsageFlags,
  Name,
  RelativeDistinguishedName,
  SubjectAlternativeName,
  SubjectKeyIdentifier,
  SubjectPublicKeyInfo,
  TBSCertificate,
  Validity,
  Version,
} from "@peculiar/asn1-x509";

/** A certificate and its key in PEM format. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface CertificateOptions {
  /** A display name. The certificate is only valid for `hosts`. */
  readonly name: string;
  /** The subject's organizational unit (OU). */
  readonly unit?: string | undefined;
  readonly from: Date;
  readonly until: Date;
  /** Default: RSA, which the default ciphers of libmesos require. EC keys are much faster to generate. */
  readonly keyType?: "rsa" | "ec";
}

const commonName = "2.5.4.3";
const organizationalUnit = "2.5.4.11";
const ecdsaWithSha256 = "1.2.840.10045.4.3.2";
const sha256WithRsa = "1.2.840.113549.1.1.11";

/** Creates a CA that can sign certificates but not intermediate CAs. */
export function makeCa(options: CertificateOptions): KeyPair {
  const { privateKey, publicKey } = generateKeys(options);
  const key = pemOf(privateKey);
  return { certificate: make(options, publicKey, { key }, caExtensions()), key };
}

/**
 * Creates the CA that replaces one from {@link makeCa}. `link` certifies the new key with the old one, so a client that trusts only
 * the old CA accepts a server that sends it. The name stays, because only such a link is exempt from the path length (RFC 5280).
 */
export function makeSuccessorCa(
  previous: KeyPair,
  privateKey: KeyObject,
  validity: Pick<CertificateOptions, "from" | "until">,
): KeyPair & { readonly link: string } {
  const options = { ...validity, name: String(subjectOf(previous.certificate).at(-1)?.[0]?.value) };
  const [key, publicKey] = [pemOf(privateKey), createPublicKey(privateKey)];
  return {
    key,
    certificate: make(options, publicKey, { key }, caExtensions()),
    link: make(options, publicKey, previous, caExtensions()),
  };
}

function caExtensions(): Extension[] {
  return [
    extension(id_ce_basicConstraints, new BasicConstraints({ cA: true, pathLenConstraint: 0 }), true),
    extension(id_ce_keyUsage, new KeyUsage(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign), true),
  ];
}

/**
 * Creates a key and a certificate for both server and client authentication. Generating an RSA key blocks the event loop, so
 * daemons use {@link signCertificate}.
 * @param options `hosts` lists the server's names and addresses
 */
export function makeCertificate(
  authority: KeyPair,
  options: CertificateOptions & { readonly hosts: readonly string[] },
): KeyPair {
  const { privateKey, publicKey } = generateKeys(options);
  return { certificate: signCertificate(authority, { ...options, publicKey }), key: pemOf(privateKey) };
}

/** Like {@link makeCertificate}, but for an existing key. Returns the certificate in PEM format. */
export function signCertificate(
  authority: KeyPair,
  options: Omit<CertificateOptions, "keyType"> & { readonly hosts: readonly string[]; readonly publicKey: KeyObject },
): string {
  const { hosts, publicKey } = options;
  const names = hosts.map((host) => new GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }));
  // The first ciphers in the default list of libmesos use RSA key exchange, which needs keyEncipherment.
  const usage = KeyUsageFlags.digitalSignature | (publicKey.asymmetricKeyType === "rsa" ? KeyUsageFlags.keyEncipherment : 0);
  return make(options, publicKey, authority, [
    extension(id_ce_basicConstraints, new BasicConstraints({ cA: false }), true),
    extension(id_ce_keyUsage, new KeyUsage(usage), true),
    extension(id_ce_extKeyUsage, new ExtendedKeyUsage([id_kp_serverAuth, id_kp_clientAuth])),
    ...(names.length === 0 ? [] : [extension(id_ce_subjectAltName, new SubjectAlternativeName(names))]),
  ]);
}

function generateKeys({ keyType }: CertificateOptions): { readonly privateKey: KeyObject; readonly publicKey: KeyObject } {
  return keyType === "ec"
    ? generateKeyPairSync("ec", { namedCurve: "P-256" })
    : generateKeyPairSync("rsa", { modulusLength: 2048 });
}

function pemOf(privateKey: KeyObject): string {
  return privateKey.export({ type: "pkcs8", format: "pem" }) as string;
}

/** @param signer has no certificate if the new certificate is self-signed */
function make(
  { name, unit, from, until }: CertificateOptions,
  publicKey: KeyObject,
  signer: { readonly key: string; readonly certificate?: string },
  extensions: readonly Extension[],
): string {
  const signingKey = createPrivateKey(signer.key);
  const subjectPublicKeyInfo = publicInfoOf(publicKey);
  const ownId = idOf(subjectPublicKeyInfo);
  const signerId = idOf(publicInfoOf(createPublicKey(signingKey)));
  const signature = signatureAlgorithmOf(signingKey);
  const tbsCertificate = new TBSCertificate({
    version: Version.v3,
    serialNumber: serialNumber(),
    signature,
    issuer: signer.certificate === undefined ? named(name, unit) : subjectOf(signer.certificate),
    validity: new Validity({ notBefore: from, notAfter: until }),
    subject: named(name, unit),
    subjectPublicKeyInfo,
    extensions: new Extensions([
      ...extensions,
      extension(id_ce_subjectKeyIdentifier, new SubjectKeyIdentifier(ownId)),
      extension(id_ce_authorityKeyIdentifier, new AuthorityKeyIdentifier({ keyIdentifier: new KeyIdentifier(signerId) })),
    ]),
  });
  const signed = sign("sha256", Buffer.from(AsnConvert.serialize(tbsCertificate)), signingKey);
  const certificate = new Certificate({ tbsCertificate, signatureAlgorithm: signature, signatureValue: bytesOf(signed) });
  return pem("CERTIFICATE", AsnConvert.serialize(certificate));
}

/**
 * Chooses the signature algorithm by the type of the signer's key, which may differ from the type of the certified key. For
 * example, CAs from earlier releases have an EC key, but also sign RSA certificates.
 */
function signatureAlgorithmOf({ asymmetricKeyType }: KeyObject): AlgorithmIdentifier {
  return new AlgorithmIdentifier(
    asymmetricKeyType === "rsa" ? { algorithm: sha256WithRsa, parameters: null } : { algorithm: ecdsaWithSha256 },
  );
}

function extension(extnID: string, value: object, critical = false): Extension {
  return new Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

function named(name: string, unit: string | undefined): Name {
  const part = (type: string, text: string): RelativeDistinguishedName =>
    new RelativeDistinguishedName([new AttributeTypeAndValue({ type, value: new AttributeValue({ utf8String: text }) })]);
  return new Name([...(unit === undefined ? [] : [part(organizationalUnit, unit)]), part(commonName, name)]);
}

function subjectOf(certificate: string): Name {
  return AsnConvert.parse(new X509Certificate(certificate).raw, Certificate).tbsCertificate.subject;
}

function publicInfoOf(publicKey: KeyObject): SubjectPublicKeyInfo {
  return AsnConvert.parse(publicKey.export({ type: "spki", format: "der" }), SubjectPublicKeyInfo);
}

/**
 * Uses 20 bytes of the public key as its identifier. No hash is needed, because identifiers are only compared with each other.
 */
function idOf({ subjectPublicKey }: SubjectPublicKeyInfo): ArrayBuffer {
  return subjectPublicKey.slice(1, 21);
}

/** Returns a random serial number that is positive and has no leading zero byte. */
function serialNumber(): ArrayBuffer {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytesOf(bytes);
}

function bytesOf(buffer: Uint8Array): ArrayBuffer {
  return new Uint8Array(buffer).buffer;
}

function pem(label: string, der: ArrayBuffer): string {
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}
