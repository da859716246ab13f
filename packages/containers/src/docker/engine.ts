/** A client of the Docker Engine's HTTP API on its unix socket, as much of it as an agent needs. */
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { addAbortSignal, type Duplex } from "node:stream";
import { timedOutAfterMs, unlessAborted, within } from "../deadline.ts";
import { networkErrorText } from "../probe/network-error.ts";

/** The engine refused, or did not answer (`status` undefined). */
export class EngineError extends Error {
  override readonly name = "EngineError";
  readonly status: number | undefined;

  constructor(message: string, status: number | undefined, options?: { cause?: unknown }) {
    super(message, options);
    this.status = status;
  }
}

export interface EngineCall {
  readonly method: "GET" | "POST" | "DELETE";
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** Sent as JSON; bytes, which are a tar archive, as they are. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** An engine that hangs must not hang the agent. Streams and waits have no such limit. */
const callTimeoutMs = 60_000;
/** The list of 10,000 containers has some 20 MB. */
const maxAnswerBytes = 64 * 1024 * 1024;

export class Engine {
  readonly #socketPath: string;
  readonly #timeoutMs: number;
  /** Of the engine's API: "/v1.43", or "" where it names none. */
  #version: Promise<string> | undefined;

  /** @param socketPath `--docker_socket` */
  constructor(socketPath: string, timeoutMs = callTimeoutMs) {
    this.#socketPath = socketPath;
    this.#timeoutMs = timeoutMs;
  }

  /** @returns the JSON answer, undefined when it has no body. @throws EngineError */
  async call<T>(call: EngineCall): Promise<T> {
    return within(this.#timeoutMs, async (signal) => this.#readJson<T>(await this.stream({ ...call, signal })), call.signal);
  }

  /** @returns the answer as it comes; its end may be an EngineError. @throws EngineError for every status from 400 on */
  async stream(call: EngineCall): Promise<AsyncIterable<Buffer>> {
    return this.#inItsVersion(call, (versioned) => this.#send(versioned));
  }

  /** A connection on which both sides speak as they like, after the engine's answer. @throws EngineError */
  async upgrade(call: EngineCall): Promise<Duplex> {
    const headers = { ...call.headers, connection: "Upgrade", upgrade: "tcp" };
    return this.#inItsVersion({ ...call, headers }, (versioned) => this.#sendUpgrade(versioned));
  }

  async #inItsVersion<T>(call: EngineCall, send: (versioned: EngineCall) => Promise<T>): Promise<T> {
    const version = await this.#negotiated(call.signal);
    try {
      return await send({ ...call, path: version + call.path });
    } catch (error) {
      if (!isAboutVersion(error)) throw error;
      // The engine was exchanged under the agent, and refuses what the old one spoke.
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

  /** The newest API that the engine speaks: what we use has been the same for years, and old versions get refused. */
  async #negotiate(): Promise<string> {
    const answer = await within(this.#timeoutMs, async (signal) =>
      this.#readJson<{ ApiVersion?: unknown } | undefined>(await this.#send({ method: "GET", path: "/version", signal })),
    );
    const version = answer?.ApiVersion;
    return typeof version === "string" && /^\d+\.\d+$/.test(version) ? `/v${version}` : "";
  }

  async #send(call: EngineCall): Promise<AsyncIterable<Buffer>> {
    const { signal } = call;
    const answer = await new Promise<IncomingMessage>((resolve, reject) => this.#request(call, reject).on("response", resolve));
    return this.#accepted(answer, signal);
  }

  async #sendUpgrade(call: EngineCall): Promise<Duplex> {
    const { socket, answer } = await new Promise<{ socket?: Duplex; answer: IncomingMessage }>((resolve, reject) => {
      const sent = this.#request(call, reject).on("response", (answer) => resolve({ answer }));
      sent.on("upgrade", (answer, socket: Duplex, head: Buffer) => {
        if (head.length > 0) socket.unshift(head);
        resolve({ answer, socket });
      });
    });
    if (socket) return socket;
    await this.#accepted(answer, call.signal);
    answer.destroy();
    throw new EngineError(`the Docker Engine at ${this.#socketPath} did not upgrade the connection for ${call.path}`, undefined);
  }

