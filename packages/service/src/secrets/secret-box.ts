import { createCipheriv, createDecipheriv, createHmac, createSecretKey, type KeyObject, randomBytes } from "node:crypto";

export const secretKeyBytes = 32;

const cipher = "aes-256-gcm";
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Encrypts secrets before a core hears of them, and decrypts them on their way out: what cores store, show, send each other and record holds no
 * value. Closed ones are a nonce, a tag and the encrypted value.
 */
export class SecretBox {
  readonly #key: KeyObject;
  /** The same for the same key, and nothing that helps to find it. */
  readonly keyId: string;

  /** @param key {@link secretKeyBytes} of them */
  constructor(key: Uint8Array) {
    this.#key = createSecretKey(key);
    this.keyId = createHmac("sha256", this.#key).update("mesolite key id").digest("hex").slice(0, 16);
  }

  static ofThisProcess(): SecretBox {
    return new SecretBox(randomBytes(secretKeyBytes));
  }

  /** @param about belongs to the value: it is opened with the same text only */
  close(value: Uint8Array, about = ""): Uint8Array {
    const nonce = randomBytes(nonceBytes);
    const closing = createCipheriv(cipher, this.#key, nonce, { authTagLength: tagBytes }).setAAD(Buffer.from(about));
    const closed = [closing.update(value), closing.final()];
    return Buffer.concat([nonce, closing.getAuthTag(), ...closed]);
  }

  /** Undefined: this key, or this text, is not what it was closed with. */
  open(closed: Uint8Array, about = ""): Uint8Array | undefined {
    const [tagAt, valueAt] = [nonceBytes, nonceBytes + tagBytes];
    if (closed.length < valueAt) return undefined;
    const opening = createDecipheriv(cipher, this.#key, closed.subarray(0, tagAt), { authTagLength: tagBytes })
      .setAAD(Buffer.from(about))
      .setAuthTag(closed.subarray(tagAt, valueAt));
    try {
      return Buffer.concat([opening.update(closed.subarray(valueAt)), opening.final()]);
    } catch {
      return undefined;
    }
  }
}
