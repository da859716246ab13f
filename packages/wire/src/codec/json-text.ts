import { encodeBase64 } from "./base64.ts";

/**
 * Formats a double as Mesos does: the shortest text that parses back to the same number and is recognizable as a double
 * (`4096.0`, `0.5`, `1e21`). Infinity and NaN become strings, which Mesos also accepts.
 */
export function jsonDouble(value: number): string {
  if (Number.isInteger(value)) {
    if (Object.is(value, -0)) return "-0.0";
    return Math.abs(value) < 1e21 ? `${value}.0` : String(value).replace("+", "");
  }
  return Number.isFinite(value) ? String(value) : `"${value}"`;
}

/** Prints the exact digits. Above 2^53, `String` prints only enough digits to identify the double. */
export function jsonInt64(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  return value >= 2 ** 63 ? "9223372036854775807" : String(BigInt(Math.trunc(value)));
}

export function jsonUint64(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  return value >= 2 ** 64 ? "18446744073709551615" : String(BigInt(Math.trunc(value)));
}

export function jsonBytes(bytes: Uint8Array): string {
  return `"${encodeBase64(bytes)}"`;
}

/** Returns a JSON array of the items, each formatted by `one`. */
export function jsonArray<T>(items: readonly T[], one: (item: T) => string): string {
  let text = "[";
  for (let i = 0; i < items.length; i++) {
    if (i > 0) text += ",";
    text += one(items[i] as T);
  }
  return `${text}]`;
}

export function jsonMap<T>(entries: Readonly<Record<string, T>>, one: (value: T) => string): string {
  let text = "{";
  for (const key of Object.keys(entries)) {
    if (text.length > 1) text += ",";
    text += `${JSON.stringify(key)}:${one(entries[key] as T)}`;
  }
  return `${text}}`;
}

export const jsonString: (value: string) => string = JSON.stringify;
export const jsonPlain: (value: number | boolean) => string = String;

export function hasEntries(map: object): boolean {
  for (const key in map) if (Object.hasOwn(map, key)) return true;
  return false;
}
