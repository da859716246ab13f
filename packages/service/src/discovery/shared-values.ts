/** Enough for the IDs and host names of 30,000 agents. A larger map would block the event loop while it grows. */
const maxEntries = 65_536;
/** Longer values are rarely repeated. */
const maxKeyChars = 256;

/**
 * Interns immutable values, so that a million instances share one copy of what they have in common. The pool is emptied when it is
 * full, which costs only some duplicates.
 */
export class SharedValues<Value> {
  readonly #values = new Map<string, Value>();

  get(key: string): Value | undefined {
    return this.#values.get(key);
  }

  /** Returns `value`, and keeps it for later calls of `get` if the limits allow. */
  add(key: string, value: Value): Value {
    if (key.length > maxKeyChars) return value;
    if (this.#values.size === maxEntries) this.#values.clear();
    this.#values.set(key, value);
    return value;
  }
}

const texts = new SharedValues<string>();
const objects = new SharedValues<object>();

/** Returns the shared copy of a string. */
export function sharedText(text: string): string {
  return texts.get(text) ?? texts.add(text, text);
}

/** Returns the shared copy of a JSON object or array. The caller must not modify it. */
export function sharedJson<Value extends object>(value: Value): Value {
  const key = JSON.stringify(value);
  return (objects.get(key) ?? objects.add(key, value)) as Value;
}
