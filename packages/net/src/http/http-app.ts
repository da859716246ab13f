import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { HttpResponse, taken } from "./http-response.ts";

export interface HttpRequest {
  readonly method: string;
  /** The path as received: still percent-encoded, without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** The decoded route parameters. The remainder of a `*` route is in `params["*"]`. */
  readonly params: Readonly<Record<string, string | undefined>>;
  readonly headers: IncomingMessage["headers"];
  readonly remoteAddress: string;
  /** The authenticated principal, if the app requires authentication. */
  readonly principal?: string | undefined;
  /**
   * Reads the whole body.
   * @throws HttpError 413 above the limit, 400 if the client disconnected
   */
  readBody(maxBytes?: number): Promise<Uint8Array>;
  /**
   * The underlying Node.js objects. To send a stream or another response that {@link HttpResponse} cannot express, a handler uses
   * `raw` and `response` directly, and returns {@link taken}.
   */
  readonly raw: IncomingMessage;
  readonly response: ServerResponse;
}

export type Handler = (request: HttpRequest) => HttpResponse | typeof taken | Promise<HttpResponse | typeof taken>;

/** An error that a handler throws to respond with the API's error page. */
export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  readonly headers: Readonly<Record<string, string>> | undefined;

  constructor(status: number, message: string, headers?: Readonly<Record<string, string>>) {
    super(message);
    this.status = status;
    this.headers = headers;
  }
}

export interface HttpAppOptions {
  /** Formats an error for this API: text for Mesos, `{message}` for Marathon. */
  readonly errorPage: (error: HttpError, path: string) => HttpResponse;
  /** The body size limit for routes that do not set their own. Default 64 MiB. */
  readonly maxBodyBytes?: number;
  /** Runs before routing, and rejects a request by returning a response. See `originGuard`. */
  readonly guard?: (request: IncomingMessage) => HttpResponse | undefined;
  /** Added to every response, except those that a handler writes itself. */
  readonly headers?: (request: IncomingMessage) => Readonly<Record<string, string>>;
  /** Called when a handler throws anything other than an HttpError. The client gets a 500. */
  readonly onBug?: (error: unknown, path: string) => void;
  /** Whether responses may be compressed with gzip. Default true. */
  readonly gzip?: boolean;
}

export interface HttpApp {
  /**
   * Adds a route. The most specific matching route handles a request, regardless of the order in which routes were added.
   * @param methods "*" matches all methods
   * @param path in `/v2/tasks/:id`, `:id` matches any one segment; `/v2/apps/*` matches everything below `/v2/apps/`
   */
  route(methods: string | readonly string[], path: string, handler: Handler): void;
  /** The request listener to pass to `http.createServer` or a LibprocessNode. */
  readonly listener: RequestListener;
}
