import type { RequestListener, ServerResponse } from "node:http";
import { handleRoute, type ApiResult, eventRecord, findRoute, operatorHeartbeatMs, subscribedRecord } from "@mesolite/master";
import { type ContentFormat, mediaTypes } from "@mesolite/http-api";
import {
  type HttpResponse,
  createHttpApp,
  HttpError,
  type HttpRequest,
  openEventStream,
  taken,
  textResponse,
} from "@mesolite/net";
import { encodeRecord, encodeUtf8, scheduler } from "@mesolite/wire";
import type { Quiescence } from "./quiescence.ts";
import type { SubscriberEnd, TestMaster } from "./test-master.ts";

/**
 * Serves the master's HTTP API from the real master's route table. Requests and responses happen at the current virtual time.
 * While the master is down, connections are closed without a response, as after a real crash.
 */
export function testMasterHttp(master: TestMaster, quiescence: Quiescence): RequestListener {
  const app = createHttpApp({
    errorPage: (error) => textResponse(error.status, error.message),
    onBug: (error) => {
      throw error; // Rethrow, so that a bug in the cluster does not look like an ordinary error response.
    },
  });
  app.route("*", "*", (request) => answer(master, quiescence, request));
  return (request, response) => {
    if (!master.process.up) return void request.socket.destroy();
    onResponded.set(response, quiescence.request());
    response.once("close", () => onResponded.get(response)?.());
    app.listener(request, response);
  };
}

/** Maps each response to the function that must be called once the response has been sent. */
const onResponded = new WeakMap<ServerResponse, () => void>();

async function answer(master: TestMaster, quiescence: Quiescence, request: HttpRequest): Promise<HttpResponse | typeof taken> {
  const path = decodeURIComponent(request.path);
  const found = findRoute(path);
  if (!found) throw new HttpError(404, "Not found");
  const hasBody = request.method !== "GET" && request.method !== "HEAD";
  const received = {
    method: request.method,
    path,
    url: request.raw.url ?? path,
    query: new Map(request.query),
    headers: request.headers,
    body: hasBody ? await request.readBody() : new Uint8Array(0),
    requestId: master.newId(),
  };
  if (!master.process.up) return hangUp(request);
  return perform(master, quiescence, request, handleRoute(found, received, master.context()));
}

async function perform(
  master: TestMaster,
  quiescence: Quiescence,
  request: HttpRequest,
  result: ApiResult,
): Promise<HttpResponse | typeof taken> {
  switch (result.kind) {
    case "reply":
      return { status: result.status, headers: result.headers, body: result.body as NonNullable<HttpResponse["body"]> };
    case "event":
      return (await master.ask(result.event)) ?? hangUp(request);
    case "events": {
      const replies = [];
      for (const event of result.events) replies.push(await master.ask(event));
      return replies[0] ?? hangUp(request);
    }
    case "subscribe":
      return subscribe(master, quiescence, request, result);
    case "subscribeToEvents":
      if (result.format === "lines") throw new HttpError(501, "A test cluster has no web UI");
      return subscribeToEvents(master, request, result.format);
    case "setLoggingLevel":
    case "files":
    case "listFiles":
    case "readFile":
      throw new HttpError(501, "A test cluster has no log and no files");
    case "agentsUsage":
    case "scrapeTargets":
      throw new HttpError(501, "The agents of a test cluster have no HTTP endpoints");
  }
}

function hangUp(request: HttpRequest): typeof taken {
  request.raw.socket.destroy();
  return taken;
}

/** Heartbeats use real time, like the client's own timeouts. */
function subscribeToEvents(master: TestMaster, { response }: HttpRequest, format: ContentFormat): typeof taken {
  const streamId = master.newId();
  const heartbeat = eventRecord({ type: "HEARTBEAT" }, format);
  const stream = openEventStream(response, {
    contentType: mediaTypes[format],
    heartbeat: { frame: heartbeat, everyMs: operatorHeartbeatMs },
    onClose: () => queueMicrotask(() => master.unsubscribed(streamId)),
  });
  onResponded.get(response)?.();
  const end: SubscriberEnd = {
    begin(cluster) {
      const pieces = [...subscribedRecord(cluster, format)].map((piece) =>
        typeof piece === "string" ? encodeUtf8(piece) : piece,
      );
      stream.send(Buffer.concat(pieces));
      stream.send(heartbeat);
    },
    event: (event) => void stream.send(eventRecord(event, format)),
    closed: () => stream.close(),
  };
  master.subscribeToEvents(end, streamId);
  return taken;
}

function subscribe(
  master: TestMaster,
  quiescence: Quiescence,
  { response }: HttpRequest,
  { format, subscribe: received, frameworkId, principal }: Extract<ApiResult, { kind: "subscribe" }>,
): typeof taken {
  const streamId = master.newId();
  const stream = openEventStream(response, {
    contentType: mediaTypes[format],
    headers: { "Mesos-Stream-Id": streamId },
    // Deferred, because the master may still be processing the event that closed the stream.
    onClose: () => queueMicrotask(() => master.left(streamId)),
  });
  onResponded.get(response)?.(); // The stream stays open, but it no longer counts as an open request.
  const event = (sent: scheduler.Event): void => {
    // A heartbeat does not count as activity, because frameworks do not react to it.
    if (sent.type !== "HEARTBEAT") quiescence.stir();
    stream.send(encodeRecord(format === "json" ? encodeUtf8(scheduler.Event.toJsonText(sent)) : scheduler.Event.encode(sent)));
  };
  master.subscribe({ event, closed: () => stream.close() }, { streamId, subscribe: received, frameworkId, principal });
  return taken;
}
