/** The admin port: health checks, metrics and the list of routes. Every endpoint is read-only. */
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { listenText } from "@mesolite/api";
import { prometheusType } from "@mesolite/http-api";
import {
  type HttpResponse,
  isFromOtherUser,
  jsonResponse,
  originGuard,
  otherUserText,
  textResponse,
  writeResponse,
} from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import type { ServiceFollower } from "@mesolite/service/discovery";
import type { DedicatedPorts } from "../ports/dedicated-ports.ts";
import type { Frontend } from "../frontend.ts";
import type { ProxyContext } from "../proxy-context.ts";
import { addressOf, type Claim, findBackend } from "../routing/balancer.ts";
import type { AccessLog } from "./access-log.ts";
import type { RouteMetrics } from "./route-metrics.ts";
import type { ServiceCounts } from "./service-counts.ts";

export interface AdminParts {
  readonly context: ProxyContext;
  readonly frontend: Frontend;
  readonly dedicatedPorts: DedicatedPorts;
  readonly metrics: RouteMetrics;
  readonly counts: ServiceCounts;
  readonly accessLog: AccessLog | undefined;
  /** Undefined while the proxy is starting. */
  readonly follower: () => ServiceFollower | undefined;
  /** `--private_listings` */
  readonly hasPrivateListings: boolean;
  readonly log: Log;
}

type View = (parts: AdminParts, query: URLSearchParams) => HttpResponse;

const views = new Map<string, View>([
  ["/health", health],
  ["/_haproxy_health_check", health],
  ["/metrics", (parts) => ({ status: 200, contentType: prometheusType, body: metricsText(parts) })],
  [
    "/routes",
    (parts, query) => ({ status: 200, contentType: "application/json", body: routesJson(parts, query.get("service")) }),
  ],
  ["/traffic", ({ counts }) => jsonResponse(counts.current())],
]);

export function adminListener(parts: AdminParts, ip: string, port: () => number): RequestListener {
  // A web page could otherwise read a loopback port by DNS rebinding.
  const isLoopback = /^(?:127\.|::1$|localhost$)/.test(ip);
  const guard = isLoopback ? originGuard({ hosts: [ip, "localhost", "127.0.0.1", "::1"], ports: () => [port()] }) : undefined;
  return (request, response) => {
    const onBug = (error: unknown): void => parts.log.error(`The admin request ${request.url} failed: ${String(error)}`);
    const send = (reply: HttpResponse | undefined): void =>
      reply && writeResponse(request, response, reply, { gzip: true, headers: {}, onBug });
    const rejection = guard?.(request);
    if (rejection) return send(rejection);
    respond(parts, request, response).then(send, (error: unknown) => {
      onBug(error);
      if (response.headersSent) response.destroy();
      else send(textResponse(500, "Internal error; see the log of the proxy\n"));
    });
  };
}

/** Returns undefined if an extension has written the response. */
async function respond(parts: AdminParts, request: IncomingMessage, response: ServerResponse): Promise<HttpResponse | undefined> {
  const [path = "", query] = (request.url ?? "").split("?", 2);
  // HAProxy's health checks use OPTIONS by default.
  if (!["GET", "HEAD", "OPTIONS"].includes(request.method ?? "")) return textResponse(405, "Use GET\n", { Allow: "GET, HEAD" });
  const view = views.get(path);
  if (parts.hasPrivateListings && view !== health && (await isFromOtherUser(request.socket)))
    return textResponse(403, `${otherUserText}\n`);
  if (view) return view(parts, new URLSearchParams(query));
  const handlers = new Map(parts.context.extensions.flatMap(({ adminRoutes = {} }) => Object.entries(adminRoutes)));
  const handler = handlers.get(path);
  if (!handler) return textResponse(404, `The endpoints are ${[...views.keys(), ...handlers.keys()].join(", ")}\n`);
  await handler(request, response);
  return undefined;
}

/** The proxy stays healthy while Marathon is down, because it keeps serving its last routes. */
function health({ context, follower }: AdminParts): HttpResponse {
  const status = context.isStopping ? "stopping" : context.hasRoutes() ? "ok" : "routes_not_loaded";
  return jsonResponse({ status, marathonConnected: follower()?.isConnected ?? false }, status === "ok" ? 200 : 503);
}

function* metricsText({ context, frontend, dedicatedPorts, metrics, accessLog, follower }: AdminParts): Generator<string> {
  const values = {
    connections: frontend.clients.connections,
    requests_in_flight: context.requests,
    services: context.routes.services.size,
    failed_ports: dedicatedPorts.failedCount,
    port_sockets: dedicatedPorts.sockets,
    udp_sessions: frontend.udp.size,
    udp_evictions_total: frontend.udp.evictions,
    udp_dropped_datagrams_total: frontend.udp.droppedDatagrams,
    marathon_connected: follower()?.isConnected ? 1 : 0,
    rejected_connections_total: frontend.clients.rejectedConnections,
    failed_tls_handshakes_total: frontend.tls.failedHandshakes,
    access_log_dropped_lines_total: accessLog?.droppedLines ?? 0,
  };
  for (const [name, value] of Object.entries(values))
    yield `# TYPE proxy_${name} ${name.endsWith("_total") ? "counter" : "gauge"}\nproxy_${name} ${value}\n`;
  yield* metrics.text();
  for (const extension of context.extensions) yield extension.metrics?.() ?? "";
}

/** Writes one line for each route and each instance, so that the output is readable and can be sent in slices. */
function* routesJson(parts: AdminParts, serviceId: string | null): Generator<string> {
  const { services } = parts.context.routes;
  const entries = serviceId === null ? [...services.values()] : [services.get(`/${serviceId.replace(/^\//, "")}`)];
  let separator = "";
  yield '{"routes":[';
  for (const entry of entries) {
    for (const claim of entry?.claims ?? []) {
      const { rule, service, balancer } = claim;
      const status = "port" in rule ? parts.dedicatedPorts.statusOf(listenText(rule)) : {};
      const route = JSON.stringify({ route: balancer.name, service: service.id, ...rule, ...status });
      yield `${separator}\n${route.slice(0, -1)},"backends":[`;
      yield* backendsJson(claim);
      yield "]}";
      separator = ",";
    }
  }
  yield "\n]}\n";
}

function* backendsJson({ service, rule }: Claim): Generator<string> {
  let separator = "";
  for (const endpoint of service.endpoints.values()) {
    const address = addressOf(endpoint, rule.portIndex, service.sourceFor);
    const backend = address && findBackend(service, endpoint.id, address);
    const view = {
      task: endpoint.id,
      ...address,
      state: endpoint.state,
      weight: endpoint.weight,
      requests: backend?.requests ?? 0,
      longLivedConnections: backend?.longLived ?? 0,
      idleConnections: backend?.idleConnections ?? 0,
      connectError: backend?.lastError,
    };
    yield `${separator}\n  ${JSON.stringify(view)}`;
    separator = ",";
  }
}
