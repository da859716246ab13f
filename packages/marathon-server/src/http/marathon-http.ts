import { pathParameters, type ServerOperationId, serverOperations } from "@mesolite/api";
import type { IncomingMessage, RequestListener } from "node:http";
import {
  type ApiResponse as CoreAnswer,
  forbidden,
  handleApi,
  type MarathonAction,
  type MarathonEvent,
  type MarathonState,
  type CanView,
  viewOf,
  type Caller,
} from "@mesolite/marathon";
import { type Answer, createHttpApp, type Handler, type HttpRequest, originGuard, rejectCrossOrigin, taken } from "@mesolite/net";
import { decodePath, type HttpAuthenticator, type PendingReplies } from "@mesolite/service";
import { agentDoors } from "./agent-routes.ts";
import { artifactDoors } from "../artifacts/artifact-routes.ts";
import { ArtifactStore } from "../artifacts/artifact-store.ts";
import type { EventBus } from "../events/event-bus.ts";
import { indexPage } from "./index-page.ts";
import { explainWithCluster } from "../explain/explain-with-cluster.ts";
import { forecastWithCluster } from "../dry-run/dry-run-with-cluster.ts";
import { rejectionOnFullDisk } from "../full-disk.ts";
import { inSlices } from "../in-slices.ts";
import { LoggingDoor } from "./logging-route.ts";
import { ResponseCache } from "./response-cache.ts";
import { wholeApi } from "../auth/marathon-auth.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { isMetronomePath, withContentLength } from "./with-content-length.ts";
import { errorAnswer, errorPage } from "./error-answer.ts";

export interface MarathonHttpParts {
  readonly options: MarathonOptions;
  readonly state: () => MarathonState;
  readonly nowMs: () => number;
  readonly dispatch: (event: MarathonEvent) => boolean;
  readonly newId: () => string;
  readonly pending: PendingReplies;
  /** Why the store's disk counts as full; undefined while it has space. */
  readonly diskShortage: () => string | undefined;
  readonly events: EventBus;
  readonly page: Handler;
  /** `host:port`, as the master knows it. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** The `Authorization` header for master and agents. */
  readonly authorization?: string | undefined;
  readonly authenticator: HttpAuthenticator;
}

/** Marathon's HTTP surface: REST by the core's table, the event stream, pages. No rule lives here. */
export function marathonHttp(parts: MarathonHttpParts): RequestListener {
  const { options } = parts;
  const visitors: Visitors = new WeakMap();
  const visitor = ({ raw }: HttpRequest): Caller => visitors.get(raw) ?? {};
  const app = createHttpApp({
    errorPage,
    gzip: options.gzip,
    guard: guardOf(parts, visitors),
    headers: (request) => corsHeaders(options, request),
    onBug: (error, path) => options.log.error(`The handler for ${path} failed`, { error }),
  });
  const known = new ResponseCache(() => parts.state().steps);
  let openRequests = 0;
  const read = async (request: HttpRequest): Promise<Answer> => {
    const { method, path, query } = request;
    const who = visitor(request);
    const { steps } = parts.state();
    openRequests++;
    try {
      const found = await answer(parts, request, who, openRequests);
      if (isMetronomePath(path)) return await withContentLength(found);
      return known.of({ method, path, query, principal: who.principal }, found, steps);
    } finally {
      openRequests--;
    }
  };
  const ask = (request: HttpRequest, target: string): Promise<Answer> => {
    const { pathname: path, searchParams: query } = new URL(target, "http://localhost");
    return read({ ...request, method: "GET", path, query, readBody: () => Promise.resolve(new Uint8Array()) });
  };
  const page = indexPage({ folder: options.pagesDir, plain: parts.page, ask, log: options.log });
  const logging = new LoggingDoor(options.log);
  const refuse = (request: HttpRequest, action: MarathonAction, part: string): Answer | undefined => {
    const refusal = forbidden(parts.state(), visitor(request), action, part);
    return refusal && errorAnswer(403, "forbidden", refusal.message);
  };
  const artifacts = artifactDoors({
    store: options.artifactStore === undefined ? undefined : new ArtifactStore(options.artifactStore),
    refuse: (request, action) => refuse(request, action, "artifacts"),
    url: options.core.leaderUrl,
  });
  const withEvents =
    (answer: (request: HttpRequest, sees: CanView) => Answer | typeof taken): Handler =>
    (request) =>
      refuse(request, "view_marathon", "events") ?? answer(request, viewOf(parts.state(), visitor(request)));
  const { authorization } = parts;
  // Whoever has logged in here did so with Marathon's password, which is none of the agents' business.
  const own = authorization === undefined && options.credentials === undefined ? undefined : { authorization };
  const { files, statistics } = agentDoors({ state: parts.state, visitor, agentAddress: parts.agentAddress, own });
  const handlers: Readonly<Record<ServerOperationId, Handler>> = {
    streamEvents: withEvents((request, sees) => subscribe(parts, request, sees)),
    listRecentEvents: withEvents((_, sees) => ({
      status: 200,
      contentType: "application/json",
      body: parts.events.recent.toJson(sees),
    })),
    getLogLevel: (request) => refuse(request, "view_marathon", "config") ?? logging.show(),
    setLogLevel: async (request) =>
      refuse(request, "update_marathon", "config") ?? logging.change(Buffer.from(await request.readBody(4096)).toString()),
    uploadArtifact: artifacts.upload,
    postArtifact: artifacts.upload,
    putArtifact: artifacts.upload,
    getArtifact: artifacts.show,
    deleteArtifact: artifacts.remove,
    getAgentFiles: files,
    getAgentStatistics: statistics,
    getAgentFilesForUi: files,
    redirectRoot: redirectTo("/ui/"),
    redirectUi: redirectTo("/ui/"),
    getUiFile: page,
    // Apache Marathon serves its API documentation here.
    redirectHelp: redirectTo("/v2/openapi.json"),
  };
  for (const [id, { method, path }] of Object.entries(serverOperations))
    app.route(method === "GET" ? ["GET", "HEAD"] : method, routerPathOf(path), handlers[id as ServerOperationId]);
  app.route("*", "*", read);
  return app.listener;
}

