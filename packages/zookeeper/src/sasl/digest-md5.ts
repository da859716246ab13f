/**
 * The client's side of SASL's DIGEST-MD5 (RFC 2831), as a server asks for it that has a DigestLoginModule in its JAAS configuration. The
 * password stays here, and the server has to show that it knows it, too.
 */
import { createHash } from "node:crypto";
import { err, ok, type Result } from "@mesolite/base";

export interface SaslLogin {
  readonly user: string;
  readonly password: string;
}

export interface SaslAnswer {
  readonly token: Uint8Array;
  /** What the server answers if it knows the password. */
  readonly proof: string;
}

/** ZooKeeper's clients and servers name it so, whatever their hosts are called. */
const usualService = "zookeeper/zk-sasl-md5";
const usualRealm = "zk-sasl-md5";

/** @param nonce unpredictable, new for each login. @returns else why there is no answer, as a part of a sentence */
export function answerChallenge(
  challenge: string,
  { user, password }: SaslLogin,
  nonce: string,
  service = usualService,
): Result<SaslAnswer> {
  const asked = directivesOf(challenge);
  const serverNonce = asked.get("nonce");
  const isKnown =
    asked.get("algorithm")?.toLowerCase() === "md5-sess" && (asked.get("qop") ?? "auth").split(/ *, */).includes("auth");
  if (serverNonce === undefined || !isKnown) return err("sent a SASL challenge that is not valid DIGEST-MD5");
  const realm = asked.get("realm") ?? usualRealm;
  const isUtf8 = asked.get("charset")?.toLowerCase() === "utf-8";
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

/** `name=value` and `name="value"`, separated by commas. */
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

/** What is in ISO 8859-1 is hashed in it, whatever is spoken otherwise. */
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
