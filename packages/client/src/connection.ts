import { ClientError, type ErrorContext, responseError, type Service, transportError } from "./client-error.ts";
import type { TimeoutBackoff } from "./timeout-backoff.ts";
import { fetchTransport, type Method, type Transport, type TransportResponse } from "./transport.ts";

export interface ClientOptions {
  /**
   * The base URL of the server, or the base URLs of all servers in a high-availability setup, in any order. A URL may have a path
   * prefix. It may also contain credentials (`NAME:PASSWORD@` or `:TOKEN@`), which take precedence over the options below. In a
   * browser, a URL may be relative.
   */
  readonly url: string | readonly string[];
  /** Called before each request. If it returns another array than before, those URLs replace `url`. An empty array is ignored. */
  readonly latestUrls?: (() => readonly string[]) | undefined;
  /** For HTTP basic authentication. */
  readonly credential?: { readonly principal: string; readonly secret: string } | undefined;
  /**
   * A bearer token, used instead of `credential`. If this is a function, it is called for every request, so it can renew the
   * token.
   */
  readonly token?: string | (() => string) | undefined;
  /** Idle timeout in milliseconds, after which the request fails with the code `timeout`. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Added to every request except GET requests, for example a CSRF header. */
  readonly writeHeaders?: Readonly<Record<string, string>> | undefined;
  readonly transport?: Transport | undefined;
  /** Chooses the server for each request, instead of trying the URLs in order. */
  readonly locator?: ServerLocator | undefined;
}

export interface ServerLocator {
  /** Returns the base URL of the server for the next attempt. It may contain credentials. */
  locate(): Promise<string>;
  /** Replaces `locate` for the first attempt of a read. It may call `send` for several servers, and abort those that it gives up. */
  read?<T>(send: (url: string, signal?: AbortSignal) => Promise<T>): Promise<T>;
  /** Decides whether to repeat a request after a transient error. It is called only if repeating the request is safe. */
  shouldRetry(error: ClientError, retries: number): Promise<boolean>;
}

export interface CallOptions {
  /** Aborts the request. The call then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** For a request that is repeated in a loop. */
export interface RepeatedCallOptions extends CallOptions {
  /** Extends the time for the response headers while the servers are slow. */
  readonly backoff?: TimeoutBackoff | undefined;
}

/** The query parameters of a request. A list value repeats the parameter, and `undefined` omits it. */
export type Query = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

export interface RequestOptions extends RepeatedCallOptions {
  readonly query?: Query | undefined;
  /**
   * The request body, which is sent as JSON. A string is taken to be JSON text and is sent unchanged, so that the server can
   * report the position of a syntax error.
   */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Whether the request changes nothing, and may therefore be repeated on another server. Default: true for GET. */
  readonly isReadOnly?: boolean | undefined;
  /** Replaces `timeoutMs` once the response headers have arrived. */
  readonly bodyTimeoutMs?: number | undefined;
  /** Replaces `bodyTimeoutMs` for the first chunk of the body. */
  readonly firstChunkTimeoutMs?: number | undefined;
}

export interface JsonResponse<T> extends Omit<TransportResponse, "body"> {
  /** Undefined if the response to a write is empty. */
  readonly body: T;
}

/** A response whose body is still arriving. The caller must iterate over the body; leaving the loop closes the connection. */
export interface OpenResponse extends TransportResponse {
  readonly context: ErrorContext;
}

interface Server {
  readonly url: string;
  readonly authorization: string | undefined;
}

const maxRedirects = 5;
/** The servers accept no longer request head. They close the connection, which would look like an outage. */
const maxTargetLength = 16_384;
/**
 * The maximum size of a response body. The value is larger than the state of the largest clusters. The limit protects the client
 * if another program listens at the address and sends an endless response.
 */
const maxBodyBytes = 400_000_000;

/**
 * Sends requests to the current leader of a service. The connection first tries the server that responded last, and follows
 * redirects. If a server is unavailable, the request is retried on the next configured server. A write is retried only if it
 * cannot have reached the previous server, so it is never applied twice.
 */
export class Connection {
  readonly #service: Service;
  readonly #options: ClientOptions;
  #servers: readonly Server[];
  #latestUrls: readonly string[] | undefined;
  #preferred: Server;

  /** @throws TypeError if the list of URLs is empty */
  constructor(service: Service, options: ClientOptions) {
    this.#service = service;
    this.#options = options;
    this.#servers = [options.url].flat().map(parseServer);
    const [first] = this.#servers;
    if (!first) throw new TypeError("url: expected at least one URL");
    this.#preferred = first;
  }

  /** Returns the JSON body of a GET request. @throws ClientError */
  async get<T>(path: string, options: RequestOptions = {}): Promise<T> {
    return (await this.request<T>("GET", path, options)).body;
  }

