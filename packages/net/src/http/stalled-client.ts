import type { ServerResponse } from "node:http";

/**
 * A peer whose kernel keeps answering window probes could otherwise hold the connection, and the snapshot behind its response,
 * forever.
 */
export const stalledAfterMs = 60_000;

/** Closes the connection if the client reads nothing of its response for `ms`. */
export function closeWhenStalled(response: ServerResponse, ms = stalledAfterMs): void {
  response.setTimeout(ms, () => response.destroy());
}
