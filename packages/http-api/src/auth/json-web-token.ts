/** JSON Web Tokens (RFC 7519) in compact form: the code that executor tokens and operator tokens share. */
import { err, ok, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";

export type Claims = Readonly<Record<string, unknown>>;

/** A parsed token whose signature has not been verified. */
export interface UncheckedToken {
  readonly algorithm: string;
  /** The ID of the key that the token claims to be signed with. */
  readonly keyId: string | undefined;
  /** The text that the signature covers. */
  readonly signed: string;
  /** Encoded in base64url. */
  readonly signature: string;
  /** Undefined if the payload is not a JSON object. */
  readonly claims: Claims | undefined;
}

/**
 * The maximum length of a token. It leaves room for IDs of up to 255 characters, each of which can grow to eight characters
 * through JSON escaping and base64 encoding. The limit is also below Node's header limit of 16 KiB.
 */
const maxTokenChars = 8_192;
/** The tolerated clock skew. */
const toleranceSec = 60;

/** @returns the token, or an error text that completes "The token …" and never quotes the token */
export function parseToken(token: string): Result<UncheckedToken> {
  if (token.length > maxTokenChars) return err("is too long");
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

/**
 * Checks a token's time claims. Returns an error text like those of `parseToken`, or undefined if the token is currently valid.
 */
export function timeProblem({ exp: end, nbf: begin }: Claims, nowSec: number): string | undefined {
  if (!isTimeOrAbsent(end) || !isTimeOrAbsent(begin)) return "has a time claim that is not a number";
  if (end !== undefined && nowSec >= end + toleranceSec) return "has expired";
  if (begin !== undefined && nowSec < begin - toleranceSec) return "is not valid yet";
  return undefined;
}

/** @param sign must implement `algorithm` */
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
