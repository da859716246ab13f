/** A problem with certificates, keys or a handshake, with a message for the operator. */
export class TlsProblem extends Error {
  override readonly name = "TlsProblem";
  /** The exit status of a command that fails with this error. */
  readonly exitStatus = 1;
}

/** Checks by name, so that it also matches Node errors that were given a readable message in place. */
export function isTlsProblem(error: unknown): error is Error {
  return error instanceof Error && error.name === "TlsProblem";
}
