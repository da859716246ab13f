/** Secret settings are encrypted in the cluster state, because ZooKeeper's files and backups are not. */
import { createCipheriv, createDecipheriv, createHmac } from "node:crypto";
import type { ClusterState } from "@mesolite/membership";
import { derivedKey } from "../machine/derived-secrets.ts";
import { knownKeys } from "../machine/key-generations.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { isSecret } from "./key-rules.ts";

const prefix = "encrypted:";
const nonceBytes = 12;
const tagBytes = 16;

export const hiddenText = "(hidden)";

/**
 * Encrypts a value if it is secret. The nonce is derived from the value, so that stored values can be compared.
 * @param keys undefined on an agent machine, which drops the secret instead
 */
export function encodeValue(keys: ClusterKeys | undefined, key: string, value: string): string {
  if (!isSecret(key, value) && !value.startsWith(prefix)) return value;
  return keys ? encryptValue(keys, value) : prefix;
}

export function encryptValue(keys: ClusterKeys, value: string): string {
  const nonce = createHmac("sha256", derivedKey(keys, "settings-nonces")).update(value).digest().subarray(0, nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", derivedKey(keys, "settings"), nonce);
  return prefix + Buffer.concat([nonce, cipher.update(value), cipher.final(), cipher.getAuthTag()]).toString("base64");
}

export function encodeValues(keys: ClusterKeys | undefined, values: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, encodeValue(keys, key, value)]));
}

export function decodeValue(keys: ClusterKeys, stored: string): string {
  if (!stored.startsWith(prefix)) return stored;
  const value = decrypt(keys, stored);
  if (value === undefined) throw new Error("a setting is encrypted with a key that this master does not have");
  return value;
}

function decrypt(keys: ClusterKeys, stored: string): string | undefined {
  const bytes = Buffer.from(stored.slice(prefix.length), "base64");
  for (const generation of knownKeys(keys)) {
    try {
      const decipher = createDecipheriv("aes-256-gcm", derivedKey(generation, "settings"), bytes.subarray(0, nonceBytes));
      decipher.setAuthTag(bytes.subarray(-tagBytes));
      return Buffer.concat([decipher.update(bytes.subarray(nonceBytes, -tagBytes)), decipher.final()]).toString();
    } catch {
      // The value is from another generation.
    }
  }
  return undefined;
}

/** Returns the state with all encrypted values under the current key, or `state` itself if they already are. */
export function reencrypted(keys: ClusterKeys, state: ClusterState): ClusterState {
  const { settings, notifications } = state;
  const text = JSON.stringify({ settings, notifications }, (_name, stored: unknown) => {
    const value = typeof stored === "string" && stored.startsWith(prefix) ? decrypt(keys, stored) : undefined;
    return value === undefined ? stored : encryptValue(keys, value);
  });
  return text === JSON.stringify({ settings, notifications }) ? state : { ...state, ...(JSON.parse(text) as object) };
}

export function shownValue(stored: string): { readonly value: string; readonly isHidden?: true } {
  return stored.startsWith(prefix) ? { value: hiddenText, isHidden: true } : { value: stored };
}
