import type { Encrypted } from "@mesolite/marathon";
import type { SecretBox } from "@mesolite/service";

/** The associated data of ACME values. A secret's name cannot contain a colon, so these values never decrypt as a secret. */
export const acmeLabels = { account: "acme-account:", host: (host: string): string => `acme:${host}` };

export function encryptText(box: SecretBox, text: string, label: string): Encrypted {
  return { sealed: Buffer.from(box.encrypt(Buffer.from(text), label)).toString("base64"), keyId: box.keyId };
}

/** Returns undefined if the value was encrypted with another key or label. */
export function decryptText(box: SecretBox | undefined, { sealed }: Encrypted, label: string): string | undefined {
  const bytes = box?.decrypt(Buffer.from(sealed, "base64"), label);
  return bytes && Buffer.from(bytes).toString();
}
