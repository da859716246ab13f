import type { ServerResponse } from "node:http";

/**
 * How long a client may read nothing before its connection is closed. Without this timeout, a client whose kernel still answers
 * TCP window probes could hold the connection forever, along with the state snapshot that its response is generated from.
 */
export const stalledAfterMs = 60_000;

/** Closes the connection if the client reads nothing of its response for `ms`. */
export function closeWhenStalled(response: ServerResponse, ms = stalledAfterMs): void {
  response.setTimeout(ms, () => response.destroy());
}
