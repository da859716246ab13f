/** Tokens that operators and their tools send instead of a password. */
import { err, ok, type Result } from "@mesolite/base";
import { areExecutorClaims } from "./executor-token.ts";
import { type Claims, parseToken, timeProblem, tokenOf, type UncheckedToken } from "./json-web-token.ts";

export interface OperatorClaims {
  /** `sub`: the principal that ACLs are checked against, as after a password login. */
  readonly principal: string;
  /** `aud`: the intended recipient. An identity provider uses the same key to sign tokens for other services. */
  readonly audience: string;
  /** `exp`, in seconds since the epoch. */
  readonly endSec: number;
}

export interface TokenSigner {
  readonly algorithm: string;
  readonly sign: (text: string) => Uint8Array;
}

/** Verifies signatures against the trusted keys. The keys stay in the server code and never reach a core. */
export interface KnownSigners {
  readonly algorithms: readonly string[];
  readonly verify: (token: UncheckedToken) => boolean;
}

export function operatorToken({ principal, audience, endSec }: OperatorClaims, { algorithm, sign }: TokenSigner): string {
  return tokenOf(algorithm, { sub: principal, aud: audience, exp: endSec }, sign);
}

/** @returns the principal, or the reason the token is invalid: see `parseToken` */
export function readOperatorToken(token: string, signers: KnownSigners, audience: string, nowSec: number): Result<string> {
  const parsed = parseToken(token);
  if (!parsed.ok) return parsed;
  const { algorithm, claims } = parsed.value;
  if (!signers.algorithms.includes(algorithm)) return err(`is not signed with ${signers.algorithms.join(" or ")}`);
  if (!signers.verify(parsed.value)) return err("is not signed with a trusted key");
  if (!claims) return err("has no claims");
  return principalIn(claims, audience, nowSec);
}

function principalIn(claims: Claims, audience: string, nowSec: number): Result<string> {
  if (areExecutorClaims(claims)) return err("is an executor token");
  if (claims["exp"] === undefined) return err("has no expiration time (exp)");
  const problem = timeProblem(claims, nowSec);
  if (problem !== undefined) return err(problem);
  const { aud: meantFor, sub: principal } = claims;
  const isForUs = Array.isArray(meantFor) ? meantFor.includes(audience) : meantFor === audience;
  if (!isForUs) return err("is for a different audience (aud)");
  return typeof principal === "string" && principal !== "" ? ok(principal) : err("has no subject (sub)");
}

/** Returns the token's principal without verifying the token. For use in clients only. */
export function principalOfToken(token: string): string | undefined {
  const parsed = parseToken(token);
  const principal = parsed.ok ? parsed.value.claims?.["sub"] : undefined;
  return typeof principal === "string" && principal !== "" ? principal : undefined;
}
