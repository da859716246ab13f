/** Reads the contents of a store or a backup. Damaged records are skipped, because a restore also repairs a damaged store. */
import { sameBytes } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import { storeKeys } from "../store-keys.ts";

export type Contents = ReadonlyMap<string, Uint8Array>;

export function read<T>(store: Contents, key: string): T | undefined {
  const value = store.get(key);
  try {
    return (value && (JSON.parse(decodeUtf8(value)) as T | null)) ?? undefined;
  } catch {
    return undefined;
  }
}

export function keysWith(store: Contents, prefix: string): readonly string[] {
  return [...store.keys()].filter((key) => key.startsWith(prefix));
}

export function records<T>(store: Contents, prefix: string): readonly T[] {
  return keysWith(store, prefix).flatMap((key) => read<T>(store, key) ?? []);
}

export function isUnchanged(current: Contents, backup: Contents, key: string): boolean {
  const [now, then] = [current.get(key), backup.get(key)];
  return now !== undefined && then !== undefined && sameBytes(now, then);
}

/**
 * Whether the backup is a copy of the current store, as opposed to a store that was lost and replaced by an empty one. The first
 * leader of a store writes this key, and its value never changes.
 */
export function isSameStore(current: Contents, backup: Contents): boolean {
  return isUnchanged(current, backup, storeKeys.healthRecordedAfter);
}
