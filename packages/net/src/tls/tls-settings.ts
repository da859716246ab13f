import type { Socket } from "node:net";
import type { Result } from "@mesolite/base";

export type TlsVersion = "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";

/** A file or directory, and the flag or variable that specified it. */
export interface NamedFile {
  readonly option: string;
  readonly path: string;
}

/** Opens the connection over which a client then performs its handshake. */
export type Dial = (to: { readonly host: string; readonly port: number }, signal: AbortSignal) => Promise<Socket>;

/** The settings from Mesos's `LIBPROCESS_SSL_…` variables. They apply to all incoming and outgoing connections of a process. */
export interface TlsSettings {
  /** Whether the cluster uses TLS, both on our ports and for addresses without a scheme. */
  readonly isEnabled: boolean;
  /** Whether plain text is also allowed, both on our ports and when connecting to a peer without TLS. */
  readonly supportsDowngrade: boolean;
  readonly certFile: NamedFile | undefined;
  readonly keyFile: NamedFile | undefined;
  /** The trusted CAs, as a file or a directory. If neither is set, the system's CAs are used. */
  readonly caFile: NamedFile | undefined;
  readonly caDir: NamedFile | undefined;
  /** CA certificates in PEM format. If set, no other CA is trusted. */
  readonly caPem?: string | undefined;
  /** CA certificates in PEM format that are trusted in addition to all others. */
  readonly extraCaPem?: string | undefined;
  /** Whether the certificate of a master machine is valid under any name. Masters have the CA's key, so this grants them nothing. */
  readonly acceptsMasters?: boolean | undefined;
  /** Default: a direct TCP connection. */
  readonly dial?: Dial | undefined;
  readonly verifiesServers: boolean;
  /** Whether clients must present a certificate. */
  readonly requiresCertificates: boolean;
  /** Whether a libprocess message from a master or an agent needs a client certificate for the sender's IP address. */
  readonly verifiesSenders: boolean;
  /** The maximum number of intermediate certificates in a peer's chain. */
  readonly verifyDepth: number;
  /** Whether IP addresses in certificates are accepted. */
  readonly verifiesAddresses: boolean;
  /**
   * How hostnames are validated.
   * - `openssl`: a server's certificate must match the name that was used to connect.
   * - `legacy`: the certificate may also match the peer's reverse DNS name, and client certificates are checked too.
   * - `any`: hostnames are not checked.
   */
  readonly nameScheme: "legacy" | "openssl" | "any";
  /** Undefined selects the default ciphers. */
  readonly ciphers: string | undefined;
  readonly curves: string;
  readonly versions: readonly TlsVersion[];
}

export type Environment = Readonly<Record<string, string | undefined>>;

const defaultDepth = 4;
/**
 * The variable that enables each TLS version, and its default. Unlike Apache Mesos, Mesolite supports TLS 1.3 and enables it by
 * default. Peers negotiate the newest version that they share.
 */
const versionFlags: readonly (readonly [name: string, version: TlsVersion, isUsual: boolean])[] = [
  ["ENABLE_TLS_V1_0", "TLSv1", false],
  ["ENABLE_TLS_V1_1", "TLSv1.1", false],
  ["ENABLE_TLS_V1_2", "TLSv1.2", true],
  ["ENABLE_TLS_V1_3", "TLSv1.3", true],
];

/**
 * Reads the `LIBPROCESS_SSL_…` variables. The older `SSL_…` names are also used by other programs such as OpenSSL, so they apply
 * only if TLS is enabled with `LIBPROCESS_SSL_ENABLED` or `SSL_ENABLED`. If TLS is not enabled, the process is assumed to be a
 * client tool and verifies every server certificate, as a browser does.
 */
