/** Parses the files of principals and secrets given by `--credentials`, `--credential` and `--http_credentials`. */
import { err, ok, parseJsonText, type Result, splitLines } from "@mesolite/base";

export interface Credential {
  readonly principal: string;
  readonly secret: string;
}

/** The secrets of a principal whose secret is being replaced. */
interface PlainSecrets {
  readonly plain: string;
  readonly otherSecrets: readonly string[];
}

/** The SHA-256 hash of a secret, in lowercase hexadecimal. It can verify an HTTP password, but not a CRAM-MD5 response. */
export interface HashedSecret {
  readonly sha256: string;
  /** A second secret of the principal, which also works with CRAM-MD5. */
  readonly frameworkSecret?: string;
  /** Further secrets in plain text. */
  readonly otherSecrets?: readonly string[];
  /** The hashes of further passwords. */
  readonly sessions?: readonly string[];
  /** The message with which these passwords are rejected. */
  readonly suspension?: string;
}

/** Verifies the password that a principal of a cluster from `mesolite init` sends to the agent at `ip`. */
export interface AgentKey {
  /** An Ed25519 key in base64url. */
  readonly publicKey: string;
  readonly ip: string;
  /** Older passwords are rejected, because a previous machine with the same address may have received them. */
  readonly notBeforeSeconds: number;
  /** The keys of further passwords. */
  readonly sessions?: readonly string[];
}

/** Secrets by principal. */
export type Credentials = ReadonlyMap<string, Entry["secret"]>;

interface Entry {
  readonly principal: string;
  readonly secret: string | PlainSecrets | HashedSecret | AgentKey;
}

/**
 * Parses a credentials file: `{"credentials": [{"principal": …, "secret": …}]}`, or one `PRINCIPAL SECRET` line per principal.
 * A JSON entry may have `secret_sha256`, or `public_key`, `ip` and `not_before`, instead of `secret`. An entry with
 * `secret_sha256` may add a `framework_secret` or a `suspension`. `sessions` lists further hashes or keys, and `other_secrets` further
 * secrets in plain text.
 * @returns the credentials, or an error message that never contains a secret
 */
export function parseCredentials(text: string): Result<Credentials> {
  const entries = looksLikeJson(text) ? credentialsOfJson(text) : credentialsOfLines(text);
  if (!entries.ok) return entries;
  if (entries.value.length === 0) return err("no credentials found");
  const secrets = new Map<string, Entry["secret"]>();
  for (const { principal, secret } of entries.value) {
    // Reject duplicates, because different programs could disagree on which entry applies.
    if (secrets.has(principal)) return err(`duplicate principal "${principal}"`);
    secrets.set(principal, secret);
  }
  return ok(secrets);
}

/** Parses a file with a single credential: `{"principal": …, "secret": …}`, `PRINCIPAL SECRET`, or a list with one entry. */
export function parseCredential(text: string): Result<Credential> {
  const all = parseCredentials(text);
  if (!all.ok) return all;
  const [[principal, secret] = ["", ""], ...others] = all.value;
  if (others.length > 0) return err(`expected one credential, found ${all.value.size}`);
  if (typeof secret === "object" && "plain" in secret) return ok({ principal, secret: secret.plain });
  if (typeof secret !== "string") return err('a client needs the "secret" itself, not "secret_sha256"');
  return ok({ principal, secret });
}

/** Returns the secrets of an entry that are available in plain text. */
export function plainSecretsOf(secret: Entry["secret"] | undefined): readonly string[] {
  if (typeof secret === "string") return [secret];
  if (secret === undefined || "publicKey" in secret || "suspension" in secret) return [];
  const first = "plain" in secret ? secret.plain : secret.frameworkSecret;
  return [...(first === undefined ? [] : [first]), ...(secret.otherSecrets ?? [])];
}

