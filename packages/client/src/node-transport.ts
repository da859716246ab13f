import { openUrl, type Tls } from "@mesolite/net";
import type { Transport } from "./transport.ts";

/**
 * The transport for Node.js. It applies the TLS settings of the process (MESOLITE_CA_FILE, LIBPROCESS_SSL_*). It returns
 * redirects instead of following them, so that the client learns which server is the leader.
 */
export const nodeTransport: Transport = nodeTransportWith(undefined);

/** Like {@link nodeTransport}, with other TLS settings than those of the process. */
export function nodeTransportWith(tls: Tls | undefined, { reusesRecent = false } = {}): Transport {
  return async ({ method, url, headers, body, signal, timeoutMs, isRepeatable, onAccepted }) => {
    const silenceMs = 2 * timeoutMs; // The client's own timer must expire first, so that the error has the code `timeout`.
    const response = await openUrl(url, {
      method,
      headers,
      json: body,
      signal,
      silenceMs,
      maxRedirects: 0,
      tls,
      isRepeatable,
      reusesRecent,
      onAccepted,
    });
    response.on("error", () => {}); // Ignore the error that occurs when the client aborts an unread response. Code that reads the body still receives the error.
    return {
      status: response.statusCode ?? 0,
      headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, value?.toString()])),
      body: response,
    };
  };
}
