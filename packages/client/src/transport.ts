/** Sends one HTTP request, and resolves when the response headers have arrived. It may follow redirects or return them. */
export type Transport = (request: TransportRequest) => Promise<TransportResponse>;

export type Method = "GET" | "POST" | "PUT" | "DELETE";

export interface TransportRequest {
  readonly method: Method;
  /** Contains no credentials. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  /** Aborts the request, and also the body of its response. The client uses it for timeouts. */
  readonly signal: AbortSignal;
  /** The longest idle time that the client allows. A transport with a timeout of its own must not use a shorter one. */
  readonly timeoutMs: number;
  /** Whether the transport may send the request again, if the server has closed an idle connection. */
  readonly isRepeatable?: boolean | undefined;
  /** Called when the server's machine has accepted a new TCP connection, which it also does while the server is busy. */
  readonly onAccepted?: (() => void) | undefined;
}

export interface TransportResponse {
  readonly status: number;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: AsyncIterable<Uint8Array>;
}

/**
 * The transport for browsers. Node.js programs should use `nodeTransport` instead, because `fetch` follows redirects itself and
 * drops the credentials on a redirect to another origin.
 */
export const fetchTransport: Transport = async ({ method, url, headers, body, signal }) => {
  // oxlint-disable-next-line unicorn/no-invalid-fetch-options -- the method is a parameter, and a GET has no body.
  const response = await fetch(url, { method, headers, body: body ?? null, signal });
  const received: Record<string, string> = {};
  response.headers.forEach((value, name) => (received[name] = value));
  return { status: response.status, headers: received, body: chunksOf(response) };
};

/** Reads the body with a reader, because Safari cannot iterate over a ReadableStream. */
async function* chunksOf({ body }: Response): AsyncGenerator<Uint8Array> {
  const reader = body?.getReader();
  for (let next = await reader?.read(); next && !next.done; next = await reader?.read()) yield next.value as Uint8Array;
}
