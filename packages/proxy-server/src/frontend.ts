/** Accepts the connections of clients on all ports, and hands each one to the code for its protocol. */
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import type { Log } from "@mesolite/runtime";
import { allows } from "./access/address-rules.ts";
import { type Admission, Clients, type LoadBalancers } from "./clients.ts";
import { Exchange } from "./http/exchange.ts";
import { Http1Server, type RequestHandler } from "./http/http1-server.ts";
import { Http2Server, isHttp2Preface, prefaceBytes } from "./http/http2-server.ts";
import { TlsTerminator } from "./http/tls-terminator.ts";
import { peek } from "./peek.ts";
import type { Receive } from "./ports/listen.ts";
import { UdpSessions } from "./ports/udp-sessions.ts";
import type { ProxyContext } from "./proxy-context.ts";
import { modeOf } from "./routing/balancer.ts";
import { Tunnels } from "./tunnel.ts";

/** A daemon exits 10 s after SIGTERM at the latest. The rest of that time is for the access log and the cached routes. */
const stopTimeoutMs = 8_000;

/**
 * Idle connections stay open for this long during a shutdown. A busy client then gets `Connection: close` with its next
 * response, instead of losing a request that it has just sent.
 */
const idleGraceMs = 250;

/** A replaced process keeps its connections for this long. The limit also keeps such processes from piling up. */
const drainTimeoutMs = 300_000;

/**
 * Node.js cannot announce a GOAWAY, so a request that crosses one is refused. A replaced process therefore sends it only to the
 * HTTP/2 connections that have not ended by themselves after this time.
 */
const goAwayAfterMs = 180_000;

export class Frontend {
  readonly clients: Clients;
  readonly tls: TlsTerminator;
  readonly udp: UdpSessions;
  readonly #context: ProxyContext;
  readonly #log: Log;
  readonly #tunnels: Tunnels;
  readonly #http1: Http1Server;
  readonly #http2: Http2Server;

  /** @param warn a rate-limited log for problems that a client causes */
  constructor(context: ProxyContext, balancers: LoadBalancers, log: Log, warn: (address: string, line: string) => void) {
    const handle: RequestHandler = (request, response) =>
      new Exchange(context, this.#tunnels, this.clients, request, response).start();
    this.#context = context;
    this.#log = log;
    this.#tunnels = new Tunnels(context);
    this.udp = new UdpSessions(context);
    this.#http1 = new Http1Server(context, handle);
    this.#http2 = new Http2Server(context.limits, handle, warn);
    this.clients = new Clients(context.limits, balancers, warn);
    this.tls = new TlsTerminator(context, (socket) => this.#onSecure(socket), log);
  }

  acceptHttp(socket: Socket): void {
    this.clients.admit(socket, (admission) => this.#acceptPlain(socket, admission, undefined));
  }

  acceptHttps(socket: Socket): void {
    socket.allowHalfOpen = false; // Otherwise a client that leaves during the handshake is noticed only by the timeout.
    this.clients.admit(socket, (admission) => this.#acceptTls(socket, admission));
  }

  acceptDedicated(socket: Socket, listen: string): void {
    const { localPort } = socket;
    this.clients.admit(socket, (admission) => {
      const claim = this.#context.routes.atPort(listen)?.primary;
      if (!claim || localPort === undefined) socket.destroy();
      else if (modeOf(claim.rule) === "tcp") this.#tunnels.accept(socket, admission.client, claim.balancer, localPort);
      else this.#acceptPlain(socket, admission, listen);
    });
  }

  receiverOf(listen: string): Receive {
    return (socket, port, datagram, client) => {
      const balancer = this.#context.routes.atPort(listen);
      if (!balancer?.primary) return;
      if (!allows(balancer.primary.rule, client.address)) this.udp.droppedDatagrams++;
      else this.udp.receive({ balancer, socket, port, client }, datagram);
    };
  }

  /** Waits for the clients to leave. An idle connection keeps its usual timeout, because a request may be on its way. */
  async drain(): Promise<void> {
    const startMs = performance.now();
    this.udp.stop();
    while (this.clients.connections > 0 && performance.now() - startMs < drainTimeoutMs) {
      if (performance.now() - startMs > goAwayAfterMs) this.#http2.stop();
      await sleep(100);
    }
  }

  /** Lets the requests in flight finish, and closes all connections. The ports must already be closed. */
  async stop(): Promise<void> {
    const startMs = performance.now();
    this.#http2.stop();
    this.#tunnels.stop();
    this.udp.stop();
    while (this.clients.connections > 0 && performance.now() - startMs < stopTimeoutMs) {
      await sleep(10);
      if (performance.now() - startMs < idleGraceMs) continue;
      if (this.#context.requests === 0 && this.#tunnels.tcpConnections === 0 && this.#http2.sessions === 0) break;
      this.#http1.closeIdleConnections();
    }
    const unfinished = this.#context.requests + this.#tunnels.tcpConnections;
    if (unfinished > 0)
      this.#log.warn(`Closing ${unfinished} requests and TCP connections that did not finish in ${stopTimeoutMs / 1_000} s`);
    await this.clients.closeAll();
    this.#http1.close();
  }

  #acceptPlain(socket: Socket, { client, announcedPort }: Admission, listen: string | undefined): void {
    const connection = { client, socket, isTls: false, announcedPort, listen };
    peek(socket, this.#context.limits.headerTimeoutMs, prefaceBytes, (bytes) => {
      if (!bytes) return;
      if (isHttp2Preface(bytes)) return this.#http2.accept(socket, connection);
      this.#http1.accept(socket, connection);
      socket.resume();
    });
  }

  #acceptTls(socket: Socket, admission: Admission): void {
    const { client } = admission;
    this.clients.expectTls(socket, admission);
    const { routes, httpsPort = 0, webUi } = this.#context;
    const claim = routes.atPort(String(httpsPort))?.primary;
    const passesTls = claim !== undefined && "passesTls" in claim.rule;
    if (!passesTls && !webUi) return this.tls.accept(socket);
    this.tls.accept(socket, (name) => {
      if (name.toLowerCase() === webUi?.host) {
        void webUi.accept(socket, client.address);
        return true;
      }
      if (!passesTls || routes.terminatesTls(name, claim.service)) return false;
      socket.allowHalfOpen = true;
      this.#tunnels.accept(socket, client, claim.balancer, httpsPort);
      return true;
    });
  }

  #onSecure(socket: TLSSocket): void {
    const admission = this.clients.admissionOf(socket);
    if (!admission) return void socket.destroy();
    const connection = {
      client: admission.client,
      socket,
      isTls: true,
      announcedPort: admission.announcedPort,
      listen: undefined,
    };
    if (socket.alpnProtocol === "h2") this.#http2.accept(socket, connection);
    else this.#http1.accept(socket, connection);
  }
}
