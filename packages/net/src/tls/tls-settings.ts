import type { Result } from "@mesolite/base";

export type TlsVersion = "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";

/** A file or folder, and the flag or variable that names it. */
export interface NamedFile {
  readonly option: string;
  readonly path: string;
}

/** What Mesos's variables `LIBPROCESS_SSL_…` say. They hold for a whole process: for all that it listens on, and all that it connects to. */
export interface TlsSettings {
  /** Whether the cluster speaks TLS: on our ports, and where an address has no scheme. */
  readonly isEnabled: boolean;
  /** Whether peers may do without: on our ports, and where one that we connect to knows no TLS. */
  readonly supportsDowngrade: boolean;
  readonly certFile: NamedFile | undefined;
  readonly keyFile: NamedFile | undefined;
  /** Who signs certificates: a file, a folder, or neither for those that this machine trusts. */
  readonly caFile: NamedFile | undefined;
  readonly caDir: NamedFile | undefined;
  readonly verifiesServers: boolean;
  /** Of whoever connects to us. */
  readonly requiresCertificates: boolean;
  /** Certificates between a peer's own and one that is trusted, at most. */
  readonly verifyDepth: number;
  /** Whether a certificate may be for an address. */
  readonly verifiesAddresses: boolean;
  /** `openssl`: a server has the name that it was connected to by. `legacy`: or the one that DNS has for its address; clients too. `any`: no matter. */
  readonly nameScheme: "legacy" | "openssl" | "any";
  /** Undefined: the usual ones. */
  readonly ciphers: string | undefined;
  readonly curves: string;
  readonly versions: readonly TlsVersion[];
}

export type Environment = Readonly<Record<string, string | undefined>>;

const usualDepth = 4;
/** TLS 1.3 too, unlike the original, which does not speak it: both ends choose the newest that they have. */
const versionFlags: readonly (readonly [name: string, version: TlsVersion, isUsual: boolean])[] = [
  ["ENABLE_TLS_V1_0", "TLSv1", false],
  ["ENABLE_TLS_V1_1", "TLSv1.1", false],
  ["ENABLE_TLS_V1_2", "TLSv1.2", true],
  ["ENABLE_TLS_V1_3", "TLSv1.3", true],
];

/**
 * Reads `LIBPROCESS_SSL_…`. The older names `SSL_…` count where one of both says ENABLED: alone they mean other programs, OpenSSL for one.
 * A program that is not told ENABLED is a person's: it checks every certificate, as a browser does.
 */
export function tlsSettings(env: Environment): Result<TlsSettings> {
  const wrong: string[] = [];
  const read = (prefix: string, name: string): string | undefined => env[`${prefix}${name}`] || undefined;
  const isOn = (name: string, text: string | undefined, usual: boolean): boolean => {
    if (text === undefined) return usual;
    if (/^(1|true)$/i.test(text)) return true;
    if (!/^(0|false)$/i.test(text)) wrong.push(`LIBPROCESS_SSL_${name}=${text}: expected true or false`);
    return false;
  };
  const isEnabled = isOn("ENABLED", read("LIBPROCESS_SSL_", "ENABLED") ?? read("SSL_", "ENABLED"), false);
  const get = (name: string): string | undefined => read("LIBPROCESS_SSL_", name) ?? (isEnabled ? read("SSL_", name) : undefined);
  const file = (name: string): NamedFile | undefined => named(`LIBPROCESS_SSL_${name}`, get(name));
  const flag = (name: string, usual: boolean): boolean => isOn(name, get(name), usual);
  // Both have an older name.
  const requiresCertificates = flag("REQUIRE_CLIENT_CERT", flag("REQUIRE_CERT", false));
  const verifiesServers = flag("VERIFY_SERVER_CERT", flag("VERIFY_CERT", !isEnabled));
  const depth = get("VERIFY_DEPTH") ?? `${usualDepth}`;
  if (!/^\d{1,3}$/.test(depth)) wrong.push(`LIBPROCESS_SSL_VERIFY_DEPTH=${depth}: expected a non-negative number`);
  const nameScheme = get("HOSTNAME_VALIDATION_SCHEME") ?? (isEnabled ? "legacy" : "openssl");
  if (nameScheme !== "legacy" && nameScheme !== "openssl")
    wrong.push(`LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME=${nameScheme}: expected legacy or openssl`);
  if (flag("ENABLE_SSL_V3", false)) wrong.push("LIBPROCESS_SSL_ENABLE_SSL_V3: SSL 3 is not supported; unset this variable");
  const versions = versionFlags.filter(([name, , isUsual]) => flag(name, isUsual)).map(([, version]) => version);
  if (versions.length === 0)
    wrong.push("LIBPROCESS_SSL_ENABLE_TLS_V1_2 and _V1_3 are both false: enable at least one TLS version");
  const keyFile = file("KEY_FILE");
  // Machines have an SSL_CERT_FILE without a key: it says whom OpenSSL trusts.
  const certFile = keyFile || env["LIBPROCESS_SSL_CERT_FILE"] ? file("CERT_FILE") : undefined;
  if (keyFile && !certFile) wrong.push("LIBPROCESS_SSL_CERT_FILE is required when LIBPROCESS_SSL_KEY_FILE is set");
  if (certFile && !keyFile) wrong.push("LIBPROCESS_SSL_KEY_FILE is required when LIBPROCESS_SSL_CERT_FILE is set");
  const settings: TlsSettings = {
    isEnabled,
    supportsDowngrade: isEnabled && flag("SUPPORT_DOWNGRADE", false),
    certFile,
    keyFile,
    caFile: file("CA_FILE") ?? named("MESOLITE_CA_FILE", env["MESOLITE_CA_FILE"]),
    caDir: file("CA_DIR"),
    // As in Mesos, requiring client certificates implies verifying servers, even if VERIFY_SERVER_CERT is false.
    verifiesServers: verifiesServers || requiresCertificates || flag("REQUIRE_CERT", false),
    requiresCertificates,
    verifyDepth: Number(depth),
    verifiesAddresses: flag("VERIFY_IPADD", !isEnabled),
    nameScheme: nameScheme === "legacy" ? "legacy" : "openssl",
    ciphers: get("CIPHERS"),
    curves: get("ECDH_CURVES") ?? get("ECDH_CURVE") ?? "auto",
    versions,
  };
  return wrong[0] === undefined ? { ok: true, value: settings } : { ok: false, error: wrong[0] };
}

function named(option: string, path: string | undefined): NamedFile | undefined {
  return path ? { option, path } : undefined;
}
