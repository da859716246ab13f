import { maxBodyBytesOf, type Operation, pathParameters, type ServerOperationId, serverOperations } from "@mesolite/api";
import type { IncomingMessage, RequestListener } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { FairShares } from "@mesolite/base";
import {
  type ApiResponse as CoreResponse,
  forbidden,
  forbiddenWhateverBody,
  operationAt,
  handleApi,
  type MarathonAction,
  type MarathonEvent,
  type MarathonState,
  type CanView,
  viewOf,
  type Caller,
  type DryRun,
  type DryRunResponse,
  type Sliced,
  type UploadChecks,
} from "@mesolite/marathon";
import { forbiddenServerWrite } from "@mesolite/marathon/stored-content";
import {
  type HttpResponse,
  createHttpApp,
  drainBody,
  type Handler,
  type HttpRequest,
  originGuard,
  rejectCrossOrigin,
  taken,
  withBodyLimit,
} from "@mesolite/net";
import { isResponseClosed } from "@mesolite/net/node-internals";
import { decodePath, type HttpAuthenticator, type PendingReplies, type ReadNodes } from "@mesolite/service";
import { noticesRoute } from "./explain/notices-route.ts";
import { auditSubjects } from "./http/audit-subjects.ts";
import { convertRoute } from "./pasted/convert-route.ts";
import { reportWatch, type WatchRouteParts, watchServices } from "./services/watch-routes.ts";
import { logRoute } from "./usage/log-route.ts";
import { listScrapeTargets } from "./usage/scrape-target-route.ts";
import { UsageRoutes } from "./usage/usage-routes.ts";
import { type ContentRouteParts, streamContent } from "./volumes/stream-content.ts";
import { agentHandlers } from "./http/agent-routes.ts";
import { artifactHandlers } from "./artifacts/artifact-routes.ts";
import type { ArtifactStore } from "./artifacts/artifact-store.ts";
import { withRestoreContent } from "./backup/restore-content.ts";
import { type CertificateRouteParts, getCertificateKeys, sealFor } from "./certificates/certificate-routes.ts";
import type { EventBus } from "./events/event-bus.ts";
import { indexPage } from "./http/index-page.ts";
import { connectionRoute } from "./explain/connection-route.ts";
import { explainWithCluster } from "./explain/explain-with-cluster.ts";
import { checkUploads } from "./dry-run/check-uploads.ts";
import { dryRunWithCluster } from "./dry-run/dry-run-with-cluster.ts";
import { rejectionOnFullDisk } from "./full-disk.ts";
import { inspectImage } from "./images/image-route.ts";
import { imagePinner, storedImageHandlers, type StoredImageParts } from "./images/stored-image-routes.ts";
import { inSlices } from "./in-slices.ts";
import { withDrainFacts } from "./mesos/drain-facts.ts";
import { LoggingRoute } from "./http/logging-route.ts";
import { acceptClassicBase, withClassicResponses } from "./http/classic-api.ts";
import { ResponseCache } from "./http/response-cache.ts";
import { wholeApi } from "./auth/marathon-auth.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import { isMetronomePath, withContentLength } from "./http/with-content-length.ts";
import { errorResponse, errorPage } from "./http/error-response.ts";
import type { VolumeWatch } from "./mesos/volume-watch.ts";

export interface MarathonHttpParts extends CertificateRouteParts, ContentRouteParts, StoredImageParts, WatchRouteParts {
  readonly options: MarathonOptions;
  readonly state: () => MarathonState;
  readonly nowMs: () => number;
  readonly dispatch: (event: MarathonEvent) => boolean;
  /** Resolves when the core has handled its queued events. */
  readonly idle: () => Promise<void>;
  readonly newId: () => string;
  readonly pending: PendingReplies;
  /** Returns why the store's disk counts as full, or undefined while it has space. */
  readonly diskShortage: () => string | undefined;
  /** Undefined without ZooKeeper. */
  readonly readNodes?: ReadNodes | undefined;
  readonly events: EventBus;
  readonly volumeWatch?: VolumeWatch | undefined;
  /** Undefined if the artifact store is disabled. */
  readonly artifacts?: ArtifactStore | undefined;
  readonly page: Handler;
  /** Resolves to the agent's `host:port`, as the master reports it. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** Returns the `host:port` of each Marathon that takes part in the election. */
  readonly marathons: () => readonly string[];
  /** Returns the current `Authorization` header for the master and agents. */
  readonly authorization?: (() => string) | undefined;
  readonly authenticator: HttpAuthenticator;
}

