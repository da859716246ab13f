/** A problem with certificates, keys or a handshake, with a message for the operator. */
export class TlsProblem extends Error {
  override readonly name = "TlsProblem";
  /** The exit status of a command that fails with this error. */
  readonly exitStatus = 1;
}

/**
 * Returns whether an error is a TlsProblem. It compares the name rather than the class, so that it also matches Node errors whose
 * name and message were rewritten in place.
 */
export function isTlsProblem(error: unknown): error is Error {
  return error instanceof Error && error.name === "TlsProblem";
}
