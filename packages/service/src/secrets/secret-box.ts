import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  createSecretKey,
  type KeyObject,
  randomBytes,
  timingSafeEqual,
} from "node:crypto";

export const secretKeyBytes = 32;

const cipher = "aes-256-gcm";
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Encrypts secrets before they reach a core and decrypts them when they leave it. As a result, plaintext never appears in
 * anything that a core stores, exposes, sends or records. An encrypted secret consists of a nonce, a tag and the ciphertext.
 */
export class SecretBox {
  readonly #key: KeyObject;
  /** A stable identifier of the key that reveals nothing about it. */
  readonly keyId: string;

  /** @param key must be {@link secretKeyBytes} long */
  constructor(key: Uint8Array) {
    this.#key = createSecretKey(key);
    this.keyId = createHmac("sha256", this.#key).update("mesolite key id").digest("hex").slice(0, 16);
  }

  /** Returns a proof that the sender of a text has the key. */
  sign(text: string): string {
    return createHmac("sha256", this.#key).update(`mesolite signature ${text}`).digest("hex");
  }

  verify(text: string, signature: string): boolean {
    const [expected, given] = [Buffer.from(this.sign(text)), Buffer.from(signature)];
    return expected.length === given.length && timingSafeEqual(expected, given);
  }

  static ofThisProcess(): SecretBox {
    return new SecretBox(randomBytes(secretKeyBytes));
  }

  /**
   * Encrypts a value.
   * @param associatedData the same text is required to decrypt it
   */
  encrypt(value: Uint8Array, associatedData = ""): Uint8Array {
    const nonce = randomBytes(nonceBytes);
    const encryptor = createCipheriv(cipher, this.#key, nonce, { authTagLength: tagBytes }).setAAD(Buffer.from(associatedData));
    const encrypted = [encryptor.update(value), encryptor.final()];
    return Buffer.concat([nonce, encryptor.getAuthTag(), ...encrypted]);
  }

  /** Decrypts a value. Returns undefined if the key or the associated data does not match. */
  decrypt(encrypted: Uint8Array, associatedData = ""): Uint8Array | undefined {
    const [tagAt, valueAt] = [nonceBytes, nonceBytes + tagBytes];
    if (encrypted.length < valueAt) return undefined;
    const decryptor = createDecipheriv(cipher, this.#key, encrypted.subarray(0, tagAt), { authTagLength: tagBytes })
      .setAAD(Buffer.from(associatedData))
      .setAuthTag(encrypted.subarray(tagAt, valueAt));
    try {
      return Buffer.concat([decryptor.update(encrypted.subarray(valueAt)), decryptor.final()]);
    } catch {
      return undefined;
    }
  }
}
