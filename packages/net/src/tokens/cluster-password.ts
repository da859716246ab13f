/**
 * The passwords of a cluster from `mesolite init`. Such a password must never reach an agent, because root on that machine could
 * reuse it. A client sends an *agent password* instead: the Ed25519 signature of the agent's IP address and the current time, by a
 * key that is derived from the password. Agents have only the public keys.
 *
 * A client recognizes a cluster password by its format. Nothing is negotiated, so an agent cannot request the real password.
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, randomBytes, sign, verify } from "node:crypto";
import type { AgentKey } from "@mesolite/http-api";

const clusterPasswordPattern = /^mesolite_[\da-f]{32,64}$/;
const agentPasswordPattern = /^mesolite_agent_(\d{1,12})_([\w-]{86})$/;
/** The PKCS #8 encoding of an Ed25519 key, up to its 32 bytes. */
const keyHeader = Buffer.from("302e020100300506032b657004220420", "hex");

/** @param bytes 16 to 32 unpredictable bytes */
export function clusterPassword(bytes: Buffer = randomBytes(16)): string {
  return `mesolite_${bytes.toString("hex")}`;
}

export function isClusterPassword(password: string): boolean {
  return clusterPasswordPattern.test(password);
}

/** Returns the key that verifies the agent passwords of a cluster password, in base64url. */
export function publicKeyOf(password: string): string {
  return createPublicKey(privateKeyOf(password)).export({ format: "jwk" }).x ?? "";
}

/** Returns the password to send to the agent at an IP address. Any password other than a cluster password is returned unchanged. */
export function agentPassword(password: string, ip: string, nowMs = Date.now()): string {
  if (!isClusterPassword(password)) return password;
  const seconds = Math.floor(nowMs / 1_000);
  return `mesolite_agent_${seconds}_${sign(null, Buffer.from(`${ip} ${seconds}`), privateKeyOf(password)).toString("base64url")}`;
}

export function verifyAgentPassword(secret: Uint8Array, { publicKey, ip, notBeforeSeconds }: AgentKey): boolean {
  const [, seconds, signature] = agentPasswordPattern.exec(Buffer.from(secret).toString("latin1")) ?? [];
  if (signature === undefined || Number(seconds) < notBeforeSeconds) return false;
  const key = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: publicKey } });
  return verify(null, Buffer.from(`${ip} ${seconds}`), key, Buffer.from(signature, "base64url"));
}

/** Applies {@link agentPassword} to an `Authorization` header. @param url the URL to which the request is sent */
export function agentAuthorization(authorization: string | undefined, url: string): string | undefined {
  const [principal, password] = loginIn(authorization);
  if (!isClusterPassword(password)) return authorization;
  return `Basic ${Buffer.from(`${principal}:${agentPassword(password, new URL(url).hostname)}`).toString("base64")}`;
}

export function hasClusterPassword(authorization: string | undefined): boolean {
  return isClusterPassword(loginIn(authorization)[1]);
}

/** Whether the header has a cluster password or an agent password, both of which are too long to guess. */
export function hasGeneratedPassword(authorization: string | undefined): boolean {
  const [, password] = loginIn(authorization);
  return isClusterPassword(password) || agentPasswordPattern.test(password);
}

/** Accepts every header that `parseBasicLogin` accepts, so that no spelling of a valid login is forwarded unchanged. */
function loginIn(authorization: string | undefined): readonly [principal: string, password: string] {
  const pair = Buffer.from(/^Basic\s+(\S+)/i.exec(authorization ?? "")?.[1] ?? "", "base64").toString();
  const colon = pair.indexOf(":");
  return colon === -1 ? ["", ""] : [pair.slice(0, colon), pair.slice(colon + 1)];
}

/** The label makes the key independent of the password's plain hash, which the cluster state and its backups contain. */
function privateKeyOf(password: string): KeyObject {
  const seed = createHash("sha256").update("mesolite agent key\0").update(password).digest();
  return createPrivateKey({ format: "der", type: "pkcs8", key: Buffer.concat([keyHeader, seed]) });
}
