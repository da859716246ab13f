import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import type { Readable } from "node:stream";
import { bareHost } from "../host-and-port.ts";
import { clusterTls, type Tls } from "../tls/tls.ts";
import { hasClusterPassword } from "../tokens/cluster-password.ts";
import { ConnectionPool, discardBody, hadStaleConnection } from "./connection-pool.ts";

/** A request times out after this long without data. */
const defaultSilenceMs = 10_000;
/** The default limit on redirects. Reaching the leading master from a standby takes only one. */
const defaultMaxRedirects = 5;

export interface OpenUrlOptions {
  /** The request body. `method` defaults to POST with a body and to GET without one. */
  readonly json?: string | undefined;
  /** A streamed request body, instead of `json`. The request cannot follow redirects. */
  readonly body?: Readable | undefined;
  readonly method?: "GET" | "HEAD" | "POST" | "PUT" | "DELETE" | "OPTIONS" | undefined;
  readonly silenceMs?: number | undefined;
  /** Sent to every host, including the targets of redirects. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The `Authorization` header, which overrides credentials in the URL. */
  readonly authorization?: string | undefined;
  /** Whether to also send credentials to redirect targets, which is needed when a master redirects to the leader. */
  readonly trustsRedirects?: boolean | undefined;
  /** The maximum number of redirects to follow. Default 5. */
  readonly maxRedirects?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Default: the TLS settings of the process. */
  readonly tls?: Tls | undefined;
  /** Whether the request may be sent twice, and can therefore use an idle connection. Default: true for GET. */
  readonly isRepeatable?: boolean | undefined;
  /** Lets a request that cannot be repeated use a connection that has just worked. */
  readonly reusesRecent?: boolean | undefined;
  /** Called when a new TCP connection is established, before the TLS handshake. */
  readonly onAccepted?: (() => void) | undefined;
}

interface FetchTextOptions extends Omit<OpenUrlOptions, "signal"> {
  /** The time limit for the whole request, up to the last byte of the response. Unlimited by default. */
  readonly deadlineMs?: number;
  readonly maxBytes?: number;
}

/**
 * The default limit on the size of a response, which exceeds the state of the largest clusters. It protects against a server that
 * sends endless data.
 */
const defaultMaxBytes = 400_000_000;

/**
 * Requests a URL and returns the whole response as text.
 * @throws if the server is unreachable, times out or sends too much
 */
export async function fetchText(
  url: string,
  { deadlineMs, maxBytes = defaultMaxBytes, ...options }: FetchTextOptions = {},
): Promise<{ readonly status: number; readonly text: string; readonly headers: IncomingHttpHeaders }> {
  const signal = deadlineMs === undefined ? undefined : AbortSignal.timeout(deadlineMs);
  try {
    const message = await openUrl(url, { ...options, signal });
    const text = await readResponseText(message, maxBytes);
    signal?.throwIfAborted(); // A response without a length seems complete when the deadline closes its connection.
    return { status: message.statusCode ?? 0, text, headers: message.headers };
  } catch (error) {
    throw signal?.aborted ? new Error(`no complete response within ${(deadlineMs ?? 0) / 1000} s`) : error;
  }
}

