/** The server's error numbers (KeeperException.Code in Apache ZooKeeper). */
const byNumber: ReadonlyMap<number, ServerErrorCode> = new Map([
  [-1, "SystemError"],
  [-2, "RuntimeInconsistency"],
  [-3, "DataInconsistency"],
  [-4, "ConnectionLoss"],
  [-5, "MarshallingError"],
  [-6, "Unimplemented"],
  [-7, "OperationTimeout"],
  [-8, "BadArguments"],
  [-12, "UnknownSession"],
  [-13, "NewConfigNoQuorum"],
  [-14, "ReconfigInProgress"],
  [-100, "ApiError"],
  [-101, "NoNode"],
  [-102, "NoAuth"],
  [-103, "BadVersion"],
  [-108, "NoChildrenForEphemerals"],
  [-110, "NodeExists"],
  [-111, "NotEmpty"],
  [-112, "SessionExpired"],
  [-113, "InvalidCallback"],
  [-114, "InvalidAcl"],
  [-115, "AuthFailed"],
  [-118, "SessionMoved"],
  [-119, "NotReadOnly"],
  [-120, "EphemeralOnLocalSession"],
  [-121, "NoWatcher"],
  [-122, "RequestTimeout"],
  [-123, "ReconfigDisabled"],
  [-124, "SessionClosedRequireSaslAuth"],
  [-125, "QuotaExceeded"],
  [-127, "Throttled"],
]);

export type ServerErrorCode =
  | "SystemError"
  | "RuntimeInconsistency"
  | "DataInconsistency"
  | "ConnectionLoss"
  | "MarshallingError"
  | "Unimplemented"
  | "OperationTimeout"
  | "BadArguments"
  | "UnknownSession"
  | "NewConfigNoQuorum"
  | "ReconfigInProgress"
  | "ApiError"
  | "NoNode"
  | "NoAuth"
  | "BadVersion"
  | "NoChildrenForEphemerals"
  | "NodeExists"
  | "NotEmpty"
  | "SessionExpired"
  | "InvalidCallback"
  | "InvalidAcl"
  | "AuthFailed"
  | "SessionMoved"
  | "NotReadOnly"
  | "EphemeralOnLocalSession"
  | "NoWatcher"
  | "RequestTimeout"
  | "ReconfigDisabled"
  | "SessionClosedRequireSaslAuth"
  | "QuotaExceeded"
  | "Throttled";

export type ZooKeeperErrorCode =
  | ServerErrorCode
  /** A write was sent but got no response, so it may or may not have been applied. Check before retrying. */
  | "OutcomeUnknown"
  /** The request timed out or lost its connection before it was sent, so it was not applied. */
  | "NotSent"
  /** The request queue or the watch table is full. The request was not applied. */
  | "QueueFull"
  /** The request or the response exceeds the frame limit. An oversized request was not applied. */
  | "FrameTooLarge"
  /** The client was closed. The request was not applied. */
  | "Closed"
  /** The server returned an error number that this client does not know. */
  | "UnknownServerError";

/** Maps a server error number to its name, or to "UnknownServerError" for numbers from newer versions. */
export function errorCodeOf(number: number): ZooKeeperErrorCode {
  return byNumber.get(number) ?? "UnknownServerError";
}

/** A failed request. "ConnectionLoss" is only used for reads, which are safe to retry. */
export class ZooKeeperError extends Error {
  override readonly name = "ZooKeeperError";
  readonly code: ZooKeeperErrorCode;
  /** The affected node, with the path that the caller used. */
  readonly path: string | undefined;
  /** For a multi, the 0-based index of the rejected operation. None of the operations were applied. */
  readonly index: number | undefined;

  constructor(code: ZooKeeperErrorCode, message: string, about: { path?: string; index?: number } = {}) {
    super(message);
    this.code = code;
    this.path = about.path;
    this.index = about.index;
  }
}

/** True when `error` is a {@link ZooKeeperError} with one of `codes`. */
export function isZooKeeperError(error: unknown, ...codes: readonly ZooKeeperErrorCode[]): error is ZooKeeperError {
  return error instanceof ZooKeeperError && (codes.length === 0 || codes.includes(error.code));
}
