import { hexText } from "./hex-text.ts";

/**
 * Serializes a value so that equal data always gives equal text. Object members are sorted by name, and undefined members are
 * omitted. Bytes are written as hexadecimal. Maps and Sets keep their iteration order, because it is significant. The output is
 * meant for hashing and cannot be parsed.
 */
export function canonicalText(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
  if (value instanceof Uint8Array) return `x${hexText(value)}`;
  if (value instanceof Map)
    return `{${[...value].map(([key, item]) => `${canonicalText(key)}=>${canonicalText(item)}`).join(",")}}`;
  if (Array.isArray(value) || isIterable(value)) return `[${[...value].map(canonicalText).join(",")}]`;
  const members = Object.entries(value).filter(([, item]) => item !== undefined);
  members.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${members.map(([key, item]) => `${JSON.stringify(key)}:${canonicalText(item)}`).join(",")}}`;
}

function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}
