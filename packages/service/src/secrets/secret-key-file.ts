import { randomBytes } from "node:crypto";
import { existsSync, linkSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { errorMessage, isOutOfSpace } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { reloadingFile, watchSetting } from "../auth/reloading.ts";
import { canOthersRead } from "../flags/credentials-flag.ts";
import { SecretBox, secretKeyBytes } from "./secret-box.ts";

/** @throws an error that describes the problem without revealing the file's contents */
export function readSecretKey(path: string, log: Log): SecretBox {
  const box = new SecretBox(...parseSecretKeys(readFileSync(path)));
  warnIfReadable(path, log);
  return box;
}

/** Like `readSecretKey`, but the keys follow the file. That happens on a timer, so that an idle standby sees each step of a rotation. */
export function reloadingSecretKey(path: string, log: Log): SecretBox {
  let keyIdInUse: string | undefined;
  const read = (): SecretBox => {
    try {
      const next = new SecretBox(...parseSecretKeys(readFileSync(path)));
      if (keyIdInUse !== undefined && !next.keyIds.includes(keyIdInUse))
        throw new Error(`the key in use (ID ${keyIdInUse}) is missing; keep it in "keys" or "retired"`);
      warnIfReadable(path, log);
      keyIdInUse = next.keyId;
      return next;
    } catch (error) {
      throw keyIdInUse === undefined ? error : new Error(`${path}: ${errorMessage(error)}`);
    }
  };
  const file = reloadingFile(path, read, log);
  const box = file.current;
  watchSetting(file, (next) => box.useKeysOf(next));
  return box;
}

function warnIfReadable(path: string, log: Log): void {
  if (canOthersRead(path))
    log.warn(`${path}: every user of this machine can read the key that decrypts all secrets; run \`chmod 600 ${path}\``);
}

/** Parses the content of a key file: one raw key, or several in JSON. @throws an error that does not quote the content */
export function parseSecretKeys(content: Buffer): [key: Buffer, others: Buffer[], retired: Buffer[]] {
  if (content.length === secretKeyBytes) return [content, [], []];
  const text = content.toString().trim();
  if (!text.startsWith("{")) {
    const example = `Generate a key with \`head -c ${secretKeyBytes} /dev/urandom > FILE\``;
    throw new Error(`the key must be ${secretKeyBytes} bytes long, but the file has ${content.length} bytes. ${example}`);
  }
  const invalid = new Error(
    `expected {"keys": [KEY, ...], "retired": [KEY, ...]}, where KEY is ${secretKeyBytes} bytes in Base64`,
  );
  const decode = (list: unknown): Buffer[] => {
    if (!Array.isArray(list) || !list.every((one) => typeof one === "string" && /^[\w+/-]{43}=?$/.test(one))) throw invalid;
    return list.map((one: string) => Buffer.from(one, "base64"));
  };
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(text) as typeof fields;
  } catch {
    throw invalid;
  }
  const { keys, retired = [], ...unknown } = fields;
  const [key, ...others] = decode(keys);
  if (!key || Object.keys(unknown).length > 0) throw invalid;
  return [key, others, decode(retired)];
}

/** Reads the key file. If it does not exist, creates it atomically and makes it readable only by the current user. */
export function loadOrCreateSecretKey(path: string, log: Log): SecretBox {
  if (existsSync(path)) return readSecretKey(path, log);
  const key = randomBytes(secretKeyBytes);
  try {
    writeKey(path, key, linkSync);
  } catch (error) {
    if (isOutOfSpace(error)) return new BoxWithUnsavedKey(path, key, log);
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  return readSecretKey(path, log);
}

function writeKey(path: string, key: Uint8Array, publish: (draft: string, path: string) => void): void {
  const draft = `${path}.${process.pid}.draft`;
  try {
    writeFileSync(draft, key, { mode: 0o600, flush: true });
    publish(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}

/**
 * A SecretBox whose key could not be saved yet, because the disk was full at the first start. The key is saved before it is used
 * to encrypt a secret. While the disk is full, new secrets and tasks are rejected.
 */
class BoxWithUnsavedKey extends SecretBox {
  readonly #path: string;
  readonly #log: Log;
  #unsaved: Uint8Array | undefined;

  constructor(path: string, key: Uint8Array, log: Log) {
    super(key);
    this.#path = path;
    this.#log = log;
    this.#unsaved = key;
  }

  override encrypt(value: Uint8Array, associatedData?: string): Uint8Array {
    try {
      // Overwriting an existing key file is safe. This process now holds the directory's lock, so a key that another process left
      // there has never been used.
      if (this.#unsaved) writeKey(this.#path, this.#unsaved, renameSync);
      this.#unsaved = undefined;
    } catch (error) {
      this.#log.error(`Failed to save the secret key to ${this.#path}: ${errorMessage(error)}`);
    }
    return super.encrypt(value, associatedData);
  }
}