/** Serves Marathon's HTTP API: the core's REST routes, the event stream and the web UI. It contains no business logic. */
export function marathonHttp(parts: MarathonHttpParts): RequestListener {
  const { options } = parts;
  const callers: Callers = new WeakMap();
  const caller = ({ raw }: HttpRequest): Caller => callers.get(raw) ?? {};
  const app = createHttpApp({
    errorPage,
    gzip: options.gzip,
    guard: guardOf(parts, callers),
    headers: (request) => corsHeaders(options, request),
    onBug: (error, path) => options.log.error(`The handler for ${path} failed`, { error }),
  });
  const cache = new ResponseCache(() => parts.state().steps);
  let openRequests = 0;
  const read = async (request: HttpRequest): Promise<HttpResponse> => {
    const { method, path, query } = request;
    const client = caller(request);
    const { steps } = parts.state();
    openRequests++;
    try {
      const found = await handleApiRequest(parts, request, client, openRequests);
      if (isMetronomePath(path)) return await withContentLength(found);
      return cache.of({ method, path, query, principal: client.principal }, found, steps);
    } finally {
      openRequests--;
    }
  };
  const getApi = (request: HttpRequest, target: string): Promise<HttpResponse> => read(redirected(request, target));
  const convertProject = convertRoute(async (request, target, body) => {
    const inner = redirected(request, target, body);
    const id = (["inspectImage", "listImages"] as const).find((one) => serverOperations[one].path === inner.path);
    return (await (id ? handlers[id] : read)(inner)) as HttpResponse;
  });
  const page = indexPage({ directory: options.pagesDir, plain: parts.page, getApi, log: options.log });
  const logging = new LoggingRoute(options.log);
  const refuse = (request: HttpRequest, action: MarathonAction, part: string): HttpResponse | undefined => {
    const refusal = forbidden(parts.state(), caller(request), action, part);
    return refusal && errorResponse(403, "forbidden", refusal.message);
  };
  const artifacts = artifactHandlers({
    store: parts.artifacts,
    embedded: parts.images?.embedded,
    state: parts.state,
    caller,
    diskShortage: parts.diskShortage,
    url: options.core.leaderUrl,
  });
  const withEvents =
    (respond: (request: HttpRequest, sees: CanView) => HttpResponse | typeof taken): Handler =>
    (request) =>
      refuse(request, "view_marathon", "events") ?? respond(request, viewOf(parts.state(), caller(request)));
  const { authorization } = parts;
  // Forward the caller's credentials to agents only if Marathon has no credentials of its own and does not authenticate its
  // callers. Passwords for Marathon must never reach an agent.
  const own =
    authorization === undefined && options.credentials === undefined
      ? undefined
      : {
          get authorization() {
            return authorization?.();
          },
        };
  const { files, statistics } = agentHandlers({ state: parts.state, caller, agentAddress: parts.agentAddress, own });
  const forwarded = ({ headers }: HttpRequest): string | undefined => (own ?? headers).authorization;
  const ofAgents = { state: parts.state, nowMs: parts.nowMs, caller, authorization: forwarded };
  const usage = new UsageRoutes(ofAgents);
  const explainConnection = connectionRoute(parts);
  const watch: Handler = (request) => watchServices(parts, request, caller(request));
  const observe = withinShare(maxObservers, caller, watch);
  const handlers: Readonly<Record<ServerOperationId, Handler>> = {
    streamEvents: withinShare(
      maxEventStreams,
      caller,
      withEvents((request, sees) => subscribe(parts, request, sees, caller(request).principal)),
    ),
    listRecentEvents: withEvents((request, sees) => ({
      status: 200,
      contentType: "application/json",
      body: parts.events.recent.toJson(sees, request.query.getAll("event_type"), caller(request).principal),
    })),
    getCertificateKeys: (request) => getCertificateKeys(parts, request, caller(request)),
    watchServices: (request) => (request.query.has("kind") ? watch : observe)(request),
    reportWatch: (request) => reportWatch(parts, request, caller(request)),
    inspectImage: (request) => inspectImage(parts, request, caller(request)),
    convertProject,
    ...storedImageHandlers(parts, caller),
    explainConnection: (request) => explainConnection(request, caller(request)),
    getLogLevel: (request) => refuse(request, "view_marathon", "config") ?? logging.show(),
    setLogLevel: async (request) =>
      refuse(request, "update_marathon", "config") ?? logging.change(Buffer.from(await request.readBody()).toString()),
    listArtifacts: artifacts.list,
    uploadArtifact: artifacts.upload,
    postArtifact: artifacts.upload,
    putArtifact: artifacts.upload,
    getArtifact: artifacts.show,
    deleteArtifact: artifacts.remove,
    getVolumeContent: (request) => streamContent(parts, request, caller(request)),
    putVolumeContent: (request) => streamContent(parts, request, caller(request)),
    getAgentFiles: files,
    getAgentStatistics: statistics,
    listNotices: (request) => noticesRoute(parts.state(), parts.nowMs(), request, caller(request)),
    searchLogs: withinShare(maxLogSearches, caller, logRoute(ofAgents)),
    getUsage: (request) => usage.current(request),
    getUsageHistory: (request) => usage.history(request),
    listScrapeTargets: (request) =>
      listScrapeTargets(request, {
        state: parts.state(),
        caller: caller(request),
        authorization: forwarded(request),
        marathons: parts.marathons(),
        hasClusterApi: options.clusterApi !== undefined,
      }),
    getAgentFilesForUi: files,
    redirectRoot: redirectTo("/ui/"),
    redirectUi: redirectTo("/ui/"),
    getUiFile: page,
    // Apache Marathon serves its API documentation here.
    redirectHelp: redirectTo("/v2/openapi.json"),
  };
  const serveCore = withClassicResponses(read);
  const deny = ({ raw }: HttpRequest, message: string): Promise<HttpResponse> =>
    drainBody(raw).then(() => errorResponse(403, "forbidden", message));
  /** Checks the permission and the size that the route's row states, before the handler sees the content. */
  const admit = (request: HttpRequest, operation: Operation, handle: Handler): ReturnType<Handler> => {
    const refusal = operation.body && forbiddenWhateverBody(parts.state(), caller(request), operation);
    if (refusal) return deny(request, refusal.message);
    return withBodyLimit(request, maxBodyBytesOf(operation), handle);
  };
  for (const [id, operation] of Object.entries(serverOperations))
    app.route(operation.method === "GET" ? ["GET", "HEAD"] : operation.method, routerPathOf(operation.path), (request) => {
      const refusal = forbiddenServerWrite(
        { state: parts.state(), nowMs: parts.nowMs() },
        caller(request),
        id,
        decodePath(request.path),
      );
      return refusal ? deny(request, refusal.message) : admit(request, operation, handlers[id as ServerOperationId]);
    });
  app.route("*", "*", (request) => {
    const operation = operationAt(request.method, decodePath(request.path));
    // The error for an unknown route needs no body.
    if (!operation) return serveCore({ ...request, readBody: () => Promise.resolve(new Uint8Array()) });
    return admit(request, operation, serveCore);
  });
  return acceptClassicBase(app.listener);
}

