/**
 * The undocumented interfaces of Node.js and V8 that Mesolite uses. `scripts/node-internals.mjs` keeps them out of other files.
 * Each one either has a fallback, or is tested at startup by `node-problem.ts`.
 */
import { Socket as UdpSocket } from "node:dgram";
import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import { type Server as NetServer, Socket } from "node:net";
import type { SecureContext } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

// Tested at startup

/** Starts the timeouts and the connection tracking of a server that is given its connections, and so never listens itself. */
export function trackConnections(server: Server): void {
  server.emit("listening");
}

/** Unlike `setHeader`, this does not change how `writeHead` treats a list with repeated headers. */
export function closeAfterResponse(response: ServerResponse): void {
  response.shouldKeepAlive = false;
}

/** Whether the connection was closed or the response has ended, so that a new `close` listener may never be called. */
export function isResponseClosed(response: ServerResponse): boolean {
  return response.destroyed || response.closed;
}

/** The parser that Node.js attaches to a socket. `onIncoming` is llhttp's callback `on_headers_complete`. */
interface NodeParser {
  onIncoming: (request: IncomingMessage & { readonly upgrade: boolean }, keepAlive: boolean) => number;
}

/** The result with which `on_headers_complete` makes llhttp skip the body and stop. */
const stopAfterHeaders = 2;

/**
 * Gives a connection to a server, whose `upgrade` listener then receives a request's body unparsed. Node.js 26 would parse that body.
 * Its `shouldUpgradeCallback` is no alternative: after a declined upgrade, Node.js ignores parse errors and discards pipelined
 * requests.
 */
export function parseUntilUpgrade(server: Server, socket: Socket): void {
  server.emit("connection", socket);
  const { parser } = socket as Socket & { parser: NodeParser };
  const { onIncoming } = parser;
  parser.onIncoming = (request, keepAlive) => {
    const result = onIncoming(request, keepAlive);
    return request.upgrade ? stopAfterHeaders : result;
  };
}

/** Creates the response that Node.js omits for an upgrade request. `takeSocket` takes the connection back from the response. */
export function upgradeResponse(request: IncomingMessage): {
  readonly response: ServerResponse;
  readonly takeSocket: () => Socket;
} {
  const { socket } = request;
  const response = new ServerResponse(request);
  const onDrain = (): void => void response.emit("drain");
  socket.on("drain", onDrain);
  response.assignSocket(socket);
  const takeSocket = (): Socket => {
    response.detachSocket(socket);
    return socket.off("drain", onDrain);
  };
  return { response, takeSocket };
}

// With a fallback

/** Fallback: false, so that the caller leaves the encoding to Node.js. */
export function isChunked({ chunkedEncoding = false }: Partial<ServerResponse>): boolean {
  return chunkedEncoding;
}

/** Gives bytes to an HTTP client's parser as if the server had sent them. Fallback: the parser does not receive them. */
export function feedResponseParser(socket: Socket, bytes: Buffer): void {
  socket.emit("data", bytes);
}

/**
 * Keeps a socket open for reading after the peer's reset has failed a write, which then never completes. Fallback: Node.js destroys
 * the socket with the data that it has not read.
 */
export function readAfterWriteError(socket: Socket, onError: (code: string) => void): void {
  type Callback = (error?: NodeJS.ErrnoException | null) => void;
  const guarded =
    (done: Callback): Callback =>
    (error) =>
      error?.code === "EPIPE" || error?.code === "ECONNRESET" ? onError(error.code) : done(error);
  const [write, writev] = [socket._write.bind(socket), socket._writev?.bind(socket)];
  socket._write = (chunk, encoding, done): void => write(chunk, encoding, guarded(done));
  if (writev) socket._writev = (chunks, done): void => writev(chunks, guarded(done));
}

/**
 * Makes an HTTP server close only its own side after the last response, until the request has arrived. Fallback: a client that is
 * still sending gets a reset.
 */
