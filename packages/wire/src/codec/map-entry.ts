import type { Reader } from "./reader.ts";

const keyTag = 10;
const valueTag = 18;

interface Entry<V> {
  readonly key: string;
  readonly value: V;
}

/** Reads one entry of a map of messages. An entry without a value yields an empty message. */
export function readEntry<V>(r: Reader, read: (r: Reader, into?: V) => V): Entry<V> {
  const outer = r.open();
  let key = "";
  let value: V | undefined;
  while (r.pos < r.end) {
    const tag = r.tag();
    if (tag === keyTag) key = r.string();
    else if (tag === valueTag) {
      const entryEnd = r.open();
      value = read(r, value);
      r.close(entryEnd);
    } else r.skip(tag);
  }
  // If the entry has no value, decode the value from the remaining input, which is empty. This yields an empty message and
  // reports its required fields as missing.
  value ??= read(r);
  r.close(outer);
  return { key, value };
}

export function readTextEntry(r: Reader): Entry<string> {
  const outer = r.open();
  let key = "";
  let value = "";
  while (r.pos < r.end) {
    const tag = r.tag();
    if (tag === keyTag) key = r.string();
    else if (tag === valueTag) value = r.string();
    else r.skip(tag);
  }
  r.close(outer);
  return { key, value };
}

/** A plain assignment to "__proto__" would change the record's prototype. */
export function setEntry<V>(record: Record<string, V>, { key, value }: Entry<V>): void {
  if (key !== "__proto__") record[key] = value;
  else Object.defineProperty(record, key, { value, enumerable: true, writable: true, configurable: true });
}
