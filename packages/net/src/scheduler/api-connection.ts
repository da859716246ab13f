import { mediaTypes, recordType } from "@mesolite/http-api";
import { encodeRecord, encodeUtf8, type MessageCodec } from "@mesolite/wire";
import { type Dispatcher, Pool } from "undici";
import { undiciConnection } from "../tls/client-connections.ts";
import { GatheredCalls } from "./gathered-calls.ts";
import { joinWrites } from "./join-writes.ts";

export type ContentKind = "json" | "protobuf";

const connectTimeoutMs = 5_000;
const usualAnswerTimeoutMs = 15_000;
/** Of the text of a refusal. */
const keptBytes = 4_096;
/** What calls that were sent just before the end have left to arrive. */
const lastCallsMs = 2_000;
/** Calls on their way at most: what fills some packets, and is sent again when the connection breaks. */
const callsAtOnce = 64;

export type CallOutcome =
  | { readonly kind: "accepted" }
  /** The master said no; `message` is its sentence. */
  | { readonly kind: "refused"; readonly status: number; readonly message: string }
  /** It was not sent, or nobody knows whether it arrived. */
  | { readonly kind: "failed"; readonly message: string };

export type SubscribeOutcome =
  | { readonly kind: "subscribed"; readonly streamId: string | undefined; readonly body: Dispatcher.ResponseData["body"] }
  | Exclude<CallOutcome, { kind: "accepted" }>;

/** One of Mesos's v1 APIs with a stream of events: its path, and what is sent there. */
export interface StreamApi<Call> {
  readonly path: string;
  readonly calls: MessageCodec<Call>;
  /** Followed one after the other; what is sent, credentials too, goes where they lead. */
  readonly maxRedirects: number;
  /**
   * Whether a call may arrive twice without harm. It then doesn't wait for the answers to those before it, as a thousand acknowledgements
   * would, and is sent again if their connection breaks. Several go in one request where the other side takes them so.
   */
  readonly isRepeatable?: (call: Call) => boolean;
  /** Sent with every call; made anew for each, where they change. */
  readonly headers?: Readonly<Record<string, string>> | (() => Readonly<Record<string, string>>) | undefined;
  /** A unix socket to connect to, in place of the URL's host. */
  readonly socketPath?: string | undefined;
}

/** HTTP to one leader, or one agent: one connection for the stream, one for calls, so that calls arrive in order. */
export class ApiConnection<Call> {
  readonly #api: StreamApi<Call>;
  readonly #kind: ContentKind;
  readonly #answerTimeoutMs: number;
  #url: string;
  #stream: Pool;
  #calls: Pool;
  /** Whether a request may have several repeatable calls. */
  #takesSeveral = false;
  #gathered: GatheredCalls<Call, CallOutcome> | undefined;

  constructor(api: StreamApi<Call>, url: string, kind: ContentKind, answerTimeoutMs = usualAnswerTimeoutMs) {
    this.#api = api;
    this.#kind = kind;
    this.#answerTimeoutMs = answerTimeoutMs;
    this.#url = url;
    this.#stream = this.#pool(0);
    this.#calls = this.#pool(this.#answerTimeoutMs);
  }

  get url(): string {
    return this.#url;
  }

  /** Follows redirects to the leader; later calls go there too. Never rejects. */
  async subscribe(call: Call): Promise<SubscribeOutcome> {
    for (let redirects = 0; ; redirects++) {
      let answer: Dispatcher.ResponseData;
      try {
        answer = await this.#stream.request(this.#request([call], { Accept: mediaTypes[this.#kind] }));
      } catch (error) {
        return failed(error);
      }
      if (answer.statusCode === 200) {
        this.#takesSeveral = headerOf(answer, "accept-post") === recordType;
        return { kind: "subscribed", streamId: headerOf(answer, "mesos-stream-id"), body: answer.body };
      }
      const location = answer.statusCode === 307 ? leaderUrl(this.#url, headerOf(answer, "location")) : undefined;
      if (location === undefined || redirects === this.#api.maxRedirects) return readRefusal(answer, this.#answerTimeoutMs);
      letGo(answer);
      this.#moveTo(location);
    }
  }

  /** Never rejects. `streamId` is that of the subscription. */
  call(call: Call, streamId: string | undefined): Promise<CallOutcome> {
    const isRepeatable = this.#api.isRepeatable?.(call) === true;
    if (isRepeatable && this.#takesSeveral) {
      this.#gathered ??= new GatheredCalls((calls) => this.#send(calls, streamId, true));
      return this.#gathered.add(call).then((outcome) => {
        // The other side refuses all of a request for one that is wrong: each is told by itself then.
        const isBadRequest = outcome.kind === "refused" && outcome.status === 400;
        return isBadRequest ? this.#send([call], streamId, true) : outcome;
      });
    }
    this.#gathered?.flush();
    return this.#send([call], streamId, isRepeatable);
  }

