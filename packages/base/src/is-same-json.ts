type Fields = Readonly<Record<string, unknown>>;

/** Compares JSON values, several times faster than `isDeepStrictEqual`. A field that is undefined counts as missing. */
export function isSameJson(first: unknown, second: unknown): boolean {
  if (first === second) return true;
  if (typeof first !== "object" || typeof second !== "object" || first === null || second === null) return false;
  if (Array.isArray(first) && Array.isArray(second))
    return first.length === second.length && first.every((item, index) => isSameJson(item, second[index]));
  if (Array.isArray(first) || Array.isArray(second)) return false;
  for (const key in first) if (!isSameJson((first as Fields)[key], (second as Fields)[key])) return false;
  for (const key in second) if ((first as Fields)[key] === undefined && (second as Fields)[key] !== undefined) return false;
  return true;
}
