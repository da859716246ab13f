/** An error in decoding a message from bytes or JSON, or in encoding it. */
export class WireError extends Error {
  override readonly name = "WireError";
  /** The description of the error, without its location. */
  readonly reason: string;
  /** Offset in the input at which reading stopped; undefined for JSON and for encoding. */
  readonly offset: number | undefined;
  /** The field being read, such as `offers[3].resources[0].scalar`; "" for the message itself. */
  readonly path: string;

  constructor(reason: string, location: { offset?: number | undefined; path?: string | undefined; message?: string } = {}) {
    super(describe(reason, location));
    this.reason = reason;
    this.offset = location.offset;
    this.path = location.path ?? "";
  }
}

function describe(
  reason: string,
  location: { offset?: number | undefined; path?: string | undefined; message?: string },
): string {
  const field = location.path ? ` in field '${location.path}'` : "";
  const owner = location.message === undefined ? "" : ` of ${location.message}`;
  const at = location.offset === undefined ? "" : ` at byte ${location.offset}`;
  return `${reason}${field}${owner}${at}`;
}

/** Returns the error that generated encoders throw. The codec catches it and lists all missing fields. */
export function missing(): WireError {
  return new WireError("Missing required fields");
}
