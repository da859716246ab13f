/**
 * A slice is sent once it has this many characters, which is large enough for an efficient write and takes well under a
 * millisecond to produce.
 */
const sliceChars = 32 * 1024;

/**
 * Lazily joins small strings into slices of at least 32 Ki characters (the last may be shorter). An empty string is passed
 * through so that the writer can yield.
 */
export function* chunked(parts: Iterable<string>): Generator<string, void, undefined> {
  let pending = "";
  for (const part of parts) {
    if (part === "") yield "";
    pending += part;
    if (pending.length < sliceChars) continue;
    yield pending;
    pending = "";
  }
  if (pending !== "") yield pending;
}

/** A complete string is not chunked, so it is sent with a content length. */
export function textBody(text: string | Iterable<string>): string | Iterable<string> {
  return typeof text === "string" ? text : chunked(text);
}

/** Yields a JSON array, one part per item. */
export function* arrayParts<T>(items: Iterable<T>, write: (item: T) => string): Generator<string, void, undefined> {
  let separator = "[";
  for (const item of items) {
    yield separator + write(item);
    separator = ",";
  }
  yield separator === "[" ? "[]" : "]";
}
