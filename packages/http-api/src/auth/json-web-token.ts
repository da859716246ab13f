/** JSON web tokens (RFC 7519) in the compact form: what is common to those of executors and those of people. */
import { err, ok, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";

export type Claims = Readonly<Record<string, unknown>>;

/** A token whose signature nobody has looked at yet. */
export interface UncheckedToken {
  readonly algorithm: string;
  /** Which of several keys is said to have signed it. */
  readonly keyId: string | undefined;
  /** What the signature is about. */
  readonly signed: string;
  /** In base64url. */
  readonly signature: string;
  /** Undefined: there are none. */
  readonly claims: Claims | undefined;
}

/** Ids have up to 255 characters, which JSON and base64 make eight of each at most. Node takes headers of 16 KiB. */
const mostChars = 8_192;
/** Clocks that differ by less are taken for right. */
const toleranceSec = 60;

/** @returns else what is wrong with it, as a part of a sentence that begins with "the token" and quotes nothing of it */
export function parseToken(token: string): Result<UncheckedToken> {
  if (token.length > mostChars) return err("is too long");
  const [head = "", body = "", signature = "", ...rest] = token.split(".");
  const header = jsonOf(head);
  const algorithm = header?.["alg"];
  if (rest.length > 0 || typeof algorithm !== "string") return err("is not a valid JSON Web Token");
  if (algorithm.toLowerCase() === "none") return err("is not signed");
  if (header?.["crit"] !== undefined) return err("requires an unsupported extension (crit)"); // RFC 7515, 4.1.11.
  const keyId = header?.["kid"];
  return ok({
    algorithm,
    keyId: typeof keyId === "string" ? keyId : undefined,
    signed: `${head}.${body}`,
    signature,
    claims: jsonOf(body),
  });
}

/** What is wrong with the times of a token, in the words of `parseToken`; undefined: it is valid now. */
export function timeProblem({ exp: end, nbf: begin }: Claims, nowSec: number): string | undefined {
  if (!isTimeOrAbsent(end) || !isTimeOrAbsent(begin)) return "has a time claim that is not a number";
  if (end !== undefined && nowSec >= end + toleranceSec) return "has expired";
  if (begin !== undefined && nowSec < begin - toleranceSec) return "is not valid yet";
  return undefined;
}

/** @param sign of the algorithm that is named */
export function tokenOf(algorithm: string, claims: Claims, sign: (text: string) => Uint8Array): string {
  const header = `{"alg":"${algorithm}","typ":"JWT"}`;
  const signed = `${base64Url(encodeUtf8(header))}.${base64Url(encodeUtf8(JSON.stringify(claims)))}`;
  return `${signed}.${base64Url(sign(signed))}`;
}

export function base64Url(bytes: Uint8Array): string {
  return encodeBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
}

function isTimeOrAbsent(value: unknown): value is number | undefined {
  return value === undefined || typeof value === "number";
}

function jsonOf(part: string): Claims | undefined {
  const bytes = decodeBase64(part.replaceAll("-", "+").replaceAll("_", "/"));
  try {
    const value: unknown = JSON.parse(decodeUtf8(bytes ?? new Uint8Array()));
    return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}
