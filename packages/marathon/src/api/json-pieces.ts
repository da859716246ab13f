/** Yields a JSON array one element at a time, so that the server can write a long array without blocking the event loop. */
export function* arrayPieces<T>(items: Iterable<T>, write: (item: T) => string | Iterable<string>): Generator<string> {
  let separator = "[";
  for (const item of items) {
    const pieces = write(item);
    yield separator;
    if (typeof pieces === "string") yield pieces;
    else yield* pieces;
    separator = ",";
  }
  yield separator === "[" ? "[]" : "]";
}

/** Yields the JSON chunks of an object that has one large field. */
export function* objectPieces<Body>(key: keyof Body, value: Iterable<string>): Generator<string> {
  yield `{${JSON.stringify(key)}:`;
  yield* value;
  yield "}";
}
