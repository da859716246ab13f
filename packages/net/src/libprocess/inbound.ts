import type { IncomingMessage as HttpMessage, Server as HttpServer, ServerResponse } from "node:http";
import { createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { oneLine } from "@mesolite/base";
import {
  defaultParserLimits,
  authentication,
  formatUpid,
  type IncomingMessage,
  MessageParser,
  parseUpid,
  sniffConnection,
  type Upid,
} from "@mesolite/wire";
import { collectBody } from "../http/collect-body.ts";
import { toOriginForm } from "../http/incoming-request.ts";
import { createKeepAliveServer } from "../http/keep-alive.ts";
import { refuseConnection, refuseRequest } from "../http/refuse-client.ts";
import { SilentConnections } from "../http/silent-connections.ts";
import { writeResponse } from "../http/write-response.ts";
import { closeAfterResponse, trackConnections } from "../node-internals.ts";
import { type Acceptor, openAcceptor } from "../tls/acceptor.ts";
import { certifiedPeer } from "../tls/peer-certificate.ts";
import { clusterTls } from "../tls/tls.ts";
import { FrameworkAddresses } from "./framework-addresses.ts";
import type { LibprocessMessage, LibprocessNodeOptions } from "./node-options.ts";

/**
 * The time that a connection has to complete its headers after it sends its first byte. A connection that sends nothing is a
 * libprocess link, and may stay open.
 */
const headTimeoutMs = 30_000;

/** The listening side of a node. It distinguishes libprocess peers from HTTP clients by the first bytes of each connection. */
export class Inbound {
  received = 0;
  readonly frameworks = new FrameworkAddresses();
  readonly #options: LibprocessNodeOptions;
  readonly #http: HttpServer;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #httpSockets = new Set<Socket>();
  readonly #peerSockets = new Set<Socket>();
  /** The value of `#disconnects` when each connection was accepted. The key is `endpointsOf`, because TLS replaces the socket. */
  readonly #acceptedAt = new Map<string, number>();
  #disconnects = 0;
  readonly #silent = new SilentConnections((line) => this.#options.onNote?.(line, "idle connections"));
  #acceptor: Acceptor | undefined;
  #verifiesSenders = false;

  constructor(options: LibprocessNodeOptions) {
    this.#options = options;
    // Check for libprocess messages on HTTP connections too, because third-party HTTP libraries may mix messages and ordinary
    // requests on one connection.
    this.#http = createKeepAliveServer((request, response) => {
      toOriginForm(request);
      if (isMessage(request)) void this.#handleMessage(request, response);
      else options.listener(request, response);
    });
    this.#server = createServer(
      { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 },
      (socket) => {
        const key = endpointsOf(socket);
        this.#acceptedAt.set(key, this.#disconnects);
        socket.once("close", () => this.#acceptedAt.delete(key));
        this.#acceptor?.accept(socket);
      },
    );
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address ? address.port : this.#options.port;
  }

  get verifiesSenders(): boolean {
    return this.#verifiesSenders;
  }

  async listen(): Promise<void> {
    const { host, port, tls = clusterTls(), onNote } = this.#options;
    this.#verifiesSenders = tls.settings.verifiesSenders;
    this.#acceptor = await openAcceptor({
      tls,
      allowsPlain: (socket) => this.#options.plainPeers?.allowsPlainFrom(socket) === true,
      enter: (socket) => this.#accept(socket),
      note: (line, peer) => onNote?.(line, peer),
    });
    await new Promise<void>((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ host, port, backlog: 4096 }, () => {
        this.#server.off("error", reject);
        resolve();
      });
    });
    this.#server.on("error", (error) =>
      this.#options.onNote?.(`cannot accept a connection: ${error.message}`, "new connections"),
    );
    trackConnections(this.#http);
  }

  /**
   * Closes the connections from peers. Any unread data on them is lost. A connection that has sent nothing yet may belong to an
   * HTTP client, so it is closed only when it turns out to be a peer's.
   */
  disconnect(): void {
    this.#disconnects++;
    for (const socket of this.#peerSockets) socket.destroy();
  }

  async close(graceMs: number, settleMs: number): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    if (settleMs > 0) await Promise.race([closed, sleep(settleMs, undefined, { ref: false })]);
    this.#acceptor?.close();
    for (const socket of this.#sockets) if (!this.#httpSockets.has(socket)) socket.destroy();
    const deadlineMs = performance.now() + graceMs;
    while (this.#httpSockets.size > 0 && performance.now() < deadlineMs) {
      this.#http.closeIdleConnections();
      await sleep(20);
    }
    this.#http.close(); // Stops the server's timers. It has no listening socket.
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #accept(socket: Socket): void {
    const acceptedAt = this.#acceptedAt.get(endpointsOf(socket)) ?? this.#disconnects;
    this.#sockets.add(socket);
    this.#silent.add(socket);
    socket.on("close", () => {
      this.#sockets.delete(socket);
      this.#httpSockets.delete(socket);
      this.#peerSockets.delete(socket);
    });
    socket.on("error", onQuietError);
    socket.on("end", onQuietEnd);
    let head: Buffer = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      if (head.length === 0) socket.setTimeout(headTimeoutMs, () => socket.destroy());
      head = head.length === 0 ? chunk : Buffer.concat([head, chunk]);
      const kind = sniffConnection(head);
      if (kind === "needMore") return;
      socket.off("data", onData);
      socket.setTimeout(0);
      socket.removeAllListeners("timeout");
      if (kind !== "libprocess" || !isLibprocessPeer(head)) this.#handOver(socket, head);
      else if (acceptedAt === this.#disconnects) this.#parse(socket, head);
      else socket.destroy();
    };
    socket.on("data", onData);
  }

  #handOver(socket: Socket, head: Buffer): void {
    socket.off("error", onQuietError);
    socket.off("end", onQuietEnd);
    this.#httpSockets.add(socket);
    socket.pause();
    socket.unshift(head);
    this.#http.emit("connection", socket);
    process.nextTick(() => socket.resume());
  }

  #parse(socket: Socket, head: Buffer): void {
    const reason = this.#options.refusal?.(socket);
    if (reason !== undefined) return refuseConnection(socket, reason);
    this.#peerSockets.add(socket);
    const parser = new MessageParser();
    const onData = (chunk: Buffer): void => {
      const { messages, error } = parser.push(chunk);
      for (const message of messages) this.#deliver(message, socket);
      if (!error) return;
      const peer = socket.remoteAddress ?? "an unknown address";
      this.#options.onNote?.(`${peer}: ${error.message}; closing the connection`, peer);
      socket.destroy();
    };
    socket.on("data", onData);
    onData(head);
  }

  #deliver({ from, to, name, body, wantsReply }: IncomingMessage, socket: Socket): void {
    const message = { from: formatUpid(from), to, name, body };
    // Closing the connection makes a real daemon reconnect, with a certificate that may have been renewed in the meantime.
    if (this.#isForged(from, message, socket)) return void socket.destroy();
    const known = this.#options.knows?.(to) ?? true;
    // libprocess peers discard replies, so none are sent to them.
    if (wantsReply) socket.write(`HTTP/1.1 ${known ? "202 Accepted" : "404 Not Found"}\r\nContent-Length: 0\r\n\r\n`);
    this.received++;
    if (known) this.#options.onMessage(message);
  }

  /** The sender's pid is only a header, which any client can set. A client certificate proves the address in it. */
  #isForged(from: Upid, message: LibprocessMessage, socket: Socket): boolean {
    if (!this.#verifiesSenders) return false;
    const { ips, isAgentMachine } = certifiedPeer(socket);
    const isMaster = from.id === "master";
    if (ips.includes(from.host) && !(isMaster && isAgentMachine)) return false;
    const isOwn = (pid: Upid | undefined): boolean => pid === undefined || this.frameworks.allows(pid, socket);
    const isFromFramework = !isMaster && this.#options.isFromFramework?.(message);
    if (isFromFramework && isOwn(from) && isOwn(authenticatedPid(message))) return false;
    const peer = socket.remoteAddress ?? "an unknown address";
    const problem = `it has no valid client certificate for the sender ${oneLine(message.from, 100)} (LIBPROCESS_SSL_VERIFY_SENDERS)`;
    this.#options.onNote?.(`Rejected a message from ${peer}: ${problem}`, peer);
    return true;
  }

  async #handleMessage(request: HttpMessage, response: ServerResponse): Promise<void> {
    const reason = this.#options.refusal?.(request.socket);
    if (reason !== undefined) return refuseRequest(response, reason);
    const refusal = this.#options.guard?.(request);
    if (refusal) return writeResponse(request, response, refusal, { gzip: false, headers: {}, onBug: () => {} });
    const finish = (status: number): void => void response.writeHead(status, { "Content-Length": "0" }).end();
    const from = parseUpid(String(request.headers["libprocess-from"] ?? ""));
    const path = /^\/([^/?]+)\/([^/?]+)(?:\?|$)/.exec(request.url ?? "");
    if (!from || !path) return finish(400);
    const body = await collectBody(request, defaultParserLimits.maxBodyBytes).catch(() => undefined);
    if (!body) return finish(413);
    let to: string;
    try {
      to = decodeURIComponent(path[1] as string);
    } catch {
      return finish(400);
    }
    if (!(this.#options.knows?.(to) ?? true)) return finish(404);
    const message = { from: formatUpid(from), to, name: path[2] as string, body };
    if (this.#isForged(from, message, request.socket)) {
      closeAfterResponse(response);
      return finish(403);
    }
    this.received++;
    this.#options.onMessage(message);
    finish(202);
  }
}

function endpointsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}

function isMessage(request: HttpMessage): boolean {
  return request.method === "POST" && request.headers["libprocess-from"] !== undefined;
}

/**
 * Returns whether the peer is the real libprocess library, the only client that is guaranteed to send nothing but messages on a
 * connection.
 */
function isLibprocessPeer(head: Buffer): boolean {
  return /\r?\nuser-agent:[ \t]*libprocess\//i.test(head.toString("latin1", 0, 8192));
}

function onQuietError(): void {
  // A "close" event follows.
}

function onQuietEnd(this: Socket): void {
  this.end();
}

/** A login acts for a second process, whose previous login it ends. */
function authenticatedPid({ name, body }: LibprocessMessage): Upid | undefined {
  if (name !== "mesos.internal.AuthenticateMessage") return undefined;
  try {
    return parseUpid(authentication.AuthenticateMessage.decode(body).pid);
  } catch {
    return undefined; // The receiver reports the invalid message.
  }
}
