import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import type { Credential } from "./credentials.ts";

/** The name and password of HTTP basic authentication. */
export interface BasicLogin {
  readonly principal: string;
  /**
   * The secret is kept as bytes, because the UTF-8 decoder may cache the strings that it decodes, which would keep the secret in
   * memory.
   */
  readonly secret: Uint8Array;
}

const colon = 58;

/** Builds the `Authorization` header for basic authentication. */
export function basicAuthorization({ principal, secret }: Credential): string {
  return `Basic ${encodeBase64(encodeUtf8(`${principal}:${secret}`))}`;
}

/**
 * Parses an `Authorization` header of the form `Basic` followed by `PRINCIPAL:SECRET` in base64. Returns undefined for anything
 * else.
 */
export function parseBasicLogin(authorization: string | undefined): BasicLogin | undefined {
  if (authorization === undefined) return undefined;
  const encoded = /^Basic[ \t]+(\S+)[ \t]*$/i.exec(authorization)?.[1];
  const pair = encoded === undefined ? undefined : decodeBase64(encoded);
  const end = pair?.indexOf(colon) ?? -1; // A secret may contain colons, but a principal cannot.
  if (pair === undefined || end === -1) return undefined;
  return { principal: decodeUtf8(pair, 0, end), secret: pair.subarray(end + 1) };
}
