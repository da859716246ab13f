import { mediaTypes, recordType } from "@mesolite/http-api";
import { encodeRecord, encodeUtf8, type MessageCodec } from "@mesolite/wire";
import type { Dispatcher } from "undici";
import { undiciConnection } from "../tls/client-connections.ts";
import { openPool, type Pool } from "./undici-pool.ts";
import type { Tls } from "../tls/tls.ts";
import { CallBatcher } from "./call-batcher.ts";
import { joinWrites } from "./join-writes.ts";

export type ContentKind = "json" | "protobuf";

const connectTimeoutMs = 5_000;
const defaultResponseTimeoutMs = 15_000;
/** Error response bodies are truncated to about this size. */
const maxErrorBytes = 4_096;
/** How long calls in flight may take to complete after `close` is called. */
const closeGraceMs = 2_000;
/**
 * The maximum number of pipelined calls. It is enough to fill a few packets, and it also limits how many calls are resent when
 * the connection breaks.
 */
const maxPipelinedCalls = 64;

export type CallOutcome =
  | { readonly kind: "accepted" }
  /** The master rejected the call. `message` is its error text. */
  | { readonly kind: "refused"; readonly status: number; readonly message: string }
  /** The call was not sent, or its outcome is unknown. */
  | { readonly kind: "failed"; readonly message: string };

export type SubscribeOutcome =
  | { readonly kind: "subscribed"; readonly streamId: string | undefined; readonly body: Dispatcher.ResponseData["body"] }
  | Exclude<CallOutcome, { kind: "accepted" }>;

/** Describes a Mesos v1 API that has an event stream: its path and its calls. */
export interface StreamApi<Call> {
  readonly path: string;
  readonly calls: MessageCodec<Call>;
  /** The maximum number of redirects to follow. The request, including credentials, is sent to each target. */
  readonly maxRedirects: number;
  /**
   * Returns whether a call is idempotent. Idempotent calls are pipelined: a thousand acknowledgements, for example, are sent
   * without waiting for each response. Such calls are also resent if the connection breaks, and are combined into one request if
   * the server supports batches.
   */
  readonly isRepeatable?: (call: Call) => boolean;
  /** Headers for every call. Use a function if they can change. */
  readonly headers?: Readonly<Record<string, string>> | (() => Readonly<Record<string, string>>) | undefined;
  /** A unix socket to connect to instead of the URL's host. */
  readonly socketPath?: string | undefined;
  /** Replaces the TLS settings of the process. A redirect must then keep the scheme. */
  readonly tls?: Tls | undefined;
  readonly rejectsAgentMachines?: boolean | undefined;
}

/**
 * The two HTTP connections to a leading master or an agent. One carries the event stream. The other carries all calls, so that
 * they arrive in order.
 */
export class ApiConnection<Call> {
  readonly #api: StreamApi<Call>;
  readonly #kind: ContentKind;
  readonly #responseTimeoutMs: number;
  #url: string;
  #stream: Pool;
  #calls: Pool;
  /** Whether the server accepts several repeatable calls in one request. */
  #supportsBatches = false;
  #batcher: CallBatcher<Call, CallOutcome> | undefined;

  constructor(api: StreamApi<Call>, url: string, kind: ContentKind, responseTimeoutMs = defaultResponseTimeoutMs) {
    this.#api = api;
    this.#kind = kind;
    this.#responseTimeoutMs = responseTimeoutMs;
    this.#url = url;
    this.#stream = this.#pool(0);
    this.#calls = this.#pool(this.#responseTimeoutMs);
  }

  get url(): string {
    return this.#url;
  }

  /** Subscribes, following redirects to the leader. Later calls go to that leader too. Never rejects. */
  async subscribe(call: Call): Promise<SubscribeOutcome> {
    for (let redirects = 0; ; redirects++) {
      let response: Dispatcher.ResponseData;
      try {
        response = await this.#stream.request(this.#request([call], { Accept: mediaTypes[this.#kind] }));
      } catch (error) {
        return failed(error);
      }
      if (response.statusCode === 200) {
        this.#supportsBatches = headerOf(response, "accept-post") === recordType;
        return { kind: "subscribed", streamId: headerOf(response, "mesos-stream-id"), body: response.body };
      }
      const location = response.statusCode === 307 ? leaderUrl(this.#url, headerOf(response, "location")) : undefined;
      if (location === undefined || redirects === this.#api.maxRedirects) return readRefusal(response, this.#responseTimeoutMs);
      discard(response);
      if (this.#api.tls && new URL(location).protocol !== new URL(this.#url).protocol)
        return { kind: "failed", message: `the redirect to ${location} was not followed, because it changes the scheme` };
      this.#moveTo(location);
    }
  }

  /** Sends a call for the subscription `streamId`. Never rejects. */
  call(call: Call, streamId: string | undefined): Promise<CallOutcome> {
    const isRepeatable = this.#api.isRepeatable?.(call) === true;
    if (isRepeatable && this.#supportsBatches) {
      this.#batcher ??= new CallBatcher((calls) => this.#send(calls, streamId, true));
      return this.#batcher.add(call).then((outcome) => {
        // One invalid call makes the server reject the whole batch, so resend each call separately.
        const isBadRequest = outcome.kind === "refused" && outcome.status === 400;
        return isBadRequest ? this.#send([call], streamId, true) : outcome;
      });
    }
    this.#batcher?.flush();
    return this.#send([call], streamId, isRepeatable);
  }

  #send(calls: readonly Call[], streamId: string | undefined, idempotent: boolean): Promise<CallOutcome> {
    return new Promise((resolve) => {
      try {
        const request = this.#request(calls, streamId === undefined ? {} : { "Mesos-Stream-Id": streamId });
        this.#calls.dispatch(
          { ...request, idempotent, blocking: !idempotent },
          responseHandler(this.#responseTimeoutMs, resolve),
        );
      } catch (error) {
        resolve(failed(error));
      }
    });
  }