  #send(calls: readonly Call[], streamId: string | undefined, idempotent: boolean): Promise<CallOutcome> {
    return new Promise((resolve) => {
      try {
        const request = this.#request(calls, streamId === undefined ? {} : { "Mesos-Stream-Id": streamId });
        this.#calls.dispatch({ ...request, idempotent, blocking: !idempotent }, answerHandler(this.#answerTimeoutMs, resolve));
      } catch (error) {
        resolve(failed(error));
      }
    });
  }

  close(): void {
    this.#gathered?.flush();
    void this.#stream.destroy().catch(() => {});
    // Calls that were just sent may still arrive: a decline or an acknowledgement is worth it.
    const calls = this.#calls; // After a redirect the field holds the next leader's.
    void calls.close().catch(() => {});
    setTimeout(() => void calls.destroy().catch(() => {}), lastCallsMs).unref();
  }

  #moveTo(url: string): void {
    this.close();
    this.#url = url;
    this.#stream = this.#pool(0);
    this.#calls = this.#pool(this.#answerTimeoutMs);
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

  /** @param bodyTimeout longest silence in an answer; 0: none is too long */
  #pool(bodyTimeout: number): Pool {
    const { socketPath } = this.#api;
    const connect = undiciConnection(connectTimeoutMs, { socketPath });
    return new Pool(this.#url, {
      connections: 1,
      pipelining: callsAtOnce,
      headersTimeout: this.#answerTimeoutMs,
      bodyTimeout,
      connect: (to, done) => connect(to, (...[error, socket]) => (socket ? done(null, joinWrites(socket)) : done(error, null))),
    });
  }
}

/** Masters redirect with `//host:port/path`, older ones with the scheme before it. */
function leaderUrl(from: string, location: string | undefined): string | undefined {
  if (location === undefined || !URL.canParse(location, from)) return undefined;
  return new URL(location, from).origin;
}

function headerOf(answer: Dispatcher.ResponseData, name: string): string | undefined {
  const value = answer.headers[name];
  return typeof value === "string" ? value : value?.[0];
}

/** Hears the answer to a call. There may be thousands a second, and a response with a stream for its body costs more than all the rest of one. */
function answerHandler(timeoutMs: number, tell: (outcome: CallOutcome) => void): Dispatcher.DispatchHandler {
  let status = 0;
  let text = "";
  let late: NodeJS.Timeout | undefined;
  const end = (): void => {
    clearTimeout(late);
    tell(outcomeOf(status, text));
  };
  return {
    onRequestStart() {}, // By this the client knows which kind of handler it has.
    onResponseStart(controller, statusCode) {
      status = statusCode;
      if (status >= 300)
        late = setTimeout(() => controller.abort(new Error("timed out while reading the error response")), timeoutMs);
    },
    onResponseData(controller, chunk) {
      text += chunk.toString("utf8", 0, keptBytes);
      if (text.length >= keptBytes) controller.abort(new Error("the error response is too large"));
    },
    onResponseEnd: end,
    onResponseError: (_controller, error) => (status === 0 ? tell(failed(error)) : end()), // What came before it broke off counts.
  };
}

function outcomeOf(status: number, text: string): CallOutcome {
  if (status < 300) return { kind: "accepted" };
  const refusal = refusalOf(status, text);
  // A master that ends, or whose disk is full, may have carried it out all the same.
  return status >= 500 ? { kind: "failed", message: refusal.message } : refusal;
}

function refusalOf(status: number, text: string): Extract<CallOutcome, { kind: "refused" }> {
  return { kind: "refused", status, message: text.trim().slice(0, 1_000) || `HTTP ${status}` };
}

/** The beginning of what it says, as far as it comes in time. */
async function readRefusal(
  answer: Dispatcher.ResponseData,
  timeoutMs: number,
): Promise<Exclude<CallOutcome, { kind: "accepted" }>> {
  const late = setTimeout(() => answer.body.destroy(), timeoutMs);
  let text = "";
  try {
    for await (const chunk of answer.body as AsyncIterable<Buffer>) {
      text += chunk.toString("utf8", 0, keptBytes);
      if (text.length >= keptBytes) break;
    }
  } catch {
    // What came before it broke off counts.
  }
  clearTimeout(late);
  return refusalOf(answer.statusCode, text);
}

/** Its connection is not used again. */
function letGo(answer: Dispatcher.ResponseData): void {
  answer.body.on("error", () => undefined).destroy();
}

function failed(error: unknown): { readonly kind: "failed"; readonly message: string } {
  // Node gathers the failures of several addresses in an error whose own message is empty.
  const { message = "", code } = error as { message?: string; code?: string };
  return { kind: "failed", message: message || code || String(error) };
}
