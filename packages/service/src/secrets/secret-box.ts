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
  #key: KeyObject;
  #verifying: readonly KeyObject[];
  #decrypting: readonly KeyObject[];
  #keyIds: readonly [string, ...string[]];

  /**
   * Each key must be {@link secretKeyBytes} long.
   * @param key encrypts and signs
   * @param others verify and decrypt
   * @param retired only decrypt; oldest first
   */
  constructor(key: Uint8Array, others: readonly Uint8Array[] = [], retired: readonly Uint8Array[] = []) {
    this.#key = createSecretKey(key);
    this.#verifying = [this.#key, ...others.map((one) => createSecretKey(one))];
    this.#decrypting = [...this.#verifying, ...retired.toReversed().map((one) => createSecretKey(one))];
    this.#keyIds = [idOf(this.#key), ...this.#decrypting.slice(1).map(idOf)];
  }

  /** A stable identifier of the key that encrypts. It reveals nothing about the key, and can change at any `await`. */
  get keyId(): string {
    return this.#keyIds[0];
  }

  /** Identifies all keys that decrypt, starting with `keyId`. It is the same array until the keys change. */
  get keyIds(): readonly string[] {
    return this.#keyIds;
  }

  useKeysOf(other: SecretBox): void {
    this.#key = other.#key;
    this.#verifying = other.#verifying;
    this.#decrypting = other.#decrypting;
    this.#keyIds = other.#keyIds;
  }

  /** Returns a proof that the sender of a text has the key. */
  sign(text: string): string {
    return signatureOf(this.#key, text);
  }

  verify(text: string, signature: string): boolean {
    return this.#verifying.some((key) => {
      const [expected, given] = [Buffer.from(signatureOf(key, text)), Buffer.from(signature)];
      return expected.length === given.length && timingSafeEqual(expected, given);
    });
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
    return decryptWith(this.#decrypting, encrypted, associatedData);
  }

  /** Converts a ciphertext in Base64 to the current key. Returns undefined if it has that key already, or cannot be decrypted. */
  reencrypt(base64: string, associatedData: string): string | undefined {
    const encrypted = Buffer.from(base64, "base64");
    const value = !decryptWith([this.#key], encrypted, associatedData) && this.decrypt(encrypted, associatedData);
    return value ? Buffer.from(this.encrypt(value, associatedData)).toString("base64") : undefined;
  }
}

function idOf(key: KeyObject): string {
  return createHmac("sha256", key).update("mesolite key id").digest("hex").slice(0, 16);
}

function signatureOf(key: KeyObject, text: string): string {
  return createHmac("sha256", key).update(`mesolite signature ${text}`).digest("hex");
}

function decryptWith(keys: readonly KeyObject[], encrypted: Uint8Array, associatedData: string): Uint8Array | undefined {
  const [tagAt, valueAt] = [nonceBytes, nonceBytes + tagBytes];
  if (encrypted.length < valueAt) return undefined;
  for (const key of keys) {
    const decryptor = createDecipheriv(cipher, key, encrypted.subarray(0, tagAt), { authTagLength: tagBytes })
      .setAAD(Buffer.from(associatedData))
      .setAuthTag(encrypted.subarray(tagAt, valueAt));
    try {
      return Buffer.concat([decryptor.update(encrypted.subarray(valueAt)), decryptor.final()]);
    } catch {
      // A ciphertext does not name its key, so try the next one.
    }
  }
  return undefined;
}
