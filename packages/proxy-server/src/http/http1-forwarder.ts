/** Forwards a request to an instance that speaks HTTP/1.1. */
import type { Socket } from "node:net";
import type { Backend, BackendConnection, ConnectionUser } from "../backends/backend.ts";
import { type ResponseHandler, type ResponseHead, ResponseParser } from "../backends/response-parser.ts";
import { connections, type Connector, type Reuse } from "../dialer.ts";
import type { Instance } from "../routing/balancer.ts";
import { SignedInConnections } from "../signed-in-connections.ts";
import { Batch } from "./batch.ts";
import { Forwarder, idempotentMethods, maxReplayBytes } from "./forwarder.ts";
import { headerLines } from "./header-forms.ts";
import { framingHeaders, headerValue, instanceTarget, requestHead, withoutHeaders } from "./headers.ts";

/** The time between the probes for one slow request grows by this factor, so that they cannot fill a small listen backlog. */
const probeBackoff = 4;

/** Requests without a body. No I/O event precedes the next tick, so their connections cannot fail in the meantime. */
const headWrites = new Batch((run) => process.nextTick(run));
/** HTTP/1 responses are completed when the event loop has read from all ready sockets. Node.js does the same for HTTP/2. */
const responseEnds = new Batch((run) => setImmediate(run));

export class Http1Forwarder extends Forwarder<BackendConnection> implements ConnectionUser, ResponseHandler {
  #parser: ResponseParser | undefined;
  /** The period for which the request waits before the next probe, and the backend's `reads` at its start. */
  #wait: { readonly sinceMs: number; readonly durationMs: number; readonly reads: number } | undefined;
  #needsFlush = false;
  #upgradeHead: ResponseHead | undefined;
  /** The end of the body in Latin-1. Node.js joins a string with the headers, and it needs no buffer. */
  #lastChunk: string | undefined;

  get connector(): Connector<BackendConnection> {
    return connections;
  }

  protected get stream(): Socket | undefined {
    return this.link?.socket;
  }

  protected connect(): void {
    const { request, traffic } = this.owner;
    const { isChunked, contentLength = 0, signsIn } = this.parsed.headers;
    if (idempotentMethods.has(request.method)) this.replay = [];
    const own = request.connection.signedIn?.take(this.balancer, signsIn);
    if (!own) return this.#dial(this.replay && !isChunked && contentLength <= maxReplayBytes ? "any" : "recent");
    traffic.instance = own.instance;
    traffic.attempts++;
    this.onConnected(own.connection, own.instance);
  }

