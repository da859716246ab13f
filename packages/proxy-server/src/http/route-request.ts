/** Checks a request and finds its route. The proxy then either responds itself, or forwards the request. */
import { accessRuleNames, hasAccessRule } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import type { Client } from "../clients.ts";
import type { ProxyContext } from "../proxy-context.ts";
import { type Reason, reasonBody, reasonHeader, reasons } from "../reasons.ts";
import { type Balancer, modeOf, type Rule } from "../routing/balancer.ts";
import { barePrefix, lenientPath, parseRequestTarget, type RequestTarget } from "../routing/request-target.ts";
import type { Traffic } from "../traffic.ts";
import type { ClientRequest } from "./client-request.ts";
import { headerValue, isHttps, readRequestHeaders, type RequestHeaders } from "./headers.ts";

export interface ParsedRequest {
  readonly headers: RequestHeaders;
  readonly target: RequestTarget;
  /** The `Set-Cookie` headers with which forward authentication has renewed a session. */
  readonly authCookies?: readonly string[];
}

/** A response that the proxy generates. */
export interface OwnResponse {
  readonly status: number;
  readonly headers: readonly string[];
  readonly body: string | Buffer;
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
  // Many frameworks ignore case, so `/ADMIN` must not bypass the access rule of `/admin`.
  const lower = lenient.toLowerCase();
  const other = lower === lenient ? undefined : routes.match(host, lower);
  if (balancer && other?.primary && other.name.length > balancer.name.length && hasAccessRule(other.primary.rule))
    return "ambiguous_path";
  const claim = balancer?.primary;
  const narrower = claim && routes.restrictedBelow(claim, host, lower);
  if (narrower && !hasAccessRule(claim.rule)) return narrower.balancer;
  if (narrower && accessRuleNames.some((name) => !isSameJson(claim.rule[name], narrower.rule[name]))) return "ambiguous_path";
  return balancer ?? (context.hasRoutes() ? "no_route" : "routes_not_loaded");
}

/** One route may use only half of the limit, so that a stalled service leaves room for the others. */
export function reachedLimit({ limits, requests }: ProxyContext, client: Client, balancer: Balancer): Reason | undefined {
  if (!client.isTrusted && client.usage.requests > limits.maxConnectionsPerClient) return "client_limit";
  return requests > limits.maxConnections || balancer.requests >= limits.maxConnections / 2 ? "overloaded" : undefined;
}

export function isTooLarge({ maxBodyMiB }: Rule, bodyBytes: number): boolean {
  return maxBodyMiB ? bodyBytes > maxBodyMiB * 2 ** 20 : false;
}

export function httpsRedirect(
  context: ProxyContext,
  request: ClientRequest,
  parsed: ParsedRequest,
  host = parsed.target.host,
): OwnResponse | undefined {
  if (isHttps(request, parsed.headers)) return undefined;
  const { authority, path, query } = parsed.target;
  // A client that used the default HTTP port can also use the default HTTPS port, even if a router maps both to other ports.
  const port = /:(?!80$)\d+$/.test(authority) ? (context.httpsPort ?? 443) : 443;
  return redirect(request, `https://${host}${port === 443 ? "" : `:${port}`}${path}${query}`);
}

export function routeRedirect(
  context: ProxyContext,
  request: ClientRequest,
  parsed: ParsedRequest,
  rule: Rule,
): OwnResponse | undefined {
  const { authority, path, query } = parsed.target;
  const host = "redirectToHost" in rule ? rule.redirectToHost : undefined;
  const toHttps = rule.redirectToHttps ? httpsRedirect(context, request, parsed, host) : undefined;
  if (toHttps) return toHttps;
  if (host) {
    const port = /:\d+$/.exec(authority)?.[0] ?? "";
    return redirect(request, `${isHttps(request, parsed.headers) ? "https" : "http"}://${host}${port}${path}${query}`);
  }
  // A page's relative links need the slash. Other clients may not follow redirects.
  const lacksSlash = rule.stripPrefix !== undefined && path === barePrefix(rule.stripPrefix) && request.method === "GET";
  if (!lacksSlash || !headerValue(request.rawHeaders, "accept")?.includes("text/html")) return undefined;
  return { status: 302, headers: ["Location", `${path}/${query}`], body: "" };
}

/** After a 301, clients repeat a POST as a GET. */
function redirect({ method }: ClientRequest, location: string): OwnResponse {
  return { status: method === "GET" || method === "HEAD" ? 301 : 308, headers: ["Location", location], body: "" };
}

const maintenancePage = `<!doctype html>
<html lang="en"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<title>Down for maintenance</title>
<body style="font-family: system-ui; text-align: center; margin-top: 25vh"><h1>Down for maintenance</h1><p>Please try again later.</p>
`;

export function errorResponse(
  reason: Reason,
  { claim, client }: Pick<Traffic, "claim" | "client">,
  more: readonly string[],
): OwnResponse {
  const { status } = reasons[reason];
  const headers = [reasonHeader, reason, "Cache-Control", "no-store", ...more];
  if (reason !== "maintenance") return { status, headers, body: reasonBody(reason, client) };
  const html = typeof claim?.rule.maintenance === "object" ? claim.rule.maintenance.html : undefined;
  return { status, headers: [...headers, "Content-Type", "text/html; charset=utf-8"], body: html ?? maintenancePage };
}

const grpcCodes: Readonly<Record<number, number>> = { 400: 13, 401: 16, 403: 7, 404: 12, 413: 8, 429: 8, 431: 8 };
const grpcUnavailable = 14;

/** Returns the headers of an error for a gRPC client, which shows no response body. */
export function grpcError(reason: Reason, { client }: Pick<Traffic, "client">): string[] {
  const code = String(grpcCodes[reasons[reason].status] ?? grpcUnavailable);
  const message = encodeURI(reasonBody(reason, client).trim().replace("\n", " "));
  return [reasonHeader, reason, "Content-Type", "application/grpc", "grpc-status", code, "grpc-message", message];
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