export function tlsSettings(env: Environment): Result<TlsSettings> {
  const errors: string[] = [];
  const read = (prefix: string, name: string): string | undefined => env[`${prefix}${name}`] || undefined;
  const isOn = (name: string, text: string | undefined, fallback: boolean): boolean => {
    if (text === undefined) return fallback;
    if (/^(1|true)$/i.test(text)) return true;
    if (!/^(0|false)$/i.test(text)) errors.push(`LIBPROCESS_SSL_${name}=${text}: expected true or false`);
    return false;
  };
  const isEnabled = isOn("ENABLED", read("LIBPROCESS_SSL_", "ENABLED") ?? read("SSL_", "ENABLED"), false);
  const get = (name: string): string | undefined => read("LIBPROCESS_SSL_", name) ?? (isEnabled ? read("SSL_", name) : undefined);
  const file = (name: string): NamedFile | undefined => named(`LIBPROCESS_SSL_${name}`, get(name));
  const flag = (name: string, fallback: boolean): boolean => isOn(name, get(name), fallback);
  // Both variables have an older name.
  const requiresCertificates = flag("REQUIRE_CLIENT_CERT", flag("REQUIRE_CERT", false));
  const verifiesServers = flag("VERIFY_SERVER_CERT", flag("VERIFY_CERT", !isEnabled));
  const depth = get("VERIFY_DEPTH") ?? `${defaultDepth}`;
  if (!/^\d{1,3}$/.test(depth)) errors.push(`LIBPROCESS_SSL_VERIFY_DEPTH=${depth}: expected a non-negative number`);
  const nameScheme = get("HOSTNAME_VALIDATION_SCHEME") ?? (isEnabled ? "legacy" : "openssl");
  if (nameScheme !== "legacy" && nameScheme !== "openssl")
    errors.push(`LIBPROCESS_SSL_HOSTNAME_VALIDATION_SCHEME=${nameScheme}: expected legacy or openssl`);
  if (flag("ENABLE_SSL_V3", false)) errors.push("LIBPROCESS_SSL_ENABLE_SSL_V3: SSL 3 is not supported; unset this variable");
  const versions = versionFlags.filter(([name, , isDefault]) => flag(name, isDefault)).map(([, version]) => version);
  if (versions.length === 0)
    errors.push("LIBPROCESS_SSL_ENABLE_TLS_V1_2 and _V1_3 are both false: enable at least one TLS version");
  const keyFile = file("KEY_FILE");
  // If no key file is set, ignore SSL_CERT_FILE. OpenSSL uses the same variable for its trusted CAs, so the file is probably not
  // this process's certificate.
  const certFile = keyFile || env["LIBPROCESS_SSL_CERT_FILE"] ? file("CERT_FILE") : undefined;
  if (keyFile && !certFile) errors.push("LIBPROCESS_SSL_CERT_FILE is required when LIBPROCESS_SSL_KEY_FILE is set");
  if (certFile && !keyFile) errors.push("LIBPROCESS_SSL_KEY_FILE is required when LIBPROCESS_SSL_CERT_FILE is set");
  const settings: TlsSettings = {
    isEnabled,
    supportsDowngrade: isEnabled && flag("SUPPORT_DOWNGRADE", false),
    certFile,
    keyFile,
    caFile: file("CA_FILE") ?? named("MESOLITE_CA_FILE", env["MESOLITE_CA_FILE"]),
    caDir: file("CA_DIR"),
    ...(env["MESOLITE_CA"] && { extraCaPem: env["MESOLITE_CA"] }),
    // As in Mesos, requiring client certificates implies verifying servers, even if VERIFY_SERVER_CERT is false.
    verifiesServers: verifiesServers || requiresCertificates || flag("REQUIRE_CERT", false),
    requiresCertificates,
    verifiesSenders: isEnabled && flag("VERIFY_SENDERS", false),
    verifyDepth: Number(depth),
    verifiesAddresses: flag("VERIFY_IPADD", !isEnabled),
    nameScheme: nameScheme === "legacy" ? "legacy" : "openssl",
    ciphers: get("CIPHERS"),
    curves: get("ECDH_CURVES") ?? get("ECDH_CURVE") ?? "auto",
    versions,
  };
  return errors[0] === undefined ? { ok: true, value: settings } : { ok: false, error: errors[0] };
}

function named(option: string, path: string | undefined): NamedFile | undefined {
  return path ? { option, path } : undefined;
}
