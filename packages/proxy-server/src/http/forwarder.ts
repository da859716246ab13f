/**
 * Sends one request to an instance and streams the response back, with backpressure in both directions. The subclasses speak the
 * instance's protocol.
 */
import type { Duplex } from "node:stream";
import type { ResponseHead } from "../backends/response-parser.ts";
import { type Connector, type DialClient, Dialer, type Link } from "../dialer.ts";
import type { ProxyContext } from "../proxy-context.ts";
import type { Reason } from "../reasons.ts";
import { type Balancer, cookieValue, type Instance, timeoutMsOf } from "../routing/balancer.ts";
import type { Traffic } from "../traffic.ts";
import type { Tunnels } from "../tunnel.ts";
import type { ClientRequest, ClientResponse, LastPart } from "./client-request.ts";
import { type BodyWriter, compress } from "./compression.ts";
import { cookieNamed, headerValue, isHttps, responseHeaders } from "./headers.ts";
import { rewriteLocations, withRouteHeaders } from "./response-rules.ts";
import { isTooLarge, type ParsedRequest } from "./route-request.ts";

export const idempotentMethods: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"]);

/** A body is kept up to this size, so that the request can be sent again. */
export const maxReplayBytes = 64 * 1024;

/** The limit keeps a request that crashes its instance from crashing all of them. */
const maxResends = 2;

export interface ForwarderOwner {
  readonly context: ProxyContext;
  readonly tunnels: Tunnels;
  readonly request: ClientRequest;
  readonly response: ClientResponse;
  readonly traffic: Traffic;
  fail(reason: Reason): void;
  onProgress(): void;
  setStallTimeout(timeoutMs: number | undefined): void;
  close(): void;
}

export abstract class Forwarder<L extends Link = Link> implements DialClient<L> {
  protected readonly owner: ForwarderOwner;
  protected readonly parsed: ParsedRequest;
  protected readonly balancer: Balancer;
  protected readonly dialer: Dialer<L>;
  protected link: L | undefined;
  /** The body that was sent so far. Undefined if the request must not be sent again. */
  protected replay: Buffer[] | undefined;
  protected resends = 0;
  protected body: "unread" | "streaming" | "ended";
  protected writer: BodyWriter;
  readonly #stickyCookie: string | undefined;
  #awaitsContinue: boolean;
  #isCounted = false;
  #isClientBehind = false;

