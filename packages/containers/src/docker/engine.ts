/** A minimal client for the Docker Engine's HTTP API, over its unix socket. */
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { addAbortSignal, type Duplex, Readable } from "node:stream";
import { timedOutAfterMs, unlessAborted, within } from "../deadline.ts";
import { networkErrorText } from "../probe/network-error.ts";

/** The engine rejected a request, or did not respond (`status` is undefined). */
export class EngineError extends Error {
  override readonly name = "EngineError";
  readonly status: number | undefined;

  constructor(message: string, status: number | undefined, options?: { cause?: unknown }) {
    super(message, options);
    this.status = status;
  }
}

export interface EngineCall {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** Sent as JSON, except that a byte array or a stream is sent unchanged as a tar archive. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export interface EngineIdentity {
  /** 41 for version 1.41 of the API. */
  readonly apiMinor: number;
  readonly isPodman: boolean;
}

/** The timeout for engine requests, so that a hung engine does not hang the agent. Streams and wait requests have no timeout. */
const callTimeoutMs = 60_000;
/** The maximum size of a response from the engine. For comparison, a list of 10,000 containers is about 20 MB. */
const maxResponseBytes = 64 * 1024 * 1024;

export class Engine {
  readonly #socketPath: string;
  readonly #timeoutMs: number;
  /** The API version prefix, such as "/v1.43", or "" if the engine reports no version. */
  #version: Promise<string> | undefined;

  /** @param socketPath `--docker_socket` */
  constructor(socketPath: string, timeoutMs = callTimeoutMs) {
    this.#socketPath = socketPath;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * @returns the parsed JSON response, or undefined if the body is empty
   * @throws EngineError
   */
  async call<T>(call: EngineCall): Promise<T> {
    return within(this.#timeoutMs, async (signal) => this.#readJson<T>(await this.stream({ ...call, signal })), call.signal);
  }

  /**
   * @returns the response body as a stream, which may fail with an EngineError
   * @throws EngineError for status 400 and above
   */
  async stream(call: EngineCall): Promise<AsyncIterable<Buffer>> {
    return this.#withVersion(call, (versioned) => this.#send(versioned));
  }

  /**
   * Upgrades the connection to a raw bidirectional stream.
   * @throws EngineError
   */
  async upgrade(call: EngineCall): Promise<Duplex> {
    const headers = { ...call.headers, connection: "Upgrade", upgrade: "tcp" };
    return this.#withVersion({ ...call, headers }, (versioned) => this.#sendUpgrade(versioned));
  }

  /**
   * Identifies the engine, which may have been upgraded since the last call. Unlike `/version`, this starts no programs.
   * @throws EngineError
   */
  ping(): Promise<EngineIdentity> {
    return within(this.#timeoutMs, async (signal) => {
      const response = await this.#respond({ method: "GET", path: "/_ping", signal });
      await readText(await this.#bodyOf(response, signal));
      const [version, minor = 0] = /^1\.(\d+)$/.exec(String(response.headers["api-version"])) ?? [];
      if (version !== undefined) this.#version = Promise.resolve(`/v${version}`);
      return { apiMinor: Number(minor), isPodman: "libpod-api-version" in response.headers };
    });
  }

  async #withVersion<T>(call: EngineCall, send: (versioned: EngineCall) => Promise<T>): Promise<T> {
    const version = await this.#negotiated(call.signal);
    try {
      return await send({ ...call, path: version + call.path });
    } catch (error) {
      if (!isVersionError(error)) throw error;
      // The engine no longer accepts the API version that was negotiated earlier, so it must have been replaced while the agent
      // was running. Negotiate again.
      this.#version = undefined;
      const now = await this.#negotiated(call.signal);
      if (now === version) throw error;
      return send({ ...call, path: now + call.path });
    }
  }

  async #negotiated(signal: AbortSignal | undefined): Promise<string> {
    const negotiation = (this.#version ??= this.#negotiate());
    negotiation.catch(() => {
      if (this.#version === negotiation) this.#version = undefined;
    });
    return unlessAborted(negotiation, signal).catch((error: unknown) => {
      throw error instanceof EngineError ? error : this.#failed(error, signal);
    });
  }

  /** Selects the engine's newest API version. The calls used here have been stable for years, and engines reject old versions. */
  async #negotiate(): Promise<string> {
    const response = await within(this.#timeoutMs, async (signal) =>
      this.#readJson<{ ApiVersion?: unknown } | undefined>(await this.#send({ method: "GET", path: "/version", signal })),
    );
    const version = response?.ApiVersion;
    return typeof version === "string" && /^\d+\.\d+$/.test(version) ? `/v${version}` : "";
  }

  async #send(call: EngineCall): Promise<AsyncIterable<Buffer>> {
    return this.#bodyOf(await this.#respond(call), call.signal);
  }

  #respond(call: EngineCall): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => this.#request(call, reject).on("response", resolve));
  }

