import { type ClusterErrorCode, clusterErrorStatuses } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import type { Refusal } from "@mesolite/membership";
import { HttpError } from "@mesolite/net";

/** An expected failure. A route that throws it responds with `{ code, message }`, and a command prints the message. */
export class ClusterError extends HttpError {
  readonly code: ClusterErrorCode;

  constructor(code: ClusterErrorCode, message: string) {
    super(clusterErrorStatuses[code], message);
    this.code = code;
  }
}

/** @throws ClusterError if the result is a refusal */
export function orThrow<T>(result: Result<T, Refusal>): T {
  if (!result.ok) throw new ClusterError(result.error.code, result.error.message);
  return result.value;
}
