/** Tokens that people and their programs show in place of a password. */
import { err, ok, type Result } from "@mesolite/base";
import { areOfExecutor } from "./executor-token.ts";
import { type Claims, parseToken, timeProblem, tokenOf, type UncheckedToken } from "./json-web-token.ts";

export interface OperatorClaims {
  /** `sub`: to whom rules apply, as after a password. */
  readonly principal: string;
  /** `aud`: for whom it is. An identity provider signs tokens for other programs as well, with the same key. */
  readonly audience: string;
  /** `exp`, in seconds since the epoch. */
  readonly endSec: number;
}

export interface TokenSigner {
  readonly algorithm: string;
  readonly sign: (text: string) => Uint8Array;
}

/** Whose signatures count; keys are the shell's. */
export interface KnownSigners {
  readonly algorithms: readonly string[];
  readonly haveSigned: (token: UncheckedToken) => boolean;
}

export function operatorToken({ principal, audience, endSec }: OperatorClaims, { algorithm, sign }: TokenSigner): string {
  return tokenOf(algorithm, { sub: principal, aud: audience, exp: endSec }, sign);
}

/** @returns the principal, or what is wrong with the token: see `parseToken` */
export function readOperatorToken(token: string, signers: KnownSigners, audience: string, nowSec: number): Result<string> {
  const parsed = parseToken(token);
  if (!parsed.ok) return parsed;
  const { algorithm, claims } = parsed.value;
  if (!signers.algorithms.includes(algorithm)) return err(`is not signed with ${signers.algorithms.join(" or ")}`);
  if (!signers.haveSigned(parsed.value)) return err("is not signed with a trusted key");
  if (!claims) return err("has no claims");
  return principalIn(claims, audience, nowSec);
}

function principalIn(claims: Claims, audience: string, nowSec: number): Result<string> {
  if (areOfExecutor(claims)) return err("is an executor token");
  if (claims["exp"] === undefined) return err("has no expiration time (exp)");
  const problem = timeProblem(claims, nowSec);
  if (problem !== undefined) return err(problem);
  const { aud: meantFor, sub: principal } = claims;
  const isForUs = Array.isArray(meantFor) ? meantFor.includes(audience) : meantFor === audience;
  if (!isForUs) return err("is for a different audience (aud)");
  return typeof principal === "string" && principal !== "" ? ok(principal) : err("has no subject (sub)");
}

/** Whom a token names, for who shows it: nobody has checked that. */
export function principalOfToken(token: string): string | undefined {
  const parsed = parseToken(token);
  const principal = parsed.ok ? parsed.value.claims?.["sub"] : undefined;
  return typeof principal === "string" && principal !== "" ? principal : undefined;
}