/** Returns another request of the same client: a POST if it has a body, and otherwise a GET. */
function redirected(request: HttpRequest, target: string, body?: unknown): HttpRequest {
  const { pathname: path, searchParams: query } = new URL(target, "http://localhost");
  const [method, text] = body === undefined ? ["GET", ""] : ["POST", JSON.stringify(body)];
  return { ...request, method, path, query, readBody: () => Promise.resolve(Buffer.from(text)) };
}

/** The limits of one principal. An observer watches the services without being a DNS server or a proxy. */
const [maxEventStreams, maxObservers, maxLogSearches] = [1_000, 32, 4];

function withinShare(limit: number, caller: (request: HttpRequest) => Caller, openStream: Handler): Handler {
  const shares = new FairShares(limit);
  return (request) => {
    const release = shares.take(caller(request).principal);
    if (!release) return errorResponse(503, "tooManyRequests", `At most ${limit} of these streams can be open. Close one first`);
    if (isResponseClosed(request.response)) release();
    else request.response.once("close", release);
    return openStream(request);
  };
}

/** Converts a path template to the syntax of the HTTP router. */
function routerPathOf(template: string): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => (pathParameters[name]?.hasSlashes ? "*" : `:${name}`));
}

function redirectTo(location: string): Handler {
  return () => ({ status: 302, headers: { Location: location } });
}

/** A busy core may not become idle for a long time. */
const maxCheckWaitMs = 1_000;