/** Converts a path template to the syntax of the HTTP router. */
function routerPathOf(template: string): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => (pathParameters[name]?.hasSlashes ? "*" : `:${name}`));
}

function redirectTo(location: string): Handler {
  return () => ({ status: 302, headers: { Location: location } });
}

async function answer(
  parts: MarathonHttpParts,
  request: HttpRequest,
  { principal }: Caller,
  openRequests: number,
): Promise<Answer> {
  const requestId = parts.newId();
  const result = handleApi(
    parts.state(),
    {
      requestId,
      method: request.method,
      path: decodePath(request.path),
      query: groupQuery(request.query),
      body: await request.readBody(),
      headers: plainHeaders(request),
      remoteAddress: request.remoteAddress,
      principal,
      seal: parts.options.secrets,
      process: { upMs: process.uptime() * 1000, openRequests },
    },
    parts.nowMs(),
  );
  if (result.kind === "event") {
    const rejection = rejectionOnFullDisk(result.event, parts.diskShortage());
    if (rejection !== undefined) return errorAnswer(503, "diskFull", rejection);
    const reply = await parts.pending.ask(requestId, request.response, () => parts.dispatch(result.event));
    return toAnswer({ ...reply, headers: { ...reply.headers, ...result.headers } });
  }
  if (result.kind === "dryRun")
    return toAnswer(await forecastWithCluster(await inSlices(result.work), parts.state(), parts.authorization));
  if (result.kind === "answer") return toAnswer(result.answer);
  return toAnswer(
    await explainWithCluster(result, {
      masterUrl: parts.state().masterUrl,
      agentAddress: parts.agentAddress,
      authorization: parts.authorization,
    }),
  );
}

function toAnswer({
  contentType,
  ...answer
}: Omit<CoreAnswer, "body"> & { readonly body?: string | Uint8Array | Iterable<string> | undefined }): Answer {
  const type = contentType ?? (answer.body === undefined ? undefined : "application/json");
  return type === undefined ? answer : { ...answer, contentType: type };
}

function subscribe(parts: MarathonHttpParts, request: HttpRequest, sees: CanView): Answer | typeof taken {
  const accepts = request.headers.accept ?? "";
  if (!accepts.includes("text/event-stream")) return errorAnswer(405, "methodNotAllowed", "Method Not Allowed");
  const headers = { "X-Marathon-Leader": parts.options.core.leaderUrl, ...corsHeaders(parts.options, request.raw) };
  parts.events.attach(request, headers, sees);
  return taken;
}

/** Who was let in, by request. */
type Visitors = WeakMap<IncomingMessage, Caller>;

function guardOf(
  { options, authenticator }: MarathonHttpParts,
  visitors: Visitors,
): (request: IncomingMessage) => Answer | undefined {
  const { guardOrigin, allowOrigins } = options;
  const byOrigin = guardOrigin ? originGuard(guardOrigin) : rejectCrossOrigin;
  // Browsers send no password with the question whether they may ask.
  const preflight = (request: IncomingMessage): Answer | undefined =>
    allowOrigins.length > 0 && request.method === "OPTIONS" ? { status: 200 } : undefined;
  const logIn = (request: IncomingMessage): Answer | undefined => {
    const { refusal, ...visitor } = authenticator.enter(request, wholeApi);
    visitors.set(request, visitor);
    return refusal;
  };
  return (request) => byOrigin(request) ?? preflight(request) ?? logIn(request);
}

/** One origin an answer is all that browsers take: the one that asks, when it is among those of --access_control_allow_origin. */
function corsHeaders({ allowOrigins }: MarathonOptions, { headers }: IncomingMessage): Record<string, string> {
  if (allowOrigins.length === 0) return {};
  const allowed = allowOrigins.includes("*") ? "*" : allowOrigins.find((origin) => origin === headers.origin);
  if (allowed === undefined) return { Vary: "Origin" };
  const asked = headers["access-control-request-headers"];
  return {
    "Access-Control-Allow-Origin": allowed,
    ...(allowed === "*" ? {} : { Vary: "Origin" }),
    ...(asked === undefined ? {} : { "Access-Control-Allow-Headers": asked }),
    "Access-Control-Allow-Methods": "GET, HEAD, OPTIONS",
    "Access-Control-Max-Age": "86400",
  };
}

function plainHeaders({ headers }: HttpRequest): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, Array.isArray(value) ? value.join(", ") : value]),
  );
}

function groupQuery(query: URLSearchParams): Record<string, string[]> {
  const grouped: Record<string, string[]> = {};
  for (const name of new Set(query.keys())) grouped[name] = query.getAll(name);
  return grouped;
}
