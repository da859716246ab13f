import { createHmac } from "node:crypto";
import {
  type AuthenticateeMessage,
  authenticateeMessageNames,
  type AuthenticatorMessage,
  authenticatorMessageNames,
} from "@mesolite/http-api";
import type { LibprocessMessage } from "@mesolite/net";
import { decodeInternal } from "./internal-messages.ts";

const authenticateeNames: ReadonlySet<string> = new Set(authenticateeMessageNames);
const authenticatorNames: ReadonlySet<string> = new Set(authenticatorMessageNames);

/** Returns undefined for an unknown or malformed message, which needs no response. */
export function readAuthenticatee({ name, body }: LibprocessMessage): AuthenticateeMessage | undefined {
  const decoded = decodeInternal<AuthenticateeMessage>(authenticateeNames, name, body);
  return "message" in decoded ? decoded.message : undefined;
}

/** Like `readAuthenticatee`, but for messages from the authenticator. */
export function readAuthenticator({ name, body }: LibprocessMessage): AuthenticatorMessage | undefined {
  const decoded = decodeInternal<AuthenticatorMessage>(authenticatorNames, name, body);
  return "message" in decoded ? decoded.message : undefined;
}

/** Returns the CRAM-MD5 digest in hexadecimal. */
export function hmacMd5(key: string, data: Uint8Array): string {
  return createHmac("md5", key).update(data).digest("hex");
}