function looksLikeJson(text: string): boolean {
  return /^\s*[{[]/.test(text);
}

function credentialsOfJson(text: string): Result<readonly Entry[]> {
  const parsed = parseJsonText(text, { isSecret: true });
  if (!parsed.ok) return err(parsed.error);
  const listed = memberOf(parsed.value, "credentials") ?? parsed.value;
  const found: Entry[] = [];
  for (const [index, one] of (Array.isArray(listed) ? listed : [listed]).entries()) {
    const principal = memberOf(one, "principal");
    if (typeof principal !== "string" || principal === "") return err(`credential ${index + 1} has no string field "principal"`);
    const primary = secretOf(one);
    const secret = primary.ok ? withOtherSecrets(primary.value, memberOf(one, "other_secrets")) : primary;
    if (!secret.ok) return err(`the credential of "${principal}" ${secret.error}`);
    const sessions = memberOf(one, "sessions");
    if (sessions === undefined || typeof secret.value === "string" || "plain" in secret.value)
      found.push({ principal, secret: secret.value });
    else if (isListOf(sessions, "sha256" in secret.value ? /^[\da-f]{64}$/ : /^[\w-]{43}$/))
      found.push({ principal, secret: { ...secret.value, sessions } });
    else return err(`the credential of "${principal}" has invalid "sessions": expected a list of hashes or keys`);
  }
  return ok(found);
}

function withOtherSecrets(secret: Entry["secret"], otherSecrets: unknown): Result<Entry["secret"]> {
  if (otherSecrets === undefined) return ok(secret);
  if (!isListOf(otherSecrets, /./s)) return err('has invalid "other_secrets": expected a list of non-empty strings');
  if (otherSecrets.length === 0) return ok(secret);
  if (typeof secret === "string") return ok({ plain: secret, otherSecrets });
  return "publicKey" in secret ? err('has both "public_key" and "other_secrets"') : ok({ ...secret, otherSecrets });
}

function isListOf(value: unknown, pattern: RegExp): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string" && pattern.test(item));
}

function secretOf(entry: unknown): Result<Entry["secret"]> {
  const [secret, hash] = [memberOf(entry, "secret"), memberOf(entry, "secret_sha256")];
  if (secret === undefined && hash === undefined && memberOf(entry, "public_key") !== undefined) return agentKeyOf(entry);
  if (hash === undefined) return typeof secret === "string" ? ok(secret) : err('has no string field "secret"');
  if (secret !== undefined) return err('has both "secret" and "secret_sha256"');
  const isHash = typeof hash === "string" && /^[0-9a-f]{64}$/i.test(hash);
  if (!isHash) return err('has an invalid "secret_sha256": expected 64 hexadecimal digits');
  const [sha256, frameworkSecret] = [hash.toLowerCase(), memberOf(entry, "framework_secret")];
  const suspension = memberOf(entry, "suspension");
  if (suspension !== undefined)
    return typeof suspension === "string" ? ok({ sha256, suspension }) : err('has an invalid "suspension": expected a string');
  if (frameworkSecret === undefined) return ok({ sha256 });
  if (typeof frameworkSecret === "string" && frameworkSecret !== "") return ok({ sha256, frameworkSecret });
  return err('has an invalid "framework_secret": expected a non-empty string');
}

function agentKeyOf(entry: unknown): Result<AgentKey> {
  const [publicKey, ip] = [memberOf(entry, "public_key"), memberOf(entry, "ip")];
  if (typeof publicKey !== "string" || !/^[\w-]{43}$/.test(publicKey))
    return err('has an invalid "public_key": expected an Ed25519 key in base64url');
  const notBeforeSeconds = memberOf(entry, "not_before");
  if (typeof ip === "string" && typeof notBeforeSeconds === "number") return ok({ publicKey, ip, notBeforeSeconds });
  return err('has a "public_key", and therefore needs the string "ip" and the number "not_before"');
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

function credentialsOfLines(text: string): Result<readonly Credential[]> {
  const found: Credential[] = [];
  for (const [index, line] of splitLines(text).entries()) {
    const words = line.split(/[ \t]+/).filter((word) => word !== "");
    if (words.length === 0) continue;
    const [principal, secret, ...rest] = words;
    if (principal === undefined || secret === undefined || rest.length > 0)
      return err(`line ${index + 1} has ${words.length} words: expected a principal and a secret`);
    found.push({ principal, secret });
  }
  return ok(found);
}
