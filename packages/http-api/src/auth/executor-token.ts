/** Tokens that identify executors to their agent: JSON Web Tokens with HMAC-SHA256, in Apache Mesos's format. */
import { err, ok, type Result } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { constantTimeEqual } from "./constant-time-equal.ts";
import { base64Url, type Claims, parseToken, timeProblem, tokenOf } from "./json-web-token.ts";

/** An executor's identity, from the claims `fid`, `eid` and `cid`. */
export interface ExecutorIdentity {
  readonly frameworkId: string;
  readonly executorId: string;
  readonly containerId: string;
}

/** Computes HMAC-SHA256 with a key that the agent server holds and the core never sees. */
export type Sign = (text: string) => Uint8Array;

/**
 * Creates an executor's token. The token has no expiration time, but it becomes useless when the executor's container is
 * destroyed.
 */
export function executorToken({ frameworkId, executorId, containerId }: ExecutorIdentity, sign: Sign): string {
  return tokenOf("HS256", { fid: frameworkId, eid: executorId, cid: containerId }, sign);
}

/** @returns the executor's identity, or the reason the token is invalid: see `parseToken` */
export function readExecutorToken(token: string, sign: Sign, nowSec: number): Result<ExecutorIdentity> {
  const parsed = parseToken(token);
  if (!parsed.ok) return parsed;
  const { algorithm, signed, signature, claims } = parsed.value;
  if (algorithm !== "HS256") return err("is not signed with HS256");
  // Compare the signatures in encoded form, because several base64 strings can decode to the same bytes.
  if (!constantTimeEqual(encodeUtf8(signature), encodeUtf8(base64Url(sign(signed))))) return err("has an invalid signature");
  if (!claims) return err("has no claims");
  const problem = timeProblem(claims, nowSec);
  if (problem !== undefined) return err(problem);
  const { fid: frameworkId, eid: executorId, cid: containerId } = claims;
  if (typeof frameworkId !== "string" || typeof executorId !== "string" || typeof containerId !== "string")
    return err("does not identify an executor");
  return ok({ frameworkId, executorId, containerId });
}

/**
 * Whether the claims identify an executor. Such a token is never accepted as an operator token, regardless of which key signed
 * it. All three claims must be present, because identity providers use some of these names for other purposes. For example,
 * Okta's `cid` is the client ID.
 */
export function areExecutorClaims(claims: Claims | undefined): boolean {
  return claims !== undefined && ["fid", "eid", "cid"].every((name) => Object.hasOwn(claims, name));
}
