/** Serves the API without Mesolite's additional fields under `/classic`, for clients that reject unknown fields. */
import type { IncomingMessage, RequestListener } from "node:http";
import { coreOperations, errorSchema, eventSchemas, pathPatternOf } from "@mesolite/api";
import { classicFilterOf, classicParameter } from "@mesolite/api/classic";
import { eventJson, type PublishedEvent } from "@mesolite/marathon";
import type { HttpRequest, HttpResponse } from "@mesolite/net";
import { decodePath } from "@mesolite/service";
import { filterJson } from "./filter-json.ts";
import { withContentLength } from "./with-content-length.ts";

type ApiHandler = (request: HttpRequest) => Promise<HttpResponse>;

const classicRequests = new WeakSet<IncomingMessage>();
const routes = Object.values(coreOperations).map((operation) => ({ ...operation, pattern: pathPatternOf(operation.path) }));
/** Filtering this much text takes about two milliseconds. */
const pieceLength = 64 * 1024;

export function withoutClassicBase(url: string): string {
  return url.replace(/^\/classic\/+/, "/");
}

/** Removes the base path before routing, so that authentication, permissions and the audit log treat both APIs alike. */
export function acceptClassicBase(listener: RequestListener): RequestListener {
  return (request, response) => {
    const url = withoutClassicBase(request.url ?? "");
    if (url !== request.url) classicRequests.add(request);
    request.url = url;
    listener(request, response);
  };
}

export function isClassicRequest({ raw }: HttpRequest): boolean {
  return classicRequests.has(raw);
}

/** Filters the responses of the core's routes to requests under `/classic`. */
export function withClassicResponses(handle: ApiHandler): ApiHandler {
  return async (request) => {
    if (!isClassicRequest(request)) return handle(request);
    request.query.set(classicParameter, "true");
    const response = await handle(request);
    const { status, body, contentType, headers } = response;
    if (body === undefined || contentType !== "application/json") return response;
    const path = decodePath(request.path).replace(/\/+/g, "/").replace(/\/$/, "");
    const method = request.method === "HEAD" ? "GET" : request.method;
    const route = routes.find((one) => one.method === method && one.pattern.test(path));
    const schema = status >= 400 ? errorSchema : route?.responses[status]?.content?.[contentType];
    const filter = schema && classicFilterOf(schema);
    if (!filter) return response;
    const pieces = filterJson(textPieces(body), filter);
    const location = headers?.["Location"];
    const filtered = {
      ...response,
      headers: { ...headers, ...(location !== undefined && { Location: `/classic${location}` }) },
      body: typeof body === "string" && body.length <= pieceLength ? [...pieces].join("") : pieces,
    };
    return response.isUncompressed ? withContentLength(filtered) : filtered;
  };
}

export function classicEventJson(event: PublishedEvent): string {
  const json = [...filterJson([eventJson(event)], classicFilterOf(eventSchemas[event.eventType]))].join("");
  // Plans have the light format, but older clients fail unless both groups of the full format are present.
  return event.eventType.startsWith("deployment_") ? json.replace('"plan":{', '"plan":{"original":{},"target":{},') : json;
}

function* textPieces(body: NonNullable<HttpResponse["body"]>): Generator<string> {
  const decoder = new TextDecoder();
  for (const part of typeof body === "string" || body instanceof Uint8Array ? [body] : body)
    // An empty part is passed on, because it lets other work run.
    for (let at = 0; at === 0 || at < part.length; at += pieceLength)
      yield typeof part === "string"
        ? part.slice(at, at + pieceLength)
        : decoder.decode(part.subarray(at, at + pieceLength), { stream: true });
}
