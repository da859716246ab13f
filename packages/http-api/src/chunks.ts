/**
 * The minimum size of a slice in characters. It is large enough for an efficient write, and a slice of this size takes well under
 * a millisecond to produce.
 */
const sliceChars = 32 * 1024;

/**
 * Lazily joins small strings into slices of at least 32 Ki characters (the last may be shorter). An empty string is passed
 * through, as a signal that the response writer may yield to the event loop.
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

/**
 * Joins the strings of an iterable into slices (see `chunked`). A single string is returned unchanged, so that it is sent with a
 * Content-Length.
 */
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
