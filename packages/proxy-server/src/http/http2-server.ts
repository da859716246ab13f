/** Reads HTTP/2 requests, with or without TLS. Node.js and nghttp2 limit floods of PING, SETTINGS and empty frames. */
import {
  constants,
  type IncomingHttpHeaders,
  performServerHandshake,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { Socket } from "node:net";
import type { Limits } from "../proxy-context.ts";
import { type ClientConnection, Http2Response } from "./client-request.ts";
import { maxRequestHeaderBytes, maxRequestHeaders } from "./headers.ts";
import type { RequestHandler } from "./http1-server.ts";
import { connectionWindowBytes, maxWindowBytes, UploadWindows } from "./upload-windows.ts";

/** The start of the connection preface. No request of HTTP/1.1 has this method. */
const preface = "PRI ";

export function prefaceBytes(): number {
  return preface.length;
}

export function isHttp2Preface(bytes: Buffer): boolean {
  return bytes.toString("latin1", 0, preface.length) === preface;
}

export const maxConcurrentStreams = 100;
/**
 * Node.js counts a cancelled stream until the next turn of the event loop, and resets new ones above the limit. With a trusted
 * proxy those belong to other users, so it gets more room.
 */
const maxTrustedStreams = 250;

/**
 * A cancelled stream does not count as concurrent, so a client could start requests without limit (CVE-2023-44487). A browser
 * cancels all its streams when the user leaves a page, which this limit allows twice. The limit applies neither to a trusted proxy,
 * which carries many users, nor to a stream whose response has started.
 */
export const maxCancelledStreams = 2 * maxConcurrentStreams;
const cancelWindowMs = 10_000;

/** How long a connection may stay open after the proxy has closed its session. */
const closeTimeoutMs = 1_000;

export class Http2Server {
  readonly #limits: Limits;
  readonly #handle: RequestHandler;
  readonly #warn: (address: string, line: string) => void;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #windows = new UploadWindows();
  #isStopped = false;

  constructor(limits: Limits, handle: RequestHandler, warn: (address: string, line: string) => void) {
    this.#limits = limits;
    this.#handle = handle;
    this.#warn = warn;
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  accept(socket: Socket, connection: ClientConnection): void {
    socket.allowHalfOpen = false;
    const session = performServerHandshake(socket, {
      settings: {
        maxConcurrentStreams: connection.client.isTrusted ? maxTrustedStreams : maxConcurrentStreams,
        maxHeaderListSize: maxRequestHeaderBytes,
        initialWindowSize: maxWindowBytes,
      },
      maxHeaderListPairs: maxRequestHeaders,
      maxSessionInvalidFrames: 100,
    });
    session.once("connect", () => session.destroyed || session.setLocalWindowSize(connectionWindowBytes));
    // Only requests keep a connection open. Pings and headers that never end do not.
    const closeAfter = (timeoutMs: number) => setTimeout(() => session.destroy(), timeoutMs).unref();
    let idleTimer = closeAfter(this.#limits.headerTimeoutMs);
    let streams = 0;
    let cancelled = 0;
    let windowEndMs = 0;

    const onCancelled = (): void => {
      if (performance.now() > windowEndMs) [cancelled, windowEndMs] = [0, performance.now() + cancelWindowMs];
      if (++cancelled <= maxCancelledStreams || session.destroyed) return;
      const { address } = connection.client;
      this.#warn(
        address,
        `Closed an HTTP/2 connection from ${address}, which cancelled more than ${maxCancelledStreams} requests`,
      );
      session.destroy(undefined, constants.NGHTTP2_ENHANCE_YOUR_CALM);
    };

    session.on("stream", (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _flags: number, rawHeaders: string[] = []) => {
      if (streams++ === 0) clearTimeout(idleTimer);
      stream.on("error", () => {});
      stream.on("aborted", () => {
        // After a reset without an error code, Node.js would keep the stream open until its body has been read.
        process.nextTick(() => stream.destroy());
        if (!connection.client.isTrusted && !stream.headersSent) onCancelled();
      });
      const hasImplicitBody = !stream.endAfterHeaders;
      if (hasImplicitBody) this.#windows.add(session, stream);
      stream.on("close", () => {
        if (hasImplicitBody) this.#windows.remove(session, stream);
        if (--streams === 0 && !session.destroyed) idleTimer = closeAfter(this.#limits.keepAliveTimeoutMs);
      });
      const { ":method": method = "", ":path": url = "" } = headers;
      this.#handle(
        { connection, protocol: "HTTP/2", method, url, rawHeaders, body: stream, hasImplicitBody, takeSocket: undefined },
        new Http2Response(stream),
      );
    });

    this.#sessions.add(session);
    session.on("error", () => {});
    session.once("close", () => {
      clearTimeout(idleTimer);
      this.#sessions.delete(session);
    });
    // Node.js only ends its side of the connection, and then waits for the client.
    socket.once("finish", () => setTimeout(() => socket.destroy(), closeTimeoutMs).unref());
    if (this.#isStopped) session.close();
  }

  /** Sends GOAWAY. Each connection closes when its requests have finished. */
  stop(): void {
    this.#isStopped = true;
    for (const session of this.#sessions) session.close();
  }
}