  /** Sends a request and parses the JSON response. The body is not validated against `T`. @throws ClientError */
  request<T>(method: Method, path: string, options: RequestOptions = {}): Promise<JsonResponse<T>> {
    const result = this.#withFailover(method, path, options, async ({ status, headers, body, context }) => {
      const text = await readText(body, context);
      try {
        const isEmpty = text === "" && !isReadOnly(method, options);
        return { status, headers, body: (isEmpty ? undefined : JSON.parse(text)) as T };
      } catch (cause) {
        throw new ClientError("invalidResponse", `${context.url} did not return JSON`, { ...context, status, cause });
      }
    });
    return options.backoff?.observe(result) ?? result;
  }

  /** Sends a request for a stream or a download. @throws ClientError */
  open(method: Method, path: string, options: RequestOptions = {}): Promise<OpenResponse> {
    const result = this.#withFailover(method, path, options, (response) => Promise.resolve(response));
    return options.backoff?.observe(result) ?? result;
  }

  async #withFailover<T>(
    method: Method,
    path: string,
    options: RequestOptions,
    read: (response: OpenResponse) => Promise<T>,
  ): Promise<T> {
    const target = withQuery(path, options.query);
    this.#updateServers();
    const preferred = this.#preferred;
    const invalid = (message: string): ClientError =>
      new ClientError("invalidParameter", message, {
        service: this.#service,
        server: preferred.url,
        url: preferred.url + target,
      });
    // Reject paths that would address the wrong resource. For example, `/v2/apps/../groups` resolves to `/v2/groups`, and a
    // DELETE with an empty group ID would delete the root group.
    if (/\/\.\.(\/|\?|$)|\/\.?$/.test(path)) throw invalid(`${path}: an ID must not be empty or ".", or contain ".."`);
    if (target.length > maxTargetLength)
      throw invalid(`A name or parameter is too long: ${target.slice(0, 60)}… has more than ${maxTargetLength} characters`);
    const { locator } = this.#options;
    const send = (url: string, signal = options.signal): Promise<OpenResponse> =>
      this.#followRedirects(parseServer(url), method, target, { ...options, signal });
    // A repeatable PUT is an upload, which takes too long to try on several servers.
    const isPlainRead = method !== "PUT" && isReadOnly(method, options) && !options.signal;
    // oxlint-disable-next-line no-unmodified-loop-condition -- with a locator, the loop returns or throws.
    for (let retries = 0; locator; retries++) {
      try {
        const early = retries === 0 && isPlainRead ? locator.read?.(send) : undefined;
        return await read(await (early ?? locator.locate().then(send)));
      } catch (error) {
        const isSafe = error instanceof ClientError && error.isTransient && (error.isUnsent || isReadOnly(method, options));
        if (!isSafe || !(await locator.shouldRetry(error, retries))) throw error;
      }
    }
    const errors: ClientError[] = [];
    for (const server of [preferred, ...this.#servers.filter(({ url }) => url !== preferred.url)]) {
      try {
        return await read(await this.#followRedirects(server, method, target, options));
      } catch (error) {
        if (!(error instanceof ClientError) || !error.isTransient) throw error;
        // Make later requests try another server first, even if the current request cannot be retried.
        const index = this.#servers.findIndex(({ url }) => url === server.url);
        this.#preferred = this.#servers[(index + 1) % this.#servers.length] ?? server;
        if (!error.isUnsent && !isReadOnly(method, options)) throw error;
        errors.push(error);
      }
    }
    // Prefer an error that a server returned, such as "no leader", because it explains more than a refused connection.
    throw errors.find(({ status }) => status !== 0) ?? errors[0];
  }

  #updateServers(): void {
    const urls = this.#options.latestUrls?.();
    if (urls === this.#latestUrls) return;
    this.#latestUrls = urls;
    const servers = urls?.map(parseServer) ?? [];
    const [first] = servers;
    if (!first) return;
    this.#servers = servers;
    this.#preferred = servers.find(({ url }) => url === this.#preferred.url) ?? first;
  }

  async #followRedirects(first: Server, method: Method, target: string, options: RequestOptions): Promise<OpenResponse> {
    // If a write to Marathon is redirected to another host, do not send the credentials there. That host cannot be the leader,
    // because a standby Marathon proxies writes to the leader and never redirects them.
    const isTrusted = this.#service !== "marathon" || method === "GET";
    let url = first.url + target;
    for (let redirects = 0; ; redirects++) {
      const context = { service: this.#service, server: first.url, url };
      const mayAuthenticate = isTrusted || redirects === 0 || new URL(url).host === new URL(first.url).host;
      const authorization = mayAuthenticate ? (first.authorization ?? authorizationOf(this.#options)) : undefined;
      const { close, ...response } = await this.#send(context, method, authorization, options);
      const { status, headers } = response;
      if (status >= 200 && status <= 299) {
        this.#preferred = isTrusted && url.endsWith(target) ? { ...first, url: url.slice(0, url.length - target.length) } : first;
        return response;
      }
      const { location } = headers;
      if (status < 300 || status > 399 || location === undefined)
        throw responseError(context, status, await readText(response.body, context), headers);
      // A response that has been read leaves its connection free for the next request.
      if (headers["content-length"] === "0") await readText(response.body, context);
      else close();
      if (redirects === maxRedirects || !URL.canParse(location, url))
        throw new ClientError("unreachable", `${first.url}: too many redirects, or a redirect to an invalid URL`, context);
      url = new URL(location, url).href;
    }
  }

  async #send(
    context: ErrorContext,
    method: Method,
    authorization: string | undefined,
    { body, signal, backoff, ...options }: RequestOptions,
  ): Promise<OpenResponse & { readonly close: () => void }> {
    signal?.throwIfAborted();
    const { transport = fetchTransport, timeoutMs = 10_000, writeHeaders } = this.#options;
    const { bodyTimeoutMs = timeoutMs, firstChunkTimeoutMs = bodyTimeoutMs } = options;
    const controller = new AbortController();
    const close = (): void => {
      signal?.removeEventListener("abort", close);
      controller.abort();
    };
    signal?.addEventListener("abort", close);

    const acceptedTimeoutMs = backoff?.scale(timeoutMs) ?? timeoutMs;

    /** The timer runs only while waiting for the server, not while the caller processes a chunk. */
    const within = async <T>(limitMs: number, wait: (onAccepted: () => void) => Promise<T>): Promise<T> => {
      let isAccepted = false;
      let timer = setTimeout(() => {
        if (isAccepted && acceptedTimeoutMs > limitMs) timer = setTimeout(close, acceptedTimeoutMs - limitMs);
        else close();
      }, limitMs);
      try {
        return await wait(() => (isAccepted = true));
      } catch (cause) {
        const isTimeout = controller.signal.aborted;
        close();
        signal?.throwIfAborted();
        if (!isTimeout) throw transportError(context, cause);
        if (isAccepted) backoff?.recordSlowServer();
        const waitedMs = isAccepted ? acceptedTimeoutMs : limitMs;
        throw new ClientError("timeout", `No response from ${context.url} within ${waitedMs / 1_000} s`, context);
      } finally {
        clearTimeout(timer);
      }
    };

    const headers = {
      ...(method !== "GET" && writeHeaders),
      ...(body !== undefined && { "Content-Type": "application/json", Accept: "application/json" }),
      ...(authorization !== undefined && { Authorization: authorization }),
      ...options.headers,
    };
    const text = body === undefined || typeof body === "string" ? body : JSON.stringify(body);
    const request = { method, url: context.url, headers, body: text, signal: controller.signal };
    const response = await within(timeoutMs, (onAccepted) =>
      transport({
        ...request,
        isRepeatable: isReadOnly(method, options),
        ...(backoff && { onAccepted }),
        timeoutMs: Math.max(acceptedTimeoutMs, bodyTimeoutMs, firstChunkTimeoutMs),
      }),
    );

    async function* chunks(): AsyncGenerator<Uint8Array> {
      const iterator = response.body[Symbol.asyncIterator]();
      const next = (limitMs: number): Promise<IteratorResult<Uint8Array>> => within(limitMs, () => iterator.next());
      let isComplete = false;
      try {
        for (let chunk = await next(firstChunkTimeoutMs); !chunk.done; chunk = await next(bodyTimeoutMs)) yield chunk.value;
        isComplete = true;
      } finally {
        // Aborting could close a connection that is about to become free.
        if (isComplete) signal?.removeEventListener("abort", close);
        else close();
      }
    }
    return { status: response.status, headers: response.headers, body: chunks(), context, close };
  }
}

function isReadOnly(method: Method, options: RequestOptions): boolean {
  return options.isReadOnly ?? method === "GET";
}

async function readText(body: AsyncIterable<Uint8Array>, context: ErrorContext): Promise<string> {
  const decoder = new TextDecoder();
  let [text, bytes] = ["", 0];
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > maxBodyBytes)
      throw new ClientError("invalidResponse", `The response from ${context.url} exceeds ${maxBodyBytes} bytes`, context);
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}

/** Separates the credentials from the URL, so that they never appear in an error message. */
function parseServer(text: string): Server {
  const [prefix = "", scheme = "", name, password = ""] = /^(\w+:\/\/)([^/:]*)(?::([^/]*))?@/.exec(text) ?? [];
  const url = (scheme + text.slice(prefix.length)).replace(/\/+$/, "");
  if (name === undefined || name + password === "") return { url, authorization: undefined };
  const [principal, secret] = [decode(name), decode(password)];
  return { url, authorization: authorizationOf(principal === "" ? { token: secret } : { credential: { principal, secret } }) };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // The text contains a literal percent sign, so it cannot be decoded.
  }
}

function authorizationOf({ credential, token }: Pick<ClientOptions, "credential" | "token">): string | undefined {
  if (token !== undefined) return `Bearer ${typeof token === "string" ? token : token()}`;
  if (credential === undefined) return undefined;
  return `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${credential.principal}:${credential.secret}`)))}`;
}

function withQuery(path: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => `${name}=${encodeSegment(String(one))}`),
  );
  return pairs.length === 0 ? path : `${path}${path.includes("?") ? "&" : "?"}${pairs.join("&")}`;
}

/** Escapes a path segment or query value. Lone surrogates, on which `encodeURIComponent` throws, are replaced. */
export function encodeSegment(text: string): string {
  return encodeURIComponent(text.replace(/\p{Surrogate}/gu, "\uFFFD"));
}
