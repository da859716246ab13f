import type { IncomingMessage, ServerResponse } from "node:http";

/**
 * Gives a request for a whole address (`GET http://HOST:PORT/path`, as proxies and some clients send it) the form of any other: the path
 * in `url`, and as Host the one of the address, which counts more than the header (RFC 9112, section 3.2.2).
 */
export function toOriginForm(request: IncomingMessage): void {
  const { url = "/" } = request;
  if (url.startsWith("/")) return;
  const [whole = "", host = ""] = /^https?:\/\/(?:[^/?@]*@)?([^/?]+)/i.exec(url) ?? [];
  if (whole === "") return;
  const rest = url.slice(whole.length);
  request.url = rest.startsWith("/") ? rest : `/${rest}`;
  request.headers.host = host;
}

/** Headers that the Mesos APIs interpret. Node.js would join their repeated lines, or keep the first one. */
const singleValueHeaders: ReadonlySet<string> = new Set([
  "accept",
  "accept-encoding",
  "authorization",
  "content-type",
  "message-accept",
  "message-content-type",
  "mesos-stream-id",
]);

/** Uses the last line of a repeated header, as libprocess does. Go clients of Mesos rely on this: they append a second `Accept` line. */
export function useLastHeaderLines({ headers, rawHeaders }: IncomingMessage): void {
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]?.toLowerCase() ?? "";
    if (singleValueHeaders.has(name)) headers[name] = rawHeaders[i + 1];
  }
}

/** Aborted once the answer is sent, or its reader has left before: whoever works for it can stop. */
export function untilAnswered(response: ServerResponse): AbortSignal {
  const over = new AbortController();
  if (response.destroyed || response.closed) over.abort();
  else response.once("close", () => over.abort());
  return over.signal;
}

/** Where a request comes from. A socket for both IPv4 and IPv6 writes an address of IPv4 as one of IPv6, `::ffff:127.0.0.1`. */
export function clientAddress({ socket }: IncomingMessage): string {
  return (socket.remoteAddress ?? "").replace(/^::ffff:(?=\d+\.)/i, "");
}
