/** A request and its response, in a form that is the same for HTTP/1.1 and HTTP/2. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { constants, type ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { closeAfterRequest, closeAfterResponse } from "@mesolite/net/node-internals";
import type { SignedInConnections } from "../signed-in-connections.ts";
import type { Client } from "../clients.ts";
import { headerLines, headerPairs, http2Headers } from "./header-forms.ts";

export interface ClientConnection {
  readonly client: Client;
  readonly socket: Socket;
  readonly isTls: boolean;
  /** The port that the client used, if a load balancer has reported it. */
  readonly announcedPort: number | undefined;
  /** The listener, if the port belongs to one service. */
  readonly listen: string | undefined;
  signedIn?: SignedInConnections;
}

export interface ClientRequest {
  readonly connection: ClientConnection;
  readonly protocol: "HTTP/1.0" | "HTTP/1.1" | "HTTP/2";
  readonly method: string;
  readonly url: string;
  /** Names and values alternate. For HTTP/2, this includes the pseudo-headers. */
  readonly rawHeaders: readonly string[];
  /** `aborted` is set if the stream ended because the client cancelled it. */
  readonly body: Readable & { readonly aborted: boolean };
  /** Whether a body follows even though no header announces it, which HTTP/2 allows. */
  readonly hasImplicitBody: boolean;
  /** For a request with an `Upgrade` header: takes the socket away from the response. */
  readonly takeSocket: (() => Socket) | undefined;
}

/** The last part of a response. HTTP/2 must know it in advance, and gRPC distinguishes an empty body from none. */
export type LastPart = "headers" | "body" | "trailers";

export interface ClientResponse {
  /** Whether all of the response was handed to the network. */
  readonly isFinished: boolean;
  sendContinue(): void;
  sendEarlyHints(headers: readonly string[]): void;
  /** @param headers names and values alternate */
  start(status: number, headers: string[], lastPart?: LastPart): void;
  /** Sends the headers without waiting for the first part of the body. */
  flush(): void;
  /** Returns false if the caller should wait for `onceDrained`. */
  write(chunk: Buffer): boolean;
  /** @param lastChunk bytes in Latin-1 */
  end(lastChunk?: string, trailers?: readonly string[]): void;
  /** Ends the response in a way that the client recognizes as a failure. */
  abort(): void;
  onceDrained(listener: () => void): void;
  /** The listener is called when the response has finished or failed. */
  onceClosed(listener: () => void): void;
}

const noBytes = Buffer.alloc(0);

/** After an early response, the rest of an upload is discarded for this long. Many clients read only after they have sent it. */
const lingerMs = 30_000;

function linger(request: IncomingMessage): void {
  const { socket } = request;
  const timer = setTimeout(() => socket.destroy(), lingerMs).unref();
  const cancel = (): void => {
    clearTimeout(timer);
    socket.off("close", cancel);
  };
  socket.on("close", cancel);
  closeAfterRequest(request.once("end", cancel).resume());
}

export class Http1Response implements ClientResponse {
  readonly #response: ServerResponse;
  readonly #server: { readonly isDraining: boolean };
  /** Whether the end was written to a socket without a backlog. A client may reset a TLS connection before Node.js confirms it. */
  #isHandedOver = false;

  constructor(response: ServerResponse, server: { readonly isDraining: boolean }) {
    this.#response = response;
    this.#server = server;
  }

  get isFinished(): boolean {
    return this.#isHandedOver || this.#response.writableFinished;
  }

  sendContinue(): void {
    this.#response.writeContinue();
  }

  sendEarlyHints(headers: readonly string[]): void {
    // `writeEarlyHints` throws for many valid links.
    this.#response.socket?.write(`HTTP/1.1 103 Early Hints\r\n${headerLines(headers)}\r\n`, "latin1");
  }

  start(status: number, headers: string[]): void {
    if (this.#server.isDraining) closeAfterResponse(this.#response);
    this.#response.writeHead(status, headers);
  }

  flush(): void {
    this.#response.write(noBytes); // `flushHeaders` would encode non-ASCII header bytes a second time.
  }

  write(chunk: Buffer): boolean {
    return this.#response.write(chunk);
  }

  end(lastChunk = "", trailers?: readonly string[]): void {
    const response = this.#response;
    const { socket } = response;
    if (!socket?.writable) return;
    if (!response.req.complete && response.statusCode !== 408) linger(response.req);
    if (trailers) response.addTrailers(headerPairs(trailers));
    this.#isHandedOver = socket.writableLength === 0;
    if (lastChunk === "") return void response.end("", "latin1");
    // `end(lastChunk)` would append an empty chunk, and a write of two chunks costs more CPU time than a write of one.
    socket.cork();
    response.write(lastChunk, "latin1", (error) => error ?? response.end());
    socket.uncork();
  }

  abort(): void {
    this.#response.destroy();
  }

  onceDrained(listener: () => void): void {
    this.#response.once("drain", listener);
  }

  onceClosed(listener: () => void): void {
    this.#response.on("close", listener);
  }
}

export class Http2Response implements ClientResponse {
  readonly #stream: ServerHttp2Stream;
  #trailers: readonly string[] | undefined;
  /** A gRPC client that is still sending resets the stream after the trailers. */
  #hasSentTrailers = false;

  constructor(stream: ServerHttp2Stream) {
    this.#stream = stream;
  }

  get isFinished(): boolean {
    return this.#hasSentTrailers || (!this.#stream.aborted && this.#stream.rstCode === constants.NGHTTP2_NO_ERROR);
  }

  /** A stream that the client has reset throws on most calls, and emits `close` only later. */
  get #isOpen(): boolean {
    return !this.#stream.destroyed && !this.#stream.closed;
  }

  sendContinue(): void {
    if (this.#isOpen) this.#stream.additionalHeaders({ ":status": 100 });
  }

  sendEarlyHints(headers: readonly string[]): void {
    this.#send(() => this.#stream.additionalHeaders(http2Headers(headers, { ":status": 103 })));
  }

  start(status: number, headers: string[], lastPart: LastPart = "body"): void {
    const stream = this.#stream;
    // Node.js rejects a status above 599, which clients must treat as a server error (RFC 9110, section 15).
    const fields = http2Headers(headers, { ":status": status > 599 ? 500 : status });
    this.#send(() => stream.respond(fields, { endStream: lastPart === "headers", waitForTrailers: lastPart === "trailers" }));
    if (lastPart !== "trailers") return;
    stream.on("wantTrailers", () => {
      this.#hasSentTrailers = true;
      this.#send(() => stream.sendTrailers(http2Headers(this.#trailers ?? [], {})));
    });
  }

  /** Node.js throws for headers that it rejects, and does not document which these are. */
  #send(sendHeaders: () => void): void {
    try {
      if (this.#isOpen) sendHeaders();
    } catch {
      this.abort();
    }
  }

  flush(): void {}

  write(chunk: Buffer): boolean {
    return !this.#stream.writable || this.#stream.write(chunk);
  }

  end(lastChunk?: string, trailers?: readonly string[]): void {
    this.#trailers = trailers;
    if (this.#stream.writable) this.#stream.end(lastChunk ? Buffer.from(lastChunk, "latin1") : undefined);
  }

  abort(): void {
    this.#stream.destroy(new Error("The response is incomplete"));
  }

  onceDrained(listener: () => void): void {
    this.#stream.once("drain", listener);
  }

  onceClosed(listener: () => void): void {
    this.#stream.on("close", listener);
  }
}
