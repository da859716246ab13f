import { ClientError, type ClientOptions, fetchTransport, type Transport } from "@mesolite/client";
import { messages } from "./messages.ts";
import { takePrefetched } from "./prefetch.ts";

/** CSRF header: cross-origin pages cannot set it, even behind a proxy. */
export const csrfHeader = { "X-Mesolite-Page": "1" };

/** The request timeout, which is long enough for a busy server. Leaving the page cancels a request earlier. */
const timeoutMs = 300_000;

let cancellation = new AbortController();

/**
 * Aborts the requests that are in progress, so that none of them is sent when a stalled network recovers. This includes reads,
 * because an action may be waiting for one before it writes.
 */
export function cancelRequests(): void {
  cancellation.abort();
  cancellation = new AbortController();
}

/** Returns a signal that also aborts with the next `cancelRequests`. */
export function untilCancelled(...signals: readonly AbortSignal[]): AbortSignal {
  // oxlint-disable-next-line no-restricted-properties -- none of the signals is a timeout, and this runs in a browser.
  return AbortSignal.any([...signals, cancellation.signal]);
}

const transport: Transport = async (request) => {
  const prefetched = request.method === "GET" ? takePrefetched(request.url) : undefined;
  if (!prefetched) return fetchTransport({ ...request, signal: untilCancelled(request.signal) });
  const { status, text } = await prefetched;
  async function* body(): AsyncGenerator<Uint8Array> {
    yield new TextEncoder().encode(text);
  }
  return { status, headers: {}, body: body() };
};

/** The options of a client for the server that serves this page. @param url relative to the page */
export function clientOptions(url: string): ClientOptions {
  return { url, transport, timeoutMs, writeHeaders: csrfHeader };
}

/** The HTTP status of a failed request: 0 if no response arrived, and undefined for any other error. */
export function statusOf(error: unknown): number | undefined {
  return error instanceof ClientError ? error.status : undefined;
}

/** The message of an error, followed by a line for each detail that Marathon sent. */
export function errorText(error: Error): string {
  if ([error, error.cause].some((one) => one instanceof DOMException && one.name === "AbortError")) return messages.cancelled;
  if (!(error instanceof ClientError)) return error.message;
  if (error.code === "timeout" || error.code === "unreachable") return messages.noResponse;
  const { details = [] } = error;
  const lines = typeof details === "string" ? [details] : details.map(({ path, errors }) => `${path}: ${errors.join(", ")}`);
  return [error.message, ...lines].join("\n");
}