  constructor(owner: ForwarderOwner, parsed: ParsedRequest, balancer: Balancer) {
    const { headers } = parsed;
    this.owner = owner;
    this.parsed = parsed;
    this.balancer = balancer;
    this.#stickyCookie = balancer.primary?.rule.sticky ? cookieNamed(headers.cookie, balancer.cookieName) : undefined;
    this.dialer = new Dialer(balancer, owner.context.limits, owner.traffic, this, this.#stickyCookie);
    this.body = headers.isChunked || headers.contentLength ? "unread" : "ended";
    this.#awaitsContinue = headers.expectsContinue;
    this.writer = owner.response;
  }

  abstract get connector(): Connector<L>;
  /** The socket or the stream of `link`. */
  protected abstract get stream(): Duplex | undefined;
  abstract onConnected(link: L, instance: Instance): void;
  protected abstract connect(): void;
  /** Returns false if no more should be sent until `onBackendDrain`. */
  protected abstract sendChunk(chunk: Buffer): boolean;
  protected abstract sendEnd(): void;

  /** Whether a stall is the fault of the instance, and not of the client. */
  get isWaitingForInstance(): boolean {
    if (!this.link) return this.#isCounted;
    if (this.#isClientBehind) return false;
    return this.body === "ended" || this.#awaitsContinue || this.stream?.writableNeedDrain === true;
  }

  start(): void {
    this.#setCounted(true);
    this.connect();
  }

  /** Stops using the instance. The rest of the request body is discarded. */
  stop(): void {
    this.#setCounted(false);
    this.dialer.cancel();
    this.link?.close();
    this.link = undefined;
    this.replay = undefined;
    if (this.body === "streaming") this.owner.request.body.resume();
  }

  onDialFailed(reason: Reason): void {
    this.owner.fail(reason);
  }

  onBackendDrain(): void {
    this.owner.onProgress();
    if (this.body === "streaming") this.owner.request.body.resume();
  }

  onContinue(): void {
    if (this.#awaitsContinue) this.owner.response.sendContinue();
    this.#awaitsContinue = false;
  }

  onEarlyHints(head: ResponseHead): void {
    if (this.owner.request.protocol !== "HTTP/1.0") this.owner.response.sendEarlyHints(responseHeaders(head));
  }

  /** Sends the request body from its start. */
  protected sendBody(): void {
    const { body } = this.owner.request;
    if (this.body === "unread") {
      body.on("data", (chunk: Buffer) => this.#onRequestData(chunk)).on("end", () => this.#onRequestEnd());
      this.body = "streaming";
    }
    if (this.resends > 0) for (const chunk of this.replay ?? []) this.sendChunk(chunk);
    if (this.body === "streaming") body.resume();
    else this.sendEnd();
  }

  /** Returns whether the caller should dial again after the loss of the link. Otherwise the request has failed. */
  protected prepareResend(error = "closed by the instance"): boolean {
    this.owner.traffic.error = error;
    if (!this.replay || this.resends++ >= maxResends) {
      this.owner.fail("instance_closed");
      return false;
    }
    this.link?.close();
    this.link = undefined;
    if (this.body === "streaming") this.owner.request.body.pause();
    return true;
  }

  protected startResponse(head: ResponseHead, lastPart: LastPart): void {
    const { context, request, response, traffic, tunnels } = this.owner;
    const { rule } = traffic.instance!.claim;
    let headers = this.headersFor(head);
    if (rule.compress && lastPart !== "headers")
      ({ headers, writer: this.writer = response } = compress(request, response, head, headers));
    // `Content-Length` comes last, because Node.js decodes a `Content-Disposition` that follows it as UTF-8.
    if (head.contentLength !== undefined && this.writer === response) headers.push("Content-Length", String(head.contentLength));
    else if (headerValue(headers, "content-type")?.startsWith("text/event-stream")) {
      traffic.isLongLived = true;
      this.#setCounted(false);
      this.link?.markLongLived();
      this.owner.setStallTimeout(timeoutMsOf(rule) ?? context.limits.tunnelTimeoutMs);
      // Clients reconnect only if they used GET.
      if (request.method === "GET") tunnels.addEventStream(this.owner);
    }
    traffic.status = head.status;
    response.start(head.status, headers, lastPart);
  }

  protected writeResponse(chunk: Buffer): void {
    if (this.writer.write(chunk) || this.#isClientBehind) return;
    this.#isClientBehind = true;
    this.stream?.pause();
    this.writer.onceDrained(() => {
      this.#isClientBehind = false;
      this.owner.onProgress();
      this.stream?.resume();
    });
  }

  protected headersFor(head: ResponseHead): string[] {
    const { context, request, traffic } = this.owner;
    const { claim, endpoint } = traffic.instance!;
    const { rule } = claim;
    const isSecure = isHttps(request, this.parsed.headers);
    let headers = responseHeaders(head);
    if (rule.stripPrefix || rule.hostHeader) rewriteLocations(headers, claim, context.routes, this.parsed.target, isSecure);
    headers = withRouteHeaders(headers, rule, isSecure);
    if (this.parsed.authCookies) headers.push(...this.parsed.authCookies);
    if (this.balancer.primary?.rule.sticky && this.#stickyCookie !== cookieValue(endpoint)) {
      const attributes = `Path=/; HttpOnly; SameSite=Lax${isSecure ? "; Secure" : ""}`;
      headers.push("Set-Cookie", `${this.balancer.cookieName}=${cookieValue(endpoint)}; ${attributes}`);
    }
    return headers;
  }

  protected failWith(reason: Reason, error: string): void {
    this.owner.traffic.error = error;
    this.owner.fail(reason);
  }

  #onRequestData(chunk: Buffer): void {
    const { request, traffic } = this.owner;
    traffic.bytesIn += chunk.length;
    this.#awaitsContinue = false;
    if (traffic.bytesIn > maxReplayBytes) this.replay = undefined;
    // Each chunk keeps its whole read buffer alive, so their number is limited too.
    if (this.replay && this.replay.push(chunk) > 64) this.replay = [Buffer.concat(this.replay)];
    if (!this.link) return;
    if (traffic.route && isTooLarge(traffic.route.rule, traffic.bytesIn)) return this.owner.fail("body_too_large");
    this.owner.onProgress();
    if (!this.sendChunk(chunk)) request.body.pause();
  }

  #onRequestEnd(): void {
    const { request, response } = this.owner;
    // A cancelled HTTP/2 stream can end normally. The instance must not take the partial body for a complete one.
    if (request.body.aborted) {
      this.stop();
      return response.abort();
    }
    this.body = "ended";
    this.sendEnd();
  }

  #setCounted(isCounted: boolean): void {
    if (isCounted !== this.#isCounted) this.balancer.requests += isCounted ? 1 : -1;
    this.#isCounted = isCounted;
  }
}