  close(): void {
    this.#batcher?.flush();
    void this.#stream.destroy().catch(() => {});
    // Let calls in flight complete, because a decline or an acknowledgement is worth delivering.
    const calls = this.#calls; // Keep a reference to the current pool, because a redirect replaces `#calls`.
    void calls.close().catch(() => {});
    setTimeout(() => void calls.destroy().catch(() => {}), closeGraceMs).unref();
  }

  #moveTo(url: string): void {
    this.close();
    this.#url = url;
    this.#stream = this.#pool(0);
    this.#calls = this.#pool(this.#responseTimeoutMs);
  }

  #request(calls: readonly Call[], headers: Record<string, string>): Dispatcher.RequestOptions {
    const { path, headers: ours } = this.#api;
    const own = typeof ours === "function" ? ours() : ours;
    const type = mediaTypes[this.#kind];
    const messages = calls.map((call) => this.#encoded(call));
    const isSingle = messages.length === 1;
    const types = isSingle ? { "Content-Type": type } : { "Content-Type": recordType, "Message-Content-Type": type };
    const body = isSingle ? messages[0] : Buffer.concat(messages.map(encodeRecord));
    return { path, method: "POST", headers: { ...types, ...own, ...headers }, body };
  }

  #encoded(call: Call): Uint8Array {
    const { calls } = this.#api;
    return this.#kind === "json" ? encodeUtf8(calls.toJsonText(call)) : calls.encode(call);
  }

  /** @param bodyTimeout the maximum idle time within a response body, or 0 for no limit */
  #pool(bodyTimeout: number): Pool {
    const { socketPath, tls, rejectsAgentMachines } = this.#api;
    const connect = undiciConnection(connectTimeoutMs, { socketPath, tls, rejectsAgentMachines });
    return openPool(this.#url, {
      connections: 1,
      pipelining: maxPipelinedCalls,
      headersTimeout: this.#responseTimeoutMs,
      bodyTimeout,
      connect: (to, done) => connect(to, (...[error, socket]) => (socket ? done(null, joinWrites(socket)) : done(error, null))),
    });
  }
}

/** Masters redirect to `//host:port/path`. Older ones include the scheme. */
function leaderUrl(from: string, location: string | undefined): string | undefined {
  if (location === undefined || !URL.canParse(location, from)) return undefined;
  return new URL(location, from).origin;
}

function headerOf(response: Dispatcher.ResponseData, name: string): string | undefined {
  const value = response.headers[name];
  return typeof value === "string" ? value : value?.[0];
}

/**
 * Handles the response to a call with undici's low-level API. There can be thousands of calls per second, and creating a body
 * stream for each response would cost more than the call itself.
 */
function responseHandler(timeoutMs: number, settle: (outcome: CallOutcome) => void): Dispatcher.DispatchHandler {
  let status = 0;
  let text = "";
  let timer: NodeJS.Timeout | undefined;
  const end = (): void => {
    clearTimeout(timer);
    settle(outcomeOf(status, text));
  };
  return {
    onRequestStart() {}, // undici detects the handler type by the presence of this method.
    onResponseStart(controller, statusCode) {
      status = statusCode;
      if (status >= 300)
        timer = setTimeout(() => controller.abort(new Error("timed out while reading the error response")), timeoutMs);
    },
    onResponseData(controller, chunk) {
      text += chunk.toString("utf8", 0, maxErrorBytes);
      if (text.length >= maxErrorBytes) controller.abort(new Error("the error response is too large"));
    },
    onResponseEnd: end,
    // If the status code arrived before the error, the status code determines the outcome.
    onResponseError: (_controller, error) => (status === 0 ? settle(failed(error)) : end()),
  };
}

function outcomeOf(status: number, text: string): CallOutcome {
  if (status < 300) return { kind: "accepted" };
  const refusal = refusalOf(status, text);
  // A 5xx status leaves the outcome unknown. A master that is shutting down, or whose disk is full, may still have applied the
  // call.
  return status >= 500 ? { kind: "failed", message: refusal.message } : refusal;
}

function refusalOf(status: number, text: string): Extract<CallOutcome, { kind: "refused" }> {
  return { kind: "refused", status, message: text.trim().slice(0, 1_000) || `HTTP ${status}` };
}

/** Reads the start of an error response's body, and stops at the timeout. */
async function readRefusal(
  response: Dispatcher.ResponseData,
  timeoutMs: number,
): Promise<Exclude<CallOutcome, { kind: "accepted" }>> {
  const timer = setTimeout(() => response.body.destroy(), timeoutMs);
  let text = "";
  try {
    for await (const chunk of response.body as AsyncIterable<Buffer>) {
      text += chunk.toString("utf8", 0, maxErrorBytes);
      if (text.length >= maxErrorBytes) break;
    }
  } catch {
    // Use the text that arrived before the error.
  }
  clearTimeout(timer);
  return refusalOf(response.statusCode, text);
}

/** Discards a response. Its connection is not reused. */
function discard(response: Dispatcher.ResponseData): void {
  response.body.on("error", () => undefined).destroy();
}

function failed(error: unknown): { readonly kind: "failed"; readonly message: string } {
  // Node reports failures on several addresses as an aggregate error with an empty message.
  const { message = "", code } = error as { message?: string; code?: string };
  return { kind: "failed", message: message || code || String(error) };
}
