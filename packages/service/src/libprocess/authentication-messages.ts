import { createHmac } from "node:crypto";
import {
  type AuthenticateeMessage,
  authenticateeMessageNames,
  type AuthenticatorMessage,
  authenticatorMessageNames,
} from "@mesolite/http-api";
import type { LibprocessMessage } from "@mesolite/net";
import { decodeInternal } from "./internal-messages.ts";

const ofAuthenticatees: ReadonlySet<string> = new Set(authenticateeMessageNames);
const ofAuthenticators: ReadonlySet<string> = new Set(authenticatorMessageNames);

/** Undefined for what is no such message, or damaged: nobody waits for an answer to it. */
export function readAuthenticatee({ name, body }: LibprocessMessage): AuthenticateeMessage | undefined {
  const decoded = decodeInternal<AuthenticateeMessage>(ofAuthenticatees, name, body);
  return "message" in decoded ? decoded.message : undefined;
}

/** Likewise. */
export function readAuthenticator({ name, body }: LibprocessMessage): AuthenticatorMessage | undefined {
  const decoded = decodeInternal<AuthenticatorMessage>(ofAuthenticators, name, body);
  return "message" in decoded ? decoded.message : undefined;
}

/** The digest of CRAM-MD5, in hexadecimal digits. */
export function hmacMd5(key: string, data: Uint8Array): string {
  return createHmac("md5", key).update(data).digest("hex");
}
