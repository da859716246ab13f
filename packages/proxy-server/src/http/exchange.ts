/** The life of one request: it is counted, routed, forwarded or rejected, and then recorded exactly once. */
import { allows, showsMaintenance } from "../access/address-rules.ts";
import type { Client, Clients } from "../clients.ts";
import type { PasswordResult } from "../extension.ts";
import type { ProxyContext } from "../proxy-context.ts";
import { type Reason, reasons } from "../reasons.ts";
import { type Balancer, type Rule, timeoutMsOf, usesHttp2 } from "../routing/balancer.ts";
import { Traffic } from "../traffic.ts";
import type { Tunnels } from "../tunnel.ts";
import type { ClientRequest, ClientResponse } from "./client-request.ts";
import { askAuthApp, type Verdict } from "./forward-auth.ts";
import type { Forwarder, ForwarderOwner } from "./forwarder.ts";
import { headerValue, isGrpc, isHttps } from "./headers.ts";
import { Http1Forwarder } from "./http1-forwarder.ts";
import { Http2Forwarder } from "./http2-forwarder.ts";
import { withRouteHeaders } from "./response-rules.ts";
import {
  acmeResponse,
  errorResponse,
  findRoute,
  grpcError,
  httpsRedirect,
  isTooLarge,
  type OwnResponse,
  type ParsedRequest,
  parseRequest,
  reachedLimit,
  routeRedirect,
} from "./route-request.ts";

