/** Reads and replaces the fields of a definition that a path such as `/container/docker/parameters` or `/labels/a.io/b` names. */

/** The name of a variable or label may contain slashes. */
export function keysOfField(path: string): readonly string[] {
  return /^\/(env|labels)\/(.*)$/s.exec(path)?.slice(1) ?? path.split("/").slice(1);
}

export function valueAt(value: unknown, keys: readonly string[]): unknown {
  return keys.reduce(
    (outer, key) =>
      typeof outer === "object" && outer && Object.hasOwn(outer, key) ? (outer as Record<string, unknown>)[key] : undefined,
    value,
  );
}

/** The field must exist. */
export function withValueAt<T>(outer: T, [key, ...rest]: readonly string[], value: unknown): T {
  return key === undefined ? (value as T) : { ...outer, [key]: withValueAt(valueAt(outer, [key]), rest, value) };
}
