import type { HmacMd5 } from "@mesolite/http-api";
import type { SecretSeal } from "@mesolite/marathon";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";

/** The credential of all simulated agents, in clusters that require authentication. */
export const secret = { principal: "agent", secret: "s3cret" };

/** An insecure stand-in for HMAC-MD5. The simulation has no eavesdroppers. */
export const plainDigest: HmacMd5 = (key, data) => `${key}/${data.join(".")}`;

/** Fake encryption: the ciphertext is `name=value` with its bytes reversed. */
export const simSeal: SecretSeal = {
  keyId: "sim",
  encrypt: (value, name) => encodeUtf8(`${name}=${decodeUtf8(value)}`).toReversed(),
};

export function openSimSeal(closed: Uint8Array, name: string): Uint8Array | undefined {
  const text = decodeUtf8(closed.toReversed());
  return text.startsWith(`${name}=`) ? encodeUtf8(text.slice(name.length + 1)) : undefined;
}