  async #sendUpgrade(call: EngineCall): Promise<Duplex> {
    const { socket, response } = await new Promise<{ socket?: Duplex; response: IncomingMessage }>((resolve, reject) => {
      const sent = this.#request(call, reject).on("response", (response) => resolve({ response }));
      sent.on("upgrade", (response, socket: Duplex, head: Buffer) => {
        if (head.length > 0) socket.unshift(head);
        resolve({ response, socket });
      });
    });
    if (socket) return socket;
    await this.#bodyOf(response, call.signal);
    response.destroy();
    throw new EngineError(`the Docker Engine at ${this.#socketPath} did not upgrade the connection for ${call.path}`, undefined);
  }

  /** Sends the request. `failed` receives the error if there is no response. */
  #request(call: EngineCall, failed: (error: EngineError) => void): ClientRequest {
    const query = call.query === undefined ? "" : `?${new URLSearchParams(call.query)}`;
    const isArchive = call.body instanceof Uint8Array;
    const stream = call.body instanceof Readable ? call.body : undefined;
    const body =
      call.body === undefined || stream ? undefined : isArchive ? (call.body as Uint8Array) : JSON.stringify(call.body);
    const headers = {
      ...call.headers,
      ...(stream && { "content-type": "application/x-tar" }),
      ...(body !== undefined && {
        "content-type": isArchive ? "application/x-tar" : "application/json",
        "content-length": Buffer.byteLength(body),
      }),
    };
    const { method, path, signal } = call;
    const sent = request({ socketPath: this.#socketPath, method, path: path + query, headers, signal, agent: false });
    sent.on("error", (error) => failed(this.#failed(error, signal)));
    sent.on("close", () => failed(this.#failed(new Error("the connection was closed without a response"), signal)));
    if (!stream) return sent.end(body);
    stream.on("error", (cause) => sent.destroy(new EngineError(cause.message, undefined, { cause })));
    return stream.pipe(sent);
  }

  /**
   * Returns the response body.
   * @throws EngineError if the status is 400 or above
   */
  async #bodyOf(response: IncomingMessage, signal: AbortSignal | undefined): Promise<AsyncIterable<Buffer>> {
    // Prevents an unhandled error if the response fails before it is read. Code that reads the response still receives the error.
    response.on("error", () => undefined);
    const status = response.statusCode ?? 0;
    if (status < 400) return this.#chunksOf(response, signal);
    const errorBody = await within(
      this.#timeoutMs,
      (timeout) => readText(this.#chunksOf(addAbortSignal(timeout, response), timeout)),
      signal,
    );
    throw new EngineError(messageOf(errorBody, status), status);
  }

  async *#chunksOf(response: IncomingMessage, signal: AbortSignal | undefined): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of response) yield chunk as Buffer;
      // A response without a Content-Length ends when its connection closes, and an abort also closes the connection. Without
      // this check, an aborted response could look complete.
      signal?.throwIfAborted();
    } catch (error) {
      throw this.#failed(error, signal);
    }
  }

  async #readJson<T>(response: AsyncIterable<Buffer>): Promise<T> {
    const text = await readText(response);
    try {
      return (text.trim() === "" ? undefined : JSON.parse(text)) as T;
    } catch {
      throw new EngineError(`the Docker Engine at ${this.#socketPath} sent invalid or truncated JSON`, undefined);
    }
  }

  #failed(error: unknown, signal: AbortSignal | undefined): EngineError {
    if (error instanceof EngineError) return error;
    const options = { cause: error };
    const lateMs = timedOutAfterMs(signal);
    if (lateMs !== undefined)
      return new EngineError(
        `the Docker Engine at ${this.#socketPath} did not respond within ${lateMs / 1000} s`,
        undefined,
        options,
      );
    if (signal?.aborted) return new EngineError("the request was cancelled", undefined, options);
    const { code } = error as NodeJS.ErrnoException;
    const reason =
      code === "ENOENT" ? "the socket does not exist" : code === "EACCES" ? "permission denied" : networkErrorText(error);
    return new EngineError(
      `cannot reach the Docker Engine at ${this.#socketPath}: ${reason}; start it, or set --docker_socket`,
      undefined,
      options,
    );
  }
}

/** The pattern is loose because the wording of version errors differs between engines. */
function isVersionError(error: unknown): boolean {
  return error instanceof EngineError && error.status === 400 && /version|client is (newer|older)/i.test(error.message);
}

async function readText(response: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > maxResponseBytes)
      throw new EngineError(`the Docker Engine's response exceeds ${maxResponseBytes} bytes`, undefined);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

function messageOf(text: string, status: number): string {
  const fallback = `the Docker Engine responded with status ${status}`;
  try {
    const { message } = JSON.parse(text) as { message?: unknown };
    return typeof message === "string" ? clip(message) || fallback : clip(text);
  } catch {
    return clip(text.trim()) || fallback;
  }
}

/** Limits the length of a message that ends up in a task status. Line breaks are kept. */
function clip(text: string): string {
  return text.length > 4000 ? `${text.slice(0, 4000)}…` : text;
}

/** The fields of `GET /containers/{id}/json` that are used here. */
export interface InspectResponse {
  readonly Id: string;
  readonly Name: string;
  readonly Image?: string;
  readonly State: {
    readonly Status: "created" | "running" | "paused" | "restarting" | "removing" | "exited" | "dead";
    readonly Running: boolean;
    readonly Pid: number;
    readonly ExitCode: number;
    readonly OOMKilled: boolean;
    readonly Error: string;
    readonly StartedAt?: string;
    readonly FinishedAt: string;
  };
  readonly Mounts?: readonly { readonly Name?: string; readonly Source: string; readonly Destination: string }[];
  readonly Config: {
    readonly Hostname?: string;
    readonly StopSignal?: string;
    readonly Tty?: boolean;
    readonly Env?: readonly string[];
    readonly Labels?: Readonly<Record<string, string>> | null;
  };
  readonly HostConfig: {
    readonly NetworkMode?: string;
    readonly Memory?: number;
    readonly MemorySwap?: number;
    readonly CpuQuota?: number;
  };
  readonly NetworkSettings: {
    readonly IPAddress?: string;
    readonly Networks?: Readonly<Record<string, { readonly IPAddress?: string; readonly GlobalIPv6Address?: string }>>;
  };
}
