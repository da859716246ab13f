/** Asks another app whether a request may pass, with the headers that Traefik and Caddy send for that purpose. */
import type { Reason } from "../reasons.ts";
import type { Balancer, Rule } from "../routing/balancer.ts";
import { parseRequestTarget } from "../routing/request-target.ts";
import { Traffic } from "../traffic.ts";
import type { ClientRequest, ClientResponse } from "./client-request.ts";
import type { ForwarderOwner } from "./forwarder.ts";
import { headerLines, headerList, headerPairs } from "./header-forms.ts";
import { clientPort, framingHeaders, headerValue, isHttps, type RequestHeaders, withoutHeaders } from "./headers.ts";
import { Http1Forwarder } from "./http1-forwarder.ts";
import type { OwnResponse, ParsedRequest } from "./route-request.ts";

type Settings = NonNullable<Rule["forwardAuth"]>;

export type Verdict =
  | { readonly kind: "allowed"; readonly parsed: ParsedRequest }
  | { readonly kind: "denied"; readonly response: OwnResponse }
  | { readonly kind: "failed"; readonly error: string };

const timeoutMs = 30_000;
const maxBodyBytes = 256 * 1024;

/** These would apply to the wrong resource, or let the client choose which URL is checked. */
const withheldHeader = /^(?:if-|range$|x[-_]original[-_])/i;

function ignore(): void {}

/** `done` is called at most once, and not after a call of the returned function. */
export function askAuthApp(
  exchange: ForwarderOwner,
  parsed: ParsedRequest,
  settings: Settings,
  balancer: Balancer,
  done: (verdict: Verdict) => void,
): () => void {
  const target = parseRequestTarget(settings.path, parsed.target.authority);
  if (!target) {
    done({ kind: "failed", error: "invalid path" });
    return ignore;
  }
  const traffic = new Traffic(exchange.traffic.client, "HTTP/1.1");
  let isOpen = true;
  const cancel = (): void => {
    isOpen = false;
    clearTimeout(timer);
    forwarder.stop();
    exchange.tunnels.removeEventStream(owner);
  };
  const settle = (verdict: Verdict): void => {
    if (!isOpen) return;
    cancel();
    done(verdict);
  };
  const fail = (reason: Reason): void => settle({ kind: "failed", error: traffic.error ?? reason });
  const response = collector((received) => {
    if (!received) settle({ kind: "failed", error: `the response is larger than ${maxBodyBytes} bytes` });
    else if (received.status >= 300) settle({ kind: "denied", response: received });
    else settle({ kind: "allowed", parsed: withIdentity(parsed, settings, received.headers) });
  });
  const { context, tunnels } = exchange;
  const request = authRequest(exchange, parsed);
  const owner = {
    context,
    tunnels,
    request,
    response,
    traffic,
    fail,
    onProgress: ignore,
    setStallTimeout: ignore,
    close: ignore,
  };
  const forwarder = new Http1Forwarder(owner, { headers: authHeaders(exchange.request, parsed), target }, balancer);
  const timer = setTimeout(fail, timeoutMs, "instance_timeout");
  forwarder.start();
  return cancel;
}

/** The request appears to come directly from the client, so the app gets no forwarding header that a client could have written. */
function authRequest({ request, traffic }: ForwarderOwner, { headers, target }: ParsedRequest): ClientRequest {
  const connection = {
    client: { ...request.connection.client, address: traffic.client },
    socket: request.connection.socket,
    isTls: isHttps(request, headers),
    announcedPort: clientPort(request, headers, target.authority),
    listen: undefined,
  };
  return { ...request, connection, method: "GET", takeSocket: undefined };
}

function authHeaders({ method }: ClientRequest, { headers, target }: ParsedRequest): RequestHeaders {
  const kept = selected(headerList(headers.lines), (name) => !withheldHeader.test(name));
  // Credentials for a whole connection must not stay on a pooled one.
  if (headers.signsIn) kept.push("Connection", "close");
  return {
    ...headers,
    lines: headerLines([...kept, "X-Forwarded-Method", method, "X-Forwarded-Uri", target.path + target.query]),
    contentLength: undefined,
    isChunked: false,
    expectsContinue: false,
    signsIn: false,
    upgrade: undefined,
    forwarded: undefined,
  };
}

/** Removes the client's own values of `copyHeaders`, even if the app has sent none. CGI and WSGI treat an underscore like a hyphen. */
function withIdentity(
  { headers, target }: ParsedRequest,
  { copyHeaders = [] }: Settings,
  received: readonly string[],
): ParsedRequest {
  const keyOf = (name: string): string => name.toLowerCase().replaceAll("_", "-");
  const keys = new Set(copyHeaders.map(keyOf));
  const cookie = keys.delete("cookie") ? headerValue(received, "cookie") : headers.cookie;
  const isCopied = (name: string): boolean => keys.has(keyOf(name));
  const lines = headerLines([...selected(headerList(headers.lines), (name) => !isCopied(name)), ...selected(received, isCopied)]);
  const forwarded = headers.forwarded && new Map([...headers.forwarded].filter(([name]) => !isCopied(name)));
  const authCookies = selected(received, (name) => name.toLowerCase() === "set-cookie");
  return { headers: { ...headers, lines, cookie, forwarded }, target, authCookies };
}

function selected(headers: readonly string[], isSelected: (name: string) => boolean): string[] {
  return headerPairs(headers)
    .filter(([name]) => isSelected(name))
    .flat();
}

/** Returns a response that stays in memory. `done` receives undefined if the body is too large. */
function collector(done: (response: OwnResponse | undefined) => void): ClientResponse {
  let head: Omit<OwnResponse, "body">;
  let body = "";
  return {
    isFinished: false,
    start: (status, headers) => void (head = { status, headers: withoutHeaders(headers, framingHeaders) }),
    write(chunk) {
      body += chunk.toString("latin1");
      if (body.length > maxBodyBytes) done(undefined);
      return true;
    },
    end: (lastChunk = "") => done({ ...head, body: Buffer.from(body + lastChunk, "latin1") }),
    sendContinue: ignore,
    sendEarlyHints: ignore,
    flush: ignore,
    abort: ignore,
    onceDrained: ignore,
    onceClosed: ignore,
  };
}