export function closeAfterRequest(request: IncomingMessage): void {
  const { socket } = request;
  const destroySoon = (): void => Socket.prototype.destroySoon.call(socket);
  socket.destroySoon = (): void => {
    if (request.complete) return destroySoon();
    socket.end();
    request.once("end", destroySoon);
  };
}

/** Fallback: the garbage collector frees the context. */
export function freeSecureContext({ context }: SecureContext): void {
  (context as { close?: () => void } | undefined)?.close?.();
}

type TuningFlag =
  | "--no-parallel-scavenge"
  | `--${"" | "no-"}optimize-for-size`
  | `--${"heap-growing-percent" | "incremental-marking-soft-trigger" | "semi-space-growth-factor" | "wasm-tiering-budget"}=${number}`;

/** Applies to all threads. Fallback: V8 reports an unknown flag on standard error, and keeps its default. */
export function tuneV8(flag: TuningFlag): void {
  setFlagsFromString(flag);
}

let collect: ((options: { readonly type: "minor" }) => void) | undefined;

/** Fallback: V8 collects the garbage later. */
export function collectYoungGarbage(): void {
  if (!collect) {
    setFlagsFromString("--expose-gc");
    collect = (runInNewContext("globalThis.gc") as typeof collect) ?? ((): void => {});
  }
  collect({ type: "minor" });
}

// Passing sockets between unrelated processes. Fallback: if `tryHandover` fails at startup, a daemon closes its ports when it restarts.

/** A socket that neither accepts nor reads yet. */
export interface SocketHandle {
  readonly fd: number;
  close(): void;
}

interface PipeHandle extends SocketHandle {
  readonly constructor: new (type: number) => PipeHandle;
  pendingHandle?: SocketHandle | undefined;
  open(fd: number): number;
  writeUtf8String(request: { handle: SocketHandle } | null, text: string, handle?: SocketHandle): number;
}

export interface HandlePipe {
  readonly stream: Socket;
  /** The previous write must have finished. */
  write(text: string, handle: SocketHandle | undefined): void;
  /** Returns the socket that has arrived with the last data. */
  takeHandle(): SocketHandle | undefined;
}

const ipcPipeType = 2;

export function handleOf(socket: NetServer | Socket | UdpSocket): SocketHandle | undefined {
  if (!(socket instanceof UdpSocket)) return (socket as { _handle?: SocketHandle | null })._handle ?? undefined;
  const state = Object.getOwnPropertySymbols(socket).find(({ description }) => description === "state symbol");
  return state && (Reflect.get(socket, state) as { handle?: SocketHandle }).handle;
}

export function listenOnHandle(socket: NetServer | UdpSocket, handle: SocketHandle, backlog: number): void {
  if (socket instanceof UdpSocket) socket.bind(handle);
  else socket.listen(handle, backlog);
}

/** The socket can still send. */
export function stopReceiving(socket: UdpSocket): void {
  (handleOf(socket) as SocketHandle & { recvStop(): void }).recvStop();
}

/**
 * Reopens a Unix socket as the kind of pipe that `child_process` uses. The result owns the file descriptor, so `connection` must
 * never be used or closed.
 */
export function openHandlePipe(connection: Socket): HandlePipe {
  const plain = handleOf(connection.unref()) as PipeHandle;
  const pipe = new plain.constructor(ipcPipeType);
  const status = pipe.open(plain.fd);
  if (status !== 0) throw new Error(`cannot reopen the Unix socket (error ${status})`);
  const writeText = pipe.writeUtf8String.bind(pipe);
  const stream = new Socket({ handle: pipe } as object);
  return {
    stream,
    write(text, handle) {
      pipe.writeUtf8String = (request, data) => {
        const result = writeText(request, data, handle);
        // Node.js has stored the sent socket there, but finds the stream through this property. Node.js 26 passes no request.
        if (request) request.handle = pipe;
        return result;
      };
      stream.write(text);
    },
    takeHandle() {
      const handle = pipe.pendingHandle;
      pipe.pendingHandle = undefined;
      return handle;
    },
  };
}
