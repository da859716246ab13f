export type StartErrorCode =
  /** A flag or an environment variable is invalid, or a file that it names is invalid or unusable. */
  | "invalidConfiguration"
  /** Another process listens on the port. */
  | "addressInUse"
  /** Listening failed for any other reason. */
  | "listenFailed"
  /** Another process has locked the state directory. */
  | "directoryInUse"
  /** The embedded store cannot be opened. */
  | "storeFailed"
  /** The coordination backend rejected the daemon, for example because of its password, an ACL or a quota. */
  | "coordinationFailed";

/** A daemon failed to start, and has released everything that it had opened. The message names the flag and the remedy. */
export class StartError extends Error {
  override readonly name = "StartError";
  readonly exitStatus: number;
  readonly code: StartErrorCode;

  constructor(message: string, exitStatus = 1, code: StartErrorCode = "invalidConfiguration") {
    super(message);
    this.exitStatus = exitStatus;
    this.code = code;
  }
}