export class Exchange implements ForwarderOwner {
  readonly context: ProxyContext;
  readonly tunnels: Tunnels;
  readonly request: ClientRequest;
  readonly response: ClientResponse;
  readonly traffic: Traffic;
  readonly #clients: Clients;
  #client: Client;
  #isSecure = false;
  #cancelAuth: (() => void) | undefined;
  #forwarder: Forwarder | undefined;
  #stallTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(context: ProxyContext, tunnels: Tunnels, clients: Clients, request: ClientRequest, response: ClientResponse) {
    this.context = context;
    this.tunnels = tunnels;
    this.#clients = clients;
    this.#client = request.connection.client;
    this.request = request;
    this.response = response;
    this.traffic = new Traffic(request.connection.client.address, request.protocol);
    this.traffic.method = request.method;
  }

  start(): void {
    const { context, request, traffic } = this;
    context.requests++;
    this.response.onceClosed(() => this.close());
    this.setStallTimeout(context.limits.stallTimeoutMs);
    const parsed = parseRequest(request);
    const forwarded = typeof parsed === "string" ? undefined : parsed.headers.forwarded;
    const forwardedFor = forwarded?.get("x-forwarded-for");
    this.#client = this.#clients.startRequest(this.#client, forwardedFor);
    if (typeof parsed === "string") return this.fail(parsed);
    traffic.client = this.#client.address;
    // Many load balancers pass this header on from the client.
    if (forwardedFor !== undefined && forwarded?.has("x-real-ip")) forwarded.set("x-real-ip", traffic.client);
    this.#isSecure = isHttps(request, parsed.headers);
    traffic.host = parsed.target.host;
    traffic.path = parsed.target.path;
    const challenge = acmeResponse(context, request, parsed.target);
    if (!challenge) return this.#route(parsed);
    void challenge.then((response) => {
      if (this.#isClosed || traffic.reason) return;
      if (response) this.#respond(response);
      else this.#route(parsed);
    });
  }

  /** Responds with an error. If a response has already started, aborts it. */
  fail(reason: Reason, headers: readonly string[] = []): void {
    const { request, response, traffic } = this;
    this.#forwarder?.stop();
    this.#cancelAuth?.();
    traffic.reason ??= reason;
    if (traffic.status !== 0) return response.abort();
    if (!isGrpc(request)) return this.#respond(errorResponse(reason, traffic, headers));
    traffic.status = reasons[reason].status;
    this.setStallTimeout(this.context.limits.stallTimeoutMs);
    response.start(200, grpcError(reason, traffic), "headers");
  }

  onProgress(): void {
    this.#stallTimer?.refresh();
  }

  setStallTimeout(timeoutMs: number | undefined): void {
    clearTimeout(this.#stallTimer);
    this.#stallTimer = timeoutMs === undefined ? undefined : setTimeout(() => this.#onStall(), timeoutMs);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { context, traffic } = this;
    clearTimeout(this.#stallTimer);
    this.#forwarder?.stop();
    this.#cancelAuth?.();
    if (traffic.isLongLived) this.tunnels.removeEventStream(this);
    context.requests--;
    this.#clients.endRequest(this.#client);
    if (traffic.status === 0 || (!traffic.isLongLived && !this.response.isFinished)) traffic.reason ??= "client_closed";
    traffic.status ||= reasons.client_closed.status;
    context.record(traffic);
  }

  #route(parsed: ParsedRequest): void {
    const { context, request } = this;
    // No app may serve the web UI's origin. After a 421, a browser repeats the request on a connection for that host.
    if (parsed.target.host === context.webUi?.host && request.connection.listen === undefined)
      return this.#respond(httpsRedirect(context, request, parsed) ?? { status: 421, headers: [], body: "" });
    const balancer = findRoute(context, request, parsed.target);
    if (typeof balancer === "string") return this.fail(balancer);
    const { rule } = (this.traffic.route = balancer.primary!);
    const client = this.#client;
    if (!allows(rule, client.address)) return this.fail("address_denied");
    const redirect = routeRedirect(context, request, parsed, rule);
    if (redirect) return this.#respond(redirect);
    const waitMs =
      rule.rateLimit && context.rateLimiter.take(balancer.name, client.usage.network, rule.rateLimit, performance.now());
    if (waitMs) return this.fail("rate_limited", ["Retry-After", String(Math.ceil(waitMs / 1_000))]);
    if (showsMaintenance(rule, client.address)) return this.fail("maintenance", ["Retry-After", "60"]);
    if (isTooLarge(rule, parsed.headers.contentLength ?? 0)) return this.fail("body_too_large");
    const limit = reachedLimit(context, client, balancer);
    if (limit) return this.fail(limit);
    if (rule.basicAuth) this.#checkPassword(rule.basicAuth, () => this.#askAuthApp(parsed, balancer, rule));
    else this.#askAuthApp(parsed, balancer, rule);
  }

  #checkPassword({ secret, realm = "Restricted" }: NonNullable<Rule["basicAuth"]>, onAccepted: () => void): void {
    const onResult = (result: PasswordResult = "unavailable"): void => {
      if (this.#isClosed || this.traffic.reason) return;
      if (result === "accepted") return onAccepted();
      if (result !== "rejected") return this.fail(result === "busy" ? "client_limit" : "auth_unavailable");
      this.fail("login_required", ["WWW-Authenticate", `Basic realm="${realm.replace(/[^ -~]|["\\]/g, "")}", charset="UTF-8"`]);
    };
    const authorizations = this.request.rawHeaders.filter((text, i) => i % 2 === 0 && text.toLowerCase() === "authorization");
    // The app may take the user's name from a second header.
    const authorization = authorizations.length === 1 ? headerValue(this.request.rawHeaders, "authorization")! : "";
    const extension = this.context.extensions.find(({ checkPassword }) => checkPassword);
    const result = extension?.checkPassword?.(secret, authorization, this.#client.usage.network);
    if (result instanceof Promise) void result.then(onResult, () => onResult());
    else onResult(result);
  }

  #askAuthApp(parsed: ParsedRequest, balancer: Balancer, rule: Rule): void {
    const { forwardAuth } = rule;
    if (!forwardAuth) return this.#forward(parsed, balancer, rule);
    const onVerdict = (verdict: Verdict): void => {
      if (verdict.kind === "allowed") return this.#forward(verdict.parsed, balancer, rule);
      if (verdict.kind === "denied") {
        if (verdict.response.status === 404 || verdict.response.status >= 500) this.traffic.reason = "auth_unavailable";
        return this.#respond(verdict.response);
      }
      this.traffic.error = `${forwardAuth.app}: ${verdict.error}`;
      this.fail("auth_unavailable");
    };
    const authBalancer = this.context.routes.authBalancer(forwardAuth);
    if (!authBalancer) onVerdict({ kind: "failed", error: "the app or its port does not exist" });
    else if (reachedLimit(this.context, this.#client, authBalancer)) this.fail("overloaded");
    else this.#cancelAuth = askAuthApp(this, parsed, forwardAuth, authBalancer, onVerdict);
  }

  #forward(parsed: ParsedRequest, balancer: Balancer, rule: Rule): void {
    const isHttp2 = usesHttp2(rule) && !this.request.takeSocket;
    // A gRPC stream may be idle for long, and its client has its own deadline.
    const timeoutMs = timeoutMsOf(rule) ?? (isHttp2 && isGrpc(this.request) ? this.context.limits.tunnelTimeoutMs : undefined);
    if (timeoutMs !== undefined) this.setStallTimeout(timeoutMs);
    this.#forwarder = isHttp2 ? new Http2Forwarder(this, parsed, balancer) : new Http1Forwarder(this, parsed, balancer);
    this.#forwarder.start();
  }

  #onStall(): void {
    // Closing an idle event stream during a shutdown is not a failure.
    if (this.context.isStopping && this.traffic.isLongLived) return this.response.abort();
    this.fail(this.#forwarder?.isWaitingForInstance ? "instance_timeout" : "client_timeout");
  }

  #respond({ status, headers, body }: OwnResponse): void {
    const { request, response, traffic } = this;
    const bytes = typeof body === "string" ? Buffer.from(body) : body;
    // After these responses, the rest of the request cannot be trusted or will not arrive.
    const closes = request.protocol !== "HTTP/2" && (status === 400 || status === 408 || status === 431);
    traffic.status = status;
    traffic.bytesOut = bytes.length;
    this.setStallTimeout(this.context.limits.stallTimeoutMs);
    const all = traffic.route ? withRouteHeaders([...headers], traffic.route.rule, this.#isSecure) : [...headers];
    if (closes) all.push("Connection", "close");
    if (headerValue(all, "content-type") === undefined) all.push("Content-Type", "text/plain; charset=utf-8");
    response.start(status, [...all, "Content-Length", String(bytes.length)]);
    response.end(bytes.toString("latin1"));
  }
}
