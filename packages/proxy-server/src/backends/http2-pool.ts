/** The HTTP/2 connections to instances. Requests of all clients share them. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from "node:http2";
import { addAbortSignal } from "node:stream";
import { type Backend, type BackendConnection, type ConnectionUser, maxIdleMs } from "./backend.ts";
import type { InstanceTls } from "./instance-tls.ts";

export const notHttp2Error = "the instance does not speak HTTP/2";

const maxStreams = 100;
/** A connection has 2^30 stream IDs. */
const maxRequests = 1e9;
/** The maximum number of bytes that the proxy buffers for a slow client. */
const windowBytes = 256 * 1024;
/** A busy app sends its settings much later than its kernel accepts the connection. */
const settingsTimeoutMs = 10_000;
/** gRPC servers disconnect a client that pings often, so a quiet instance is probed with a new connection. */
const maxProbeIntervalMs = 60_000;

const cancelled = AbortSignal.abort();
const pools = new WeakMap<Backend, Set<PooledSession>>();

type OnReady = (error: string | undefined) => void;

/** The right to one stream. It counts as traffic of the backend until it is closed. */
export class BackendStream {
  readonly backend: Backend;
  pooled: PooledSession;
  stream: ClientHttp2Stream | undefined;
  /** Set while the session is connecting. */
  onReady: OnReady | undefined;
  #counter: "requests" | "longLived" = "requests";

  constructor(pooled: PooledSession, onReady?: OnReady) {
    this.backend = pooled.backend;
    this.pooled = pooled;
    this.onReady = onReady;
    pooled.streams.push(this);
    this.backend.requests++;
  }

  /** @throws if Node.js rejects the headers */
  request(headers: OutgoingHttpHeaders, endStream: boolean): ClientHttp2Stream {
    this.pooled.requests++;
    // Node.js adds the missing options to a copy, which would create new hidden classes for each request.
    const options = { endStream, parent: 0, exclusive: false, silent: false };
    return (this.stream = this.pooled.session!.request(headers, options));
  }

  markLongLived(): void {
    this.backend[this.#counter]--;
    this.backend[(this.#counter = "longLived")]++;
  }

  close(): void {
    const { stream, pooled } = this;
    const index = pooled.streams.indexOf(this);
    if (index < 0) return;
    pooled.streams.splice(index, 1);
    this.backend[this.#counter]--;
    this.onReady = undefined;
    if (!stream || stream.destroyed || (stream.readableEnded && stream.writableFinished)) return;
    // `close` would first end the body normally, and `destroy` cannot send the code CANCEL.
    addAbortSignal(cancelled, stream);
  }
}

class PooledSession implements ConnectionUser {
  readonly backend: Backend;
  readonly tls: InstanceTls | undefined;
  readonly streams: BackendStream[] = [];
  session: ClientHttp2Session | undefined;
  isReady = false;
  requests = 0;
  readonly #connection: BackendConnection;
  readonly #timeoutMs: number;
  #maxStreams: number;
  #activity = { requests: 0, atMs: performance.now() };
  #silence = { reads: -1, sinceMs: 0, durationMs: 0 };

  constructor(backend: Backend, timeoutMs: number, tls: InstanceTls | undefined, expectedStreams = maxStreams) {
    this.backend = backend;
    this.tls = tls;
    this.#timeoutMs = timeoutMs;
    this.#maxStreams = expectedStreams;
    const withAlpn = tls && { ...tls, options: { ...tls.options, ALPNProtocols: ["h2"] } };
    this.#connection = backend.connect(timeoutMs, true, (error) => (error ? this.#close(error) : this.#start()), withAlpn);
    pools.set(backend, (pools.get(backend) ?? new Set<PooledSession>()).add(this));
  }

  get hasRoom(): boolean {
    return (
      this.streams.length < this.#maxStreams && this.requests < maxRequests && !this.session?.closed && !this.session?.destroyed
    );
  }

  onBackendData(): void {}

  onBackendDrain(): void {}

  onBackendClosed(): void {
    this.#close(notHttp2Error);
  }

  onReview(nowMs: number): boolean {
    const { backend, streams, requests, isReady } = this;
    if (requests !== this.#activity.requests) this.#activity = { requests, atMs: nowMs };
    const unusedMs = nowMs - this.#activity.atMs;
    if (!isReady && unusedMs > settingsTimeoutMs) this.#close(notHttp2Error);
    else if (backend.isSilent || (streams.length === 0 && (!backend.isPooling || unusedMs > maxIdleMs))) this.#close("ETIMEDOUT");
    else if (streams.length === 0 || backend.reads !== this.#silence.reads)
      this.#silence = { reads: backend.reads, sinceMs: nowMs, durationMs: this.#timeoutMs };
    else if (nowMs - this.#silence.sinceMs > this.#silence.durationMs) {
      this.#silence = {
        reads: backend.reads,
        sinceMs: nowMs,
        durationMs: Math.min(this.#silence.durationMs * 4, maxProbeIntervalMs),
      };
      backend.probe(nowMs, this.#timeoutMs);
    }
    return false;
  }

  #start(): void {
    const session = (this.session = connect("http://instance", {
      createConnection: () => this.#connection.share(this),
      settings: { enablePush: false, initialWindowSize: windowBytes },
      maxHeaderListPairs: 1_000,
      maxSessionMemory: 64,
    }));
    session.on("error", () => {}).on("close", () => this.onBackendClosed());
    session.on("remoteSettings", ({ maxConcurrentStreams = maxStreams }) => {
      this.#maxStreams = Math.max(Math.min(maxConcurrentStreams, maxStreams), 1);
      if (this.isReady || session.destroyed) return;
      this.isReady = true;
      session.setLocalWindowSize(maxStreams * windowBytes);
      for (const excess of this.streams.splice(this.#maxStreams)) {
        excess.pooled =
          find(this.backend, this.tls, false) ?? new PooledSession(this.backend, this.#timeoutMs, this.tls, this.#maxStreams);
        excess.pooled.streams.push(excess);
      }
      this.#notify(undefined);
    });
  }

  /** @param error is for the requests that wait for this session. The others see their streams close. */
  #close(error: string): void {
    if (!pools.get(this.backend)?.delete(this)) return;
    this.#connection.close();
    // Node.js is about to discard what slow clients have not read, even of complete responses.
    for (const { stream } of this.streams.slice()) while (stream?.read()) continue;
    this.#notify(error);
  }

  #notify(error: string | undefined): void {
    for (const waiting of this.streams.slice()) {
      const { onReady } = waiting;
      waiting.onReady = undefined;
      if (onReady && error !== undefined) waiting.close();
      onReady?.(error);
    }
  }
}

function find(backend: Backend, tls: InstanceTls | undefined, isReady: boolean): PooledSession | undefined {
  for (const one of pools.get(backend) ?? []) if (one.isReady === isReady && one.tls?.key === tls?.key && one.hasRoom) return one;
  return undefined;
}

export function takeStream(backend: Backend, tls: InstanceTls | undefined): BackendStream | undefined {
  const pooled = find(backend, tls, true);
  return pooled && new BackendStream(pooled);
}

export function openStream(backend: Backend, tls: InstanceTls | undefined, timeoutMs: number, onReady: OnReady): BackendStream {
  return new BackendStream(find(backend, tls, false) ?? new PooledSession(backend, timeoutMs, tls), onReady);
}
