import type { HmacMd5 } from "@mesolite/http-api";
import type { SecretSeal } from "@mesolite/marathon";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";

/** What every agent of a simulated cluster knows, where one must. */
export const secret = { principal: "agent", secret: "s3cret" };

/** Nobody here listens who could learn the key from it. */
export const plainDigest: HmacMd5 = (key, data) => `${key}/${data.join(".")}`;

/** Closed is the name and the value, backwards. */
export const simSeal: SecretSeal = {
  keyId: "sim",
  close: (value, name) => encodeUtf8(`${name}=${decodeUtf8(value)}`).toReversed(),
};

export function openSimSeal(closed: Uint8Array, name: string): Uint8Array | undefined {
  const text = decodeUtf8(closed.toReversed());
  return text.startsWith(`${name}=`) ? encodeUtf8(text.slice(name.length + 1)) : undefined;
}
