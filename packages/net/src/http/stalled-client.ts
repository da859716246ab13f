import type { ServerResponse } from "node:http";

/**
 * How long a client may read nothing before its connection is closed. TCP alone does not close the connection as long as the
 * client's kernel answers window probes. Without this timeout, such a client could stay connected forever, and the state snapshot
 * for its response would never be freed.
 */
export const stalledAfterMs = 60_000;

/** Closes the connection if the client reads nothing of its response for `ms`. */
export function closeWhenStalled(response: ServerResponse, ms = stalledAfterMs): void {
  response.setTimeout(ms, () => response.destroy());
}
