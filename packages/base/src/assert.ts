/** A violated invariant: always a bug in Mesolite, never bad input. The runtime exits rather than continue with corrupt state. */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** Throws {@link InvariantError} if `condition` is false. Use it only for bugs; report bad input with a {@link Result}. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** For the default branch of an exhaustive switch. The call fails to compile if a case is missing. */
export function unreachable(value: never): never {
  throw new InvariantError(`unhandled value in a switch statement: ${JSON.stringify(value)}`);
}

/** Returns the value, or throws an {@link InvariantError} that names `what` if the value is missing. */
export function must<T>(value: T | undefined | null, what: string): T {
  if (value === undefined || value === null) throw new InvariantError(`${what} is missing`);
  return value;
}
