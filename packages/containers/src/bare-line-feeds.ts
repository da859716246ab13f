import type { IncomingMessage } from "node:http";

/**
 * Node's lenient HTTP parser misses the end of a chunked response whose lines end with a bare LF, because it waits for one more
 * LF. This function supplies that LF when the server closes the connection. A response that was truncated elsewhere stays
 * incomplete.
 */
export function endWithBareLineFeeds({ headers, socket }: IncomingMessage): void {
  if (!/\bchunked$/i.test(headers["transfer-encoding"] ?? "")) return;
  socket.prependOnceListener("end", () => void socket.emit("data", Buffer.from("\n")));
}