/** @throws if the body is larger than `maxBytes` */
export async function readResponseText(message: IncomingMessage, maxBytes = defaultMaxBytes): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`); // Leaving the loop closes the connection.
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/**
 * Requests a URL, follows redirects, and returns the response with its body unread. Uses `node:http`, because undici and `fetch`
 * would slow down the start of every command (ADR 21).
 * @param url may contain credentials: `NAME:PASSWORD@` is sent as basic authentication, and `:TOKEN@` as a bearer token. They are
 * sent only to the URL's host, unless `trustsRedirects` is set
 */
export async function openUrl(url: string, options: OpenUrlOptions = {}): Promise<IncomingMessage> {
  let at = new URL(url);
  const { host } = at;
  const authorization = options.authorization === undefined ? authorizationOf(at) : { Authorization: options.authorization };
  const { maxRedirects = defaultMaxRedirects, trustsRedirects = false } = options;
  for (let i = 0; i <= maxRedirects; i++) {
    const response = await send(at, trustsRedirects || at.host === host ? authorization : {}, options);
    const { statusCode = 0, headers } = response;
    if (statusCode < 300 || statusCode > 399 || headers.location === undefined) return response;
    if (maxRedirects === 0) return response; // The caller disabled redirects, so return the redirect response.
    await discardBody(response);
    at = new URL(headers.location, at);
  }
  throw new Error(`too many redirects from ${displayUrl(url)}`);
}

async function send(
  url: URL,
  authorization: { readonly Authorization?: string },
  {
    json,
    body,
    method = json === undefined ? "GET" : "POST",
    silenceMs = defaultSilenceMs,
    signal,
    headers,
    tls,
    isRepeatable = method === "GET",
    reusesRecent,
    onAccepted,
  }: OpenUrlOptions,
): Promise<IncomingMessage> {
  const type = json === undefined ? {} : { "Content-Type": "application/json" };
  // A client's list of masters may be stale, and an agent machine may have taken over one of the addresses.
  const isForMasters = hasClusterPassword(headers?.["Authorization"] ?? authorization.Authorization);
  const mayRepeat = isRepeatable && !body;
  const pool = (mayRepeat || reusesRecent) && (await poolFor(url, tls, isForMasters));
  const options = {
    method,
    hostname: bareHost(url.hostname),
    port: portOf(url),
    path: `${url.pathname}${url.search}`,
    headers: { Accept: "application/json", ...type, ...authorization, ...headers },
    timeout: silenceMs, // `setTimeout` alone would start only after connecting.
    ...(signal && { signal }),
    ...(url.protocol === "https:"
      ? (await import("../tls/client-connections.ts")).nodeConnection(url, silenceMs, signal, tls, isForMasters, onAccepted)
      : { agent: false }),
    ...(pool && (mayRepeat || pool.hasRecent(bareHost(url.hostname), portOf(url))) && { agent: pool }),
  };
  return new Promise((resolve, reject) => {
    let hasResponse = false;
    const sent = request(options, (response) => {
      hasResponse = true;
      resolve(response);
    });
    if (onAccepted) sent.once("socket", (socket) => socket.connecting && socket.once("connect", onAccepted));
    sent.setTimeout(silenceMs, () => sent.destroy(new Error(`no response within ${silenceMs / 1000} s`)));
    sent.on("error", (error: NodeJS.ErrnoException) => {
      if (mayRepeat && !hasResponse && hadStaleConnection(sent, error))
        return resolve(
          send(url, authorization, { json, method, silenceMs, signal, headers, tls, onAccepted, isRepeatable: false }),
        );
      // Connecting to a name with several addresses fails with an aggregate error that has an empty message.
      reject(error.message === "" ? new Error(error.code) : error);
    });
    if (!body) return void sent.end(json);
    body.on("error", (error) => sent.destroy(error)).pipe(sent);
    // A server that rejects the request closes the connection, and a further write could then hide its response.
    sent.once("response", () => body.unpipe(sent)).once("close", () => body.destroy());
  });
}

function portOf({ port, protocol }: URL): number {
  return Number(port) || (protocol === "https:" ? 443 : 80);
}

let plainPool: ConnectionPool | undefined;
/** By the loaded certificates, so that a new CA or key applies to the next request. */
const securePools = new WeakMap<object, { readonly masters: ConnectionPool; readonly any: ConnectionPool }>();

async function poolFor({ protocol }: URL, tls: Tls | undefined, isForMasters: boolean): Promise<ConnectionPool> {
  if (protocol !== "https:") return (plainPool ??= new ConnectionPool());
  const { current } = await (tls ?? clusterTls()).material();
  const pools = securePools.get(current) ?? { masters: new ConnectionPool(), any: new ConnectionPool() };
  securePools.set(current, pools);
  return isForMasters ? pools.masters : pools.any;
}

/** Returns the Authorization header for the credentials in a URL: `NAME:PASSWORD` or `:TOKEN`. */
export function authorizationOf({ username, password }: URL): { readonly Authorization?: string } {
  if (username === "" && password === "") return {};
  if (username === "") return { Authorization: `Bearer ${decodeURIComponent(password)}` };
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { Authorization: `Basic ${Buffer.from(pair).toString("base64")}` }; // This avoids `basicAuthorization`, because importing its module would slow down CLI startup.
}

/** Removes the credentials from a URL for display. */
export function displayUrl(url: string): string {
  return url.replace(/^([a-z]+:\/\/)[^/@]*@/, "$1");
}
