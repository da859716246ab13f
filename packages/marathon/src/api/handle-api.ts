import { unreachable } from "@mesolite/base";
import type { ApiResponse, ApiRequestEvent } from "../messages.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { errorResponse, flag } from "./responses.ts";
import { findRoute, normalizePath, withCommonHeaders } from "./find-route.ts";
import { dryRunChange } from "./dry-run-change.ts";
import type { DryRun } from "./dry-run.ts";
import { lostAccessRuleError } from "./lost-access-rule.ts";
import { parseBody } from "./parse-body.ts";
import { pinImages } from "./pin-images.ts";
import type { ApiRequest, Params, PendingExplanation, Simulate } from "./request.ts";
import type { Route } from "./routes.ts";
import { findUnknownFields, needsBody } from "./unknown-fields.ts";
import { warningHeader } from "./warning-header.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { rollbackValuesOf } from "./variables.ts";

/** A read is served immediately from the state. A write becomes an event, and its response arrives as a `reply` effect. */
export type ApiResult =
  | { readonly kind: "response"; readonly response: ApiResponse }
  | {
      readonly kind: "event";
      readonly event: ApiRequestEvent;
      /** Additional headers for the response. The headers of the reply take precedence. */
      readonly headers?: Readonly<Record<string, string>>;
      /** For an enforced change: a dry run whose `rejection`, if any, is sent instead of dispatching the event. */
      readonly check?: Sliced<DryRun> | undefined;
    }
  | ({ readonly kind: "explain" } & PendingExplanation)
  /** A dry run. It is computed in slices, so that other work can run in between. */
  | { readonly kind: "dryRun"; readonly work: Sliced<DryRun> };

/**
 * The entry point of the REST API. It handles everything except /v2/events, static files and the routes of the server process.
 * @param nowMs the time on the same clock as the core's events
 */
export function handleApi(state: MarathonState, request: ApiRequest, nowMs: number): ApiResult {
  const path = normalizePath(request.path);
  const found = findRoute(request.method === "HEAD" ? "GET" : request.method, path);
  switch (found.kind) {
    case "notFound":
      return immediate(state, errorResponse(404, "routeNotFound", `URI not found: ${request.path}`));
    case "wrongMethod":
      return immediate(state, {
        ...errorResponse(405, "methodNotAllowed", "Method Not Allowed"),
        headers: { Allow: found.allowed.join(", ") },
      });
    case "found":
      return serve(state, found.route, found.params, { ...request, path }, nowMs);
    default:
      return unreachable(found);
  }
}

function serve(state: MarathonState, route: Route, params: Params, request: ApiRequest, nowMs: number): ApiResult {
  if ("read" in route) return readResult(state, route.read(state, params, request, nowMs));
  const { requestId, method, path, query, remoteAddress, principal } = request;
  const body = parseBody(request);
  if (!body.ok) return immediate(state, errorResponse(400, "invalidJson", "Invalid JSON", body.error));
  if (body.value === undefined && needsBody(method, path)) {
    const details = "the request has no body; if you use curl -d @FILE, check that the file exists and is readable";
    return immediate(state, errorResponse(400, "invalidJson", "Please specify data in JSON format", details));
  }
  const pinned = request.pinImage && pinImages(body.value, request.pinImage);
  if (pinned?.ok === false) return immediate(state, pinned.error);
  const sealed = route.sealBody?.(params, body.value, request.seal, state);
  if (sealed?.ok === false) return immediate(state, sealed.error);
  const isRollback = "change" in route && (path.endsWith("/rollback") || Object.hasOwn(Object(body.value) as object, "version"));
  const variableValues = isRollback ? rollbackValuesOf(state, absoluteId(params[0] ?? ""), request.seal) : undefined;
  const event: ApiRequestEvent = {
    kind: "apiRequest",
    requestId,
    method,
    path,
    query,
    body: sealed ? sealed.value : body.value,
    remoteAddress,
    principal,
    ...(variableValues && { variableValues }),
    ...(request.drainFacts && { drainFacts: request.drainFacts }),
  };
  const unknownFields = findUnknownFields(method, path, body.value);
  const lostRule = lostAccessRuleError(state, body.value, params[0]);
  if (lostRule !== undefined) return immediate(state, errorResponse(422, "invalidField", lostRule));
  const headers = warningHeader(unknownFields);
  const plan = "change" in route ? dryRunChange(state, route.change, params, event, nowMs, request.hasContent) : undefined;
  if (plan && flag(query, "dryRun")) return { kind: "dryRun", work: dryRun(state, headers, plan) };
  if ("write" in route && route.preview && flag(query, "dryRun")) {
    const shown = route.preview(state, params, event, nowMs);
    // The dry run may name an agent that has just joined, so the core repeats it with the master's current list.
    if (shown.status !== 404 || !route.needsAgentList?.(state, params, event))
      return immediate(state, { ...shown, headers: { ...headers, ...shown.headers } });
  }
  const check = flag(query, "enforce") ? plan : undefined;
  return headers ? { kind: "event", event: { ...event, unknownFields }, headers, check } : { kind: "event", event, check };
}

function* dryRun(state: MarathonState, headers: ApiResponse["headers"], work: Sliced<DryRun>): Sliced<DryRun> {
  const { respond: respondWith, ...needs } = yield* work;
  return {
    ...needs,
    *respond(...facts) {
      const result = yield* respondWith(...facts);
      return { ...result, ...withCommonHeaders(state, { ...result, headers: { ...headers, ...result.headers } }) };
    },
  };
}

function readResult(state: MarathonState, read: ApiResponse | PendingExplanation | ReturnType<Simulate>): ApiResult {
  if ("work" in read) return { kind: "dryRun", work: dryRun(state, undefined, read.work) };
  if (!("query" in read)) return immediate(state, read);
  return { kind: "explain", query: read.query, respond: (facts) => withCommonHeaders(state, read.respond(facts)) };
}

function immediate(state: MarathonState, result: ApiResponse): ApiResult {
  return { kind: "response", response: withCommonHeaders(state, result) };
}
