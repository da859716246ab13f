/** Checks a request and finds its route. The proxy then either responds itself, or forwards the request. */
import type { ProxyContext } from "../proxy-context.ts";
import { type Reason, reasonBody, reasonHeader, reasons } from "../reasons.ts";
import { type Balancer, modeOf } from "../routing/balancer.ts";
import { lenientPath, parseRequestTarget, type RequestTarget } from "../routing/request-target.ts";
import type { Traffic } from "../traffic.ts";
import type { ClientRequest } from "./client-request.ts";
import { isHttps, readRequestHeaders, type RequestHeaders } from "./headers.ts";

export interface ParsedRequest {
  readonly headers: RequestHeaders;
  readonly target: RequestTarget;
}

/** A response that the proxy generates. */
export interface OwnResponse {
  readonly status: number;
  readonly headers: readonly string[];
  readonly body: string;
}

export function parseRequest(request: ClientRequest): ParsedRequest | Reason {
  const headers = readRequestHeaders(request);
  if (typeof headers === "string") return headers;
  const target = parseRequestTarget(request.url, headers.host ?? "");
  return target ? { headers, target } : "bad_request";
}

export function findRoute(
  context: ProxyContext,
  { connection }: ClientRequest,
  { host, path }: RequestTarget,
): Balancer | Reason {
  const { routes } = context;
  if (connection.listen !== undefined) {
    const balancer = routes.atPort(connection.listen);
    return balancer?.primary && modeOf(balancer.primary.rule) === "http" ? balancer : "no_route";
  }
  const balancer = routes.match(host, path);
  const lenient = lenientPath(path);
  if (lenient === undefined || (balancer && lenient !== path && routes.match(host, lenient) !== balancer))
    return "ambiguous_path";
  return balancer ?? (context.hasRoutes() ? "no_route" : "routes_not_loaded");
}

/** One route may use only half of the limit, so that a stalled service leaves room for the others. */
export function reachedLimit({ limits, requests }: ProxyContext, request: ClientRequest, balancer: Balancer): Reason | undefined {
  const { client } = request.connection;
  if (!client.isTrusted && client.requests > limits.maxConnectionsPerClient) return "client_limit";
  return requests > limits.maxConnections || balancer.requests >= limits.maxConnections / 2 ? "overloaded" : undefined;
}

export function httpsRedirect(context: ProxyContext, request: ClientRequest, parsed: ParsedRequest): OwnResponse | undefined {
  if (isHttps(request, parsed.headers)) return undefined;
  const { authority, host, path, query } = parsed.target;
  // A client that used the default HTTP port can also use the default HTTPS port, even if a router maps both to other ports.
  const port = /:(?!80$)\d+$/.test(authority) ? (context.httpsPort ?? 443) : 443;
  const location = `https://${host}${port === 443 ? "" : `:${port}`}${path}${query}`;
  // After a 301, clients repeat a POST as a GET.
  return { status: request.method === "GET" || request.method === "HEAD" ? 301 : 308, headers: ["Location", location], body: "" };
}

export function errorResponse(reason: Reason, { claim }: Pick<Traffic, "claim">): OwnResponse {
  const headers = [reasonHeader, reason, "Cache-Control", "no-store"];
  return { status: reasons[reason].status, headers, body: reasonBody(reason, claim?.service.id) };
}

const acmePath = /^\/\.well-known\/acme-challenge\/([\w-]{1,256})$/;

/** Returns undefined if the request is not for an ACME challenge. The promise has no value if the token is unknown. */
export function acmeResponse(
  { extensions }: ProxyContext,
  { method, connection }: ClientRequest,
  { host, path }: RequestTarget,
): Promise<OwnResponse | undefined> | undefined {
  const token = method === "GET" && connection.listen === undefined ? acmePath.exec(path)?.[1] : undefined;
  if (token === undefined) return undefined;
  return extensions
    .find((extension) => extension.acmeChallenge)
    ?.acmeChallenge?.(host, token)
    .then(
      (body) => (body === undefined ? undefined : { status: 200, headers: [], body }),
      () => undefined,
    );
}
