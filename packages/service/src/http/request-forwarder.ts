/** Forwards a request to another daemon. The caller chooses the headers in both directions, and so decides about credentials. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { isTlsProblem, pipeStreams, type Tls, undiciConnection } from "@mesolite/net";
import type { Pool } from "@mesolite/net/undici-pool";
import type { Dispatcher } from "undici";

type Forwarding = Pick<Dispatcher.RequestOptions, "headersTimeout" | "bodyTimeout" | "signal" | "reset"> & {
  readonly origin: string;
  /** Default: the path and query of the incoming request. */
  readonly path?: string;
  readonly headers: IncomingHttpHeaders;
};

const hopByHop = new Set([
  "connection",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "expect",
]);

const connectErrors = ["ECONNREFUSED", "ETIMEDOUT", "EHOSTUNREACH", "ENETUNREACH", "UND_ERR_CONNECT_TIMEOUT"];
const connectionErrors = new Set<unknown>([...connectErrors, "ECONNRESET", "EPIPE", "UND_ERR_SOCKET"]);
/** The writes that may have reached another daemon. */
const sent = new WeakSet<IncomingMessage>();

export class RequestForwarder {
  readonly #connectTimeoutMs: number;
  readonly #tls: Tls | undefined;
  /**
   * A private pool. Once `fetch` has been called, undici's global one is Node's built-in one, which may treat a truncated response
   * as complete.
   */
  #pool: Promise<Pool> | undefined;

  /** @param tls default: the TLS settings of the process */
  constructor(connectTimeoutMs: number, tls?: Tls) {
    this.#connectTimeoutMs = connectTimeoutMs;
    this.#tls = tls;
  }

  /**
   * Streams the request's body. The caller must pass the result to `relayResponse` or `discardResponse`. After an error for which
   * `isRepeatable` is true, the request can be sent again.
   */
  async send(incoming: IncomingMessage, forwarding: Forwarding): Promise<Dispatcher.ResponseData> {
    // Loaded lazily, because undici makes up half of a master's code and many daemons never forward a request.
    this.#pool ??= import("@mesolite/net/undici-pool").then(({ openPools }) =>
      openPools({ connect: undiciConnection(this.#connectTimeoutMs, { tls: this.#tls }) }),
    );
    const { method = "GET", url = "/" } = incoming;
    return (await this.#pool).request({
      method,
      path: url,
      body: mayHaveBody(incoming) ? lazyBody(incoming) : null,
      ...forwarding,
    });
  }

  async close(): Promise<void> {
    await (await this.#pool)?.destroy();
  }
}

/** Leaves the request untouched until there is a connection, because undici destroys the body of a request that fails. */
function lazyBody(incoming: IncomingMessage): Readable {
  async function* chunks(): AsyncGenerator<Buffer> {
    sent.add(incoming);
    yield* incoming;
  }
  return Readable.from(chunks(), { objectMode: false });
}

/** Whether the connection failed, and the request is a read or no byte of it was sent. */
export function isRepeatable(incoming: IncomingMessage, error: unknown): boolean {
  // A daemon that stops during a handshake causes a TLS problem.
  return !sent.has(incoming) && (isTlsProblem(error) || connectionErrors.has((error as { code?: unknown }).code));
}

export function isConnectError(error: unknown): boolean {
  return connectErrors.includes((error as { code?: string }).code ?? "");
}

/** Streams a response with backpressure. If either side closes early, the other is closed too, so the client sees a truncation. */
export function relayResponse(
  upstream: Dispatcher.ResponseData,
  response: ServerResponse,
  headers: IncomingHttpHeaders = forwardedHeaders(upstream.headers),
): void {
  try {
    response.writeHead(upstream.statusCode, headers);
  } catch (error) {
    discardResponse(upstream);
    throw error;
  }
  pipeStreams([upstream.body, response]);
}

export function discardResponse({ body }: Dispatcher.ResponseData): void {
  body.on("error", () => {}).destroy();
}

/** Removes the hop-by-hop headers. @param allowed if given, all other headers are removed too */
export function forwardedHeaders(headers: IncomingHttpHeaders, allowed?: readonly string[]): IncomingHttpHeaders {
  const isKept = (name: string): boolean => !hopByHop.has(name) && (allowed?.includes(name) ?? true);
  return Object.fromEntries(Object.entries(headers).filter(([name, value]) => value !== undefined && isKept(name)));
}

export function mayHaveBody({ method }: IncomingMessage): boolean {
  return method !== "GET" && method !== "HEAD";
}