  /** Sends it; `failed` is told why there is no answer. */
  #request(call: EngineCall, failed: (error: EngineError) => void): ClientRequest {
    const query = call.query === undefined ? "" : `?${new URLSearchParams(call.query)}`;
    const isArchive = call.body instanceof Uint8Array;
    const body = call.body === undefined ? undefined : isArchive ? (call.body as Uint8Array) : JSON.stringify(call.body);
    const headers = {
      ...call.headers,
      ...(body !== undefined && {
        "content-type": isArchive ? "application/x-tar" : "application/json",
        "content-length": Buffer.byteLength(body),
      }),
    };
    const { method, path, signal } = call;
    const sent = request({ socketPath: this.#socketPath, method, path: path + query, headers, signal, agent: false });
    sent.on("error", (error) => failed(this.#failed(error, signal)));
    sent.on("close", () => failed(this.#failed(new Error("the connection was closed without a response"), signal)));
    return sent.end(body);
  }

  /** The answer's body. @throws EngineError when it is a refusal */
  async #accepted(answer: IncomingMessage, signal: AbortSignal | undefined): Promise<AsyncIterable<Buffer>> {
    answer.on("error", () => undefined); // Of an answer that breaks off before anybody reads it; the reader is told, too.
    const status = answer.statusCode ?? 0;
    if (status < 400) return this.#chunksOf(answer, signal);
    const refusal = await within(this.#timeoutMs, (late) => readText(this.#chunksOf(addAbortSignal(late, answer), late)), signal);
    throw new EngineError(messageOf(refusal, status), status);
  }

  async *#chunksOf(answer: IncomingMessage, signal: AbortSignal | undefined): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of answer) yield chunk as Buffer;
      // An answer without a length ends with its connection, also when that was cut here.
      signal?.throwIfAborted();
    } catch (error) {
      throw this.#failed(error, signal);
    }
  }

  async #readJson<T>(answer: AsyncIterable<Buffer>): Promise<T> {
    const text = await readText(answer);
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
    const why =
      code === "ENOENT" ? "the socket does not exist" : code === "EACCES" ? "permission denied" : networkErrorText(error);
    return new EngineError(
      `cannot reach the Docker Engine at ${this.#socketPath}: ${why}; start it, or set --docker_socket`,
      undefined,
      options,
    );
  }
}

/** Whatever an engine says of versions: the words differ from one to the next. */
function isAboutVersion(error: unknown): boolean {
  return error instanceof EngineError && error.status === 400 && /version|client is (newer|older)/i.test(error.message);
}

async function readText(answer: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer) {
    bytes += chunk.length;
    if (bytes > maxAnswerBytes) throw new EngineError(`the Docker Engine's response exceeds ${maxAnswerBytes} bytes`, undefined);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

function messageOf(text: string, status: number): string {
  const nothing = `the Docker Engine responded with status ${status}`;
  try {
    const { message } = JSON.parse(text) as { message?: unknown };
    return typeof message === "string" ? clip(message) || nothing : clip(text);
  } catch {
    return clip(text.trim()) || nothing;
  }
}

/** Messages may have lines; they go into statuses of tasks. */
function clip(text: string): string {
  return text.length > 4000 ? `${text.slice(0, 4000)}…` : text;
}

/** The parts of `GET /containers/{id}/json` that are read here. */
export interface InspectAnswer {
  readonly Id: string;
  readonly Name: string;
  readonly State: {
    readonly Status: "created" | "running" | "paused" | "restarting" | "removing" | "exited" | "dead";
    readonly Running: boolean;
    readonly Pid: number;
    readonly ExitCode: number;
    readonly OOMKilled: boolean;
    readonly Error: string;
    readonly FinishedAt: string;
  };
  readonly Config: { readonly StopSignal?: string; readonly Tty?: boolean; readonly Env?: readonly string[] };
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