async function handleApiRequest(
  parts: MarathonHttpParts,
  request: HttpRequest,
  { principal }: Caller,
  openRequests: number,
): Promise<HttpResponse> {
  const requestId = parts.newId();
  const body = await request.readBody();
  await parts.volumeWatch?.refreshFor(request.method, decodePath(request.path), request.query, body);
  // `apply` reads the problems of its routes right after the change.
  const check = request.path === "/v2/services" && parts.certificates.pendingCheck();
  if (check) await Promise.race([check.then(parts.idle), sleep(maxCheckWaitMs, undefined, { ref: false })]);
  const result = handleApi(
    parts.state(),
    await withDrainFacts(parts.state(), parts.authorization?.(), {
      requestId,
      method: request.method,
      path: decodePath(request.path),
      query: groupQuery(request.query),
      body,
      headers: plainHeaders(request),
      remoteAddress: request.remoteAddress,
      principal,
      seal: parts.options.secrets && sealFor(parts, parts.options.secrets, { principal }),
      pinImage: imagePinner(parts, { principal }),
      hasContent: parts.images && ((content) => parts.images?.has(content) === true),
      process: { upMs: process.uptime() * 1000, openRequests },
    }),
    parts.nowMs(),
  );
  if (result.kind === "event") {
    if (result.event.kind === "apiRequest")
      parts.audit?.recordSubjects(request.raw, auditSubjects(parts.state(), request.path, result.event.body));
    const rejection = rejectionOnFullDisk(result.event, parts.diskShortage());
    if (rejection !== undefined) return errorResponse(503, "diskFull", rejection);
    const checked = result.check && (await completeDryRun(parts, result.check, request.query));
    if (checked?.response.rejection) return toResponse(checked.response.rejection);
    const event = await withRestoreContent(parts, {
      ...result.event,
      ...(checked?.uploadChecks && { uploadChecks: checked.uploadChecks }),
    });
    if (!event.ok) return event.error;
    const reply = await parts.pending.request(requestId, request.response, () => parts.dispatch(event.value), false, principal);
    return toResponse({ ...reply, headers: { ...result.headers, ...reply.headers } });
  }
  if (result.kind === "dryRun") return toResponse((await completeDryRun(parts, result.work, request.query)).response);
  if (result.kind === "response") return toResponse(result.response);
  return toResponse(
    await explainWithCluster(result, {
      masterUrl: parts.state().masterUrl,
      agentAddress: parts.agentAddress,
      authorization: parts.authorization?.(),
    }),
  );
}

/** Adds the facts that the agents and the master have. */
async function completeDryRun(
  parts: MarathonHttpParts,
  work: Sliced<DryRun>,
  query: URLSearchParams,
): Promise<{ readonly response: DryRunResponse; readonly uploadChecks: UploadChecks | undefined }> {
  const { uploads = [], ...dryRun } = await inSlices(work);
  const uploadChecks = uploads.length > 0 ? await checkUploads(parts, uploads, query.getAll("uploadIndex")) : undefined;
  const respond: DryRun["respond"] = (capacities, preemptions) => dryRun.respond(capacities, preemptions, uploadChecks);
  return { response: await dryRunWithCluster({ ...dryRun, respond }, parts.state(), parts.authorization?.()), uploadChecks };
}

function toResponse({
  contentType,
  ...response
}: Omit<CoreResponse, "body"> & { readonly body?: string | Uint8Array | Iterable<string> | undefined }): HttpResponse {
  const type = contentType ?? (response.body === undefined ? undefined : "application/json");
  return type === undefined ? response : { ...response, contentType: type };
}

function subscribe(
  parts: MarathonHttpParts,
  request: HttpRequest,
  sees: CanView,
  principal?: string,
): HttpResponse | typeof taken {
  const accepts = request.headers.accept ?? "";
  if (!accepts.includes("text/event-stream")) return errorResponse(405, "methodNotAllowed", "Method Not Allowed");
  const headers = { "X-Marathon-Leader": parts.options.core.leaderUrl, ...corsHeaders(parts.options, request.raw) };
  parts.events.attach(request, headers, sees, principal);
  return taken;
}

/** The authenticated caller of each request. */
type Callers = WeakMap<IncomingMessage, Caller>;

function guardOf(
  { options, authenticator }: MarathonHttpParts,
  callers: Callers,
): (request: IncomingMessage) => HttpResponse | undefined {
  const { guardOrigin, allowOrigins } = options;
  const byOrigin = guardOrigin ? originGuard(guardOrigin) : rejectCrossOrigin;
  // Browsers send no credentials with a CORS preflight.
  const preflight = (request: IncomingMessage): HttpResponse | undefined =>
    allowOrigins.length > 0 && request.method === "OPTIONS" ? { status: 200 } : undefined;
  const logIn = (request: IncomingMessage): HttpResponse | undefined => {
    const { refusal, ...caller } = authenticator.enter(request, wholeApi);
    callers.set(request, caller);
    return refusal;
  };
  return (request) => byOrigin(request) ?? preflight(request) ?? logIn(request);
}

/** Browsers accept only one origin per response, so the request's origin is echoed if --access_control_allow_origin lists it. */
function corsHeaders({ allowOrigins }: MarathonOptions, { headers }: IncomingMessage): Record<string, string> {
  if (allowOrigins.length === 0) return {};
  const allowed = allowOrigins.includes("*") ? "*" : allowOrigins.find((origin) => origin === headers.origin);
  if (allowed === undefined) return { Vary: "Origin" };
  const requestedHeaders = headers["access-control-request-headers"];
  return {
    "Access-Control-Allow-Origin": allowed,
    ...(allowed === "*" ? {} : { Vary: "Origin" }),
    ...(requestedHeaders === undefined ? {} : { "Access-Control-Allow-Headers": requestedHeaders }),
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