  /** A later request on a signed-in connection may upgrade it. */
  #dial(reuse: Reuse): void {
    this.dialer.dial(this.owner.request.takeSocket || this.parsed.headers.signsIn ? "tunnel" : reuse);
  }

  onConnected(connection: BackendConnection, { claim }: Instance): void {
    const { request } = this.owner;
    const { headers, target } = this.parsed;
    this.link = connection;
    this.#parser = new ResponseParser(this, request.method === "HEAD");
    connection.user = this;
    if (headers.signsIn && !connection.isPrivate)
      (request.connection.signedIn ??= new SignedInConnections(request.connection.socket)).add(connection);
    const head = requestHead(request.method, headers, instanceTarget(request, headers, target, claim.rule));
    const { socket } = connection;
    if (!headers.isChunked && !headers.contentLength) return headWrites.add(() => socket.write(head, "latin1"));
    connection.expectEarlyResponse();
    // A small body has usually arrived with the headers, and is sent in the same packet.
    socket.cork();
    setImmediate(() => socket.uncork());
    socket.write(head, "latin1");
    this.sendBody();
  }

  onBackendData(chunk: Buffer): void {
    const parser = this.#parser!;
    this.replay = undefined;
    const problem = parser.push(chunk);
    if (problem !== undefined) return this.failWith("invalid_response", problem);
    if (this.#upgradeHead) return this.#upgrade(this.#upgradeHead, parser.rest);
    this.owner.onProgress();
    if (parser.isDone) return this.#finish(parser.canReuseConnection);
    if (this.#needsFlush) this.owner.response.flush();
    this.#needsFlush = false;
  }

  onBackendClosed(error: string | undefined): void {
    const connection = this.link!;
    const { status, bytesIn } = this.owner.traffic;
    // Closing a connection with an unread upload resets it.
    if (this.#parser!.endsAtClose && (error === undefined || (status >= 300 && bytesIn > 0))) return this.#finish(false);
    if (!this.prepareResend(error)) return;
    // The loss of a pooled connection says nothing about the health of the instance.
    if (!connection.isReused) this.dialer.exclude(connection.backend);
    this.#dial("none");
  }

  /**
   * Moves a request that can be repeated away from an instance that has stopped responding even to new connections. An overloaded
   * instance can look the same, so a request moves only once, and only if there is another instance.
   */
  onReview(nowMs: number): boolean {
    const connection = this.link;
    if (!connection || !this.replay || this.resends > 0) return false;
    const { backend } = connection;
    if (!backend.isSilent) {
      this.#probeIfDue(backend, nowMs);
      return false;
    }
    if (!this.balancer.hasAlternativeTo(backend, nowMs)) return false;
    connection.close();
    if (connection.isReused) this.dialer.exclude(backend);
    this.owner.onProgress();
    this.onBackendClosed(backend.lastError ?? "ETIMEDOUT");
    return true;
  }

  onResponseHead(head: ResponseHead): void {
    if (head.status === 101) return void (this.#upgradeHead = head);
    this.startResponse(head, head.contentLength === undefined && !this.#parser!.isDone ? "trailers" : "body");
    this.#needsFlush = true;
  }

  onResponseBody(chunk: Buffer): void {
    this.owner.traffic.bytesOut += chunk.length;
    this.#needsFlush = false;
    if (this.#parser!.isDone) this.#lastChunk = chunk.toString("latin1");
    else this.writeResponse(Buffer.from(chunk));
  }

  protected sendChunk(chunk: Buffer): boolean {
    const { socket } = this.link!;
    if (chunk.length === 0) return true;
    if (!this.parsed.headers.isChunked) return socket.write(chunk);
    socket.cork();
    socket.write(`${chunk.length.toString(16)}\r\n`, "latin1");
    socket.write(chunk);
    const hasRoom = socket.write("\r\n", "latin1");
    socket.uncork();
    return hasRoom;
  }

  protected sendEnd(): void {
    if (this.parsed.headers.isChunked) this.stream?.write("0\r\n\r\n", "latin1");
  }

  /** Without other traffic, no connection attempt would show that the backend is silent. */
  #probeIfDue(backend: Backend, nowMs: number): void {
    const { connectTimeoutMs } = this.owner.context.limits;
    const wait = this.#wait;
    if (wait && nowMs - wait.sinceMs < wait.durationMs) return;
    this.#wait = { sinceMs: nowMs, durationMs: wait ? wait.durationMs * probeBackoff : connectTimeoutMs, reads: backend.reads };
    if (wait?.reads === backend.reads && this.balancer.hasAlternativeTo(backend, nowMs)) backend.probe(nowMs, connectTimeoutMs);
  }

  #finish(canReuseConnection: boolean): void {
    const connection = this.link;
    if (connection && canReuseConnection && this.body === "ended" && connection.socket.writableLength === 0) {
      this.link = undefined;
      connection.isChallenged = this.parsed.headers.signsIn && this.owner.traffic.status === 401;
      connection.release(performance.now());
    }
    this.stop();
    const trailers = this.#parser!.trailers && withoutHeaders(this.#parser!.trailers, framingHeaders);
    if (this.owner.request.protocol === "HTTP/2") this.writer.end(this.#lastChunk, trailers);
    else responseEnds.add(() => this.writer.end(this.#lastChunk, trailers));
  }

  #upgrade(head: ResponseHead, firstBytes: Buffer | undefined): void {
    const owner = this.owner;
    const protocol = headerValue(head.headers, "upgrade");
    if (!owner.request.takeSocket || protocol === undefined) return this.failWith("invalid_response", "unexpected status 101");
    const headers = [...this.headersFor(head), "Connection", "Upgrade", "Upgrade", protocol];
    const lines = headerLines(headers);
    const instanceSocket = this.link!.detach();
    this.link = undefined;
    this.stop();
    owner.setStallTimeout(undefined);
    owner.traffic.status = 101;
    const clientSocket = owner.request.takeSocket();
    clientSocket.once("close", () => owner.close());
    clientSocket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines}\r\n`, "latin1");
    if (firstBytes) instanceSocket.unshift(firstBytes);
    owner.tunnels.join(clientSocket, instanceSocket, owner.traffic);
  }
}
