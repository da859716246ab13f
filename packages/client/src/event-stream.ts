import { ClientError } from "./client-error.ts";
import type { CallOptions, OpenResponse } from "./connection.ts";

export interface StreamOptions extends CallOptions {
  /** The delay before the first reconnection attempt. It doubles up to `maxBackoffMs`. Defaults 250 and 10,000. */
  readonly minBackoffMs?: number | undefined;
  readonly maxBackoffMs?: number | undefined;
  /** The client reconnects after this long without data. Default 45,000, which is three of the master's heartbeat intervals. */
  readonly idleTimeoutMs?: number | undefined;
}

export type StreamItem<Event> =
  | { readonly kind: "connected" }
  | { readonly kind: "event"; readonly event: Event }
  /** Events were lost between two connections, for example in a failover. Read the current state again. */
  | { readonly kind: "missed" }
  /** The connection was lost, or a connection attempt failed. The client reconnects. */
  | { readonly kind: "disconnected"; readonly error: ClientError };

/**
 * Keeps a stream open until the signal aborts or the caller leaves the loop.
 * @param read converts the body of one connection into items
 * @throws ClientError if the server rejects the subscription for a reason that a retry cannot fix, such as invalid credentials
 */
export async function* reconnecting<Event>(
  open: (options: CallOptions & { readonly bodyTimeoutMs: number }) => Promise<OpenResponse>,
  read: (response: OpenResponse) => AsyncIterable<StreamItem<Event>>,
  { signal, minBackoffMs = 250, maxBackoffMs = 10_000, idleTimeoutMs = 45_000 }: StreamOptions,
): AsyncGenerator<StreamItem<Event>, void> {
  let backoffMs = minBackoffMs;
  for (;;) {
    if (signal?.aborted) return;
    // Each connection has its own AbortController, so that it is closed even if the caller leaves the loop before the body is
    // read.
    const controller = new AbortController();
    const close = (): void => controller.abort();
    signal?.addEventListener("abort", close);
    let error: ClientError;
    try {
      const response = await open({ signal: controller.signal, bodyTimeoutMs: idleTimeoutMs });
      backoffMs = minBackoffMs;
      yield { kind: "connected" };
      yield* read(response);
      error = new ClientError("unreachable", `${response.context.url} closed the event stream`, response.context);
    } catch (caught) {
      if (signal?.aborted) return;
      if (!(caught instanceof ClientError && caught.isTransient)) throw caught;
      error = caught;
    } finally {
      signal?.removeEventListener("abort", close);
      close();
    }
    yield { kind: "disconnected", error };
    await sleep(backoffMs * (0.5 + Math.random() / 2), signal);
    backoffMs = Math.min(2 * backoffMs, maxBackoffMs);
  }
}

function sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, signal?.aborted ? 0 : ms);
    signal?.addEventListener("abort", done);
  });
}

interface ServerSentEvent {
  readonly type: string;
  readonly data: string;
  readonly id: string | undefined;
}

/** The maximum size of one event. It is large because an Apache Marathon event can contain all apps of a cluster twice. */
const maxEventChars = 256 * 2 ** 20;

/** @throws ClientError if the response is not an event stream, for example the login page of a proxy */
export function requireEventStream(response: OpenResponse): OpenResponse {
  const { headers, context, status } = response;
  if (headers["content-type"]?.startsWith("text/event-stream")) return response;
  throw new ClientError("invalidResponse", `${context.url} did not return an event stream`, { ...context, status });
}

/** Parses a `text/event-stream` body. An event that is incomplete when the stream ends is dropped. */
export async function* serverSentEvents({ body, context, status }: OpenResponse): AsyncGenerator<ServerSentEvent> {
  const decoder = new TextDecoder();
  let fields = new Map<string, string>();
  let partialLine = "";
  for await (const chunk of body) {
    const lines = decoder.decode(chunk, { stream: true }).split("\n");
    lines[0] = partialLine + lines[0];
    partialLine = lines.pop() ?? "";
    for (const line of lines) {
      const [, name, value = ""] = /^([^:\r]*)(?:: ?(.*?))?\r?$/s.exec(line) ?? [];
      const data = fields.get("data");
      if (name === "data") fields.set(name, data === undefined ? value : `${data}\n${value}`);
      else if (name === "event" || name === "id") fields.set(name, value);
      else if (line === "" || line === "\r") {
        if (data !== undefined) yield { type: fields.get("event") ?? "message", data, id: fields.get("id") };
        fields = new Map();
      }
    }
    if (partialLine.length + (fields.get("data")?.length ?? 0) > maxEventChars)
      throw new ClientError("invalidResponse", `${context.url} sent an event that is too large`, { ...context, status });
  }
}

/** The maximum length of a JSON line. The largest lines contain one definition, which is far smaller. */
const maxLineChars = 16 * 2 ** 20;

/** Parses an `application/x-ndjson` body. A line that is incomplete when the stream ends is dropped. */
export async function* jsonLines<Event>(response: OpenResponse): AsyncGenerator<Event, void> {
  const { body, headers, context, status } = response;
  if (!headers["content-type"]?.startsWith("application/x-ndjson"))
    throw new ClientError("invalidResponse", `${context.url} did not return a stream of JSON lines`, { ...context, status });
  const decoder = new TextDecoder();
  let partialLine = "";
  for await (const chunk of body) {
    const lines = decoder.decode(chunk, { stream: true }).split("\n");
    lines[0] = partialLine + lines[0];
    partialLine = lines.pop() ?? "";
    for (const line of lines) if (line !== "") yield parseEvent(line, response);
    if (partialLine.length > maxLineChars)
      throw new ClientError("invalidResponse", `${context.url} sent an event that is too large`, { ...context, status });
  }
}

/** Parses a RecordIO stream of JSON events. */
export async function* recordEvents<Event>(response: OpenResponse): AsyncGenerator<StreamItem<Event>> {
  const { RecordDecoder } = await import("./record-decoder.ts");
  const [decoder, text] = [new RecordDecoder(), new TextDecoder()];
  const { context, status } = response;
  for await (const chunk of response.body) {
    const { records, error } = decoder.push(chunk);
    for (const record of records) yield { kind: "event", event: parseEvent(text.decode(record), response) };
    if (error) throw new ClientError("invalidResponse", `${context.url}: ${error.message}`, { ...context, status });
  }
}

export function parseEvent<Event>(json: string, { context, status }: OpenResponse): Event {
  try {
    return JSON.parse(json) as Event;
  } catch (cause) {
    throw new ClientError("invalidResponse", `${context.url} sent an event that is not JSON`, { ...context, status, cause });
  }
}
