/**
 * The client side of SASL DIGEST-MD5 (RFC 2831), for servers with a DigestLoginModule in their JAAS configuration. The password
 * is never sent, and the server must prove that it knows it too.
 */
import { createHash } from "node:crypto";
import { err, ok, type Result } from "@mesolite/base";

export interface SaslLogin {
  readonly user: string;
  readonly password: string;
}

export interface SaslAnswer {
  readonly token: Uint8Array;
  /** The response expected from a server that knows the password. */
  readonly proof: string;
}

/** ZooKeeper clients and servers always use this name, regardless of their hostnames. */
const defaultService = "zookeeper/zk-sasl-md5";
const defaultRealm = "zk-sasl-md5";

/**
 * @param nonce must be unpredictable and new for each login
 * @returns the response, or an error phrase. The phrase is appended to the words "the server" to form the error message
 */
export function answerChallenge(
  challenge: string,
  { user, password }: SaslLogin,
  nonce: string,
  service = defaultService,
): Result<SaslAnswer> {
  const directives = directivesOf(challenge);
  const serverNonce = directives.get("nonce");
  const isKnown =
    directives.get("algorithm")?.toLowerCase() === "md5-sess" &&
    (directives.get("qop") ?? "auth").split(/ *, */).includes("auth");
  if (serverNonce === undefined || !isKnown) return err("sent a SASL challenge that is not valid DIGEST-MD5");
  const realm = directives.get("realm") ?? defaultRealm;
  const isUtf8 = directives.get("charset")?.toLowerCase() === "utf-8";
  const secret = md5(...[user, ":", realm, ":", password].map((text) => bytesOf(text, isUtf8)));
  const session = hexMd5(secret, `:${serverNonce}:${nonce}`);
  const proofOf = (what: string): string => hexMd5(`${session}:${serverNonce}:00000001:${nonce}:auth:${hexMd5(what)}`);
  const answer = [
    ...(isUtf8 ? ["charset=utf-8"] : []),
    `username=${quoted(user)}`,
    `realm=${quoted(realm)}`,
    `nonce=${quoted(serverNonce)}`,
    "nc=00000001",
    `cnonce=${quoted(nonce)}`,
    `digest-uri=${quoted(service)}`,
    "maxbuf=65536",
    `response=${proofOf(`AUTHENTICATE:${service}`)}`,
    "qop=auth",
  ].join(",");
  return ok({ token: Buffer.from(answer, isUtf8 ? "utf8" : "latin1"), proof: `rspauth=${proofOf(`:${service}`)}` });
}

/** Parses comma-separated `name=value` and `name="value"` pairs. */
function directivesOf(text: string): ReadonlyMap<string, string> {
  const found = text.matchAll(/([a-z-]+) *= *(?:"((?:[^"\\]|\\.)*)"|([^", ]*))/gi);
  return new Map([...found].map(([, name = "", inQuotes, plain = ""]) => [name.toLowerCase(), unquoted(inQuotes) ?? plain]));
}

function unquoted(text: string | undefined): string | undefined {
  return text?.replace(/\\(.)/g, "$1");
}

function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

/** Text that fits into ISO 8859-1 is hashed in that encoding, even if UTF-8 was negotiated. */
function bytesOf(text: string, isUtf8: boolean): Buffer {
  // oxlint-disable-next-line no-control-regex -- All of ISO 8859-1.
  return Buffer.from(text, isUtf8 && /[^\x00-\xff]/.test(text) ? "utf8" : "latin1");
}

function md5(...parts: readonly (string | Uint8Array)[]): Buffer {
  const hash = createHash("md5");
  for (const part of parts) hash.update(part);
  return hash.digest();
}

function hexMd5(...parts: readonly (string | Uint8Array)[]): string {
  return md5(...parts).toString("hex");
}
