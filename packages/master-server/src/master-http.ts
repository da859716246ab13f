import { setTimeout as sleep } from "node:timers/promises";
import type { RequestListener } from "node:http";
import {
  agentFilesRefusal,
  handleRoute,
  type ApiResult,
  type ApiContext,
  type EventFormat,
  findRoute,
  routes,
  batchedCallsHeader,
  statisticsRefusal,
  terminalRefusal,
  missingAgents,
} from "@mesolite/master";
import { type Acls, mediaTypes, type Realm, type Viewer } from "@mesolite/http-api";
import {
  addFilesRoutes,
  type AttachedFiles,
  type HttpResponse,
  type Handler,
  type HttpRequest,
  openEventStream,
  HttpError,
  jsonResponse,
  originGuard,
  rejectCrossOrigin,
  taken,
  textResponse,
  responseSignal,
} from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import {
  listFilesResponse,
  type AuditLog,
  endpointRule,
  firewall,
  guardedApp,
  guards,
  type HttpAuthenticator,
  inFormat,
  isFromOwnPage,
  joinSlashes,
  type Leadership,
  readApiRequest,
  readFile,
  type Reloading,
  type RowHandler,
  toResponse,
} from "@mesolite/service";
import { master } from "@mesolite/wire";
import type { MasterTerm } from "./master-term.ts";
import type { MonitoringRoutes } from "./http/monitoring-routes.ts";
import { maxReportBytes, type NoticeBoard } from "./notices/notice-board.ts";
import type { RunCredentials } from "./secrets/run-credentials.ts";
import type { Terminals } from "./terminals/terminals.ts";

export interface MasterHttpParts {
  readonly context: (principal: string | undefined) => ApiContext;
  readonly newId: () => string;
  /** Returns the current leadership term, or undefined while this master is a standby. */
  readonly term: () => MasterTerm | undefined;
  readonly leadership: Leadership<MasterTerm>;
  readonly files: AttachedFiles;
  /** Proxies a browser's file request to an agent. */
  readonly agentFiles: Handler;
  /** The terminal sessions that users open in tasks from the web UI. */
  readonly terminals: Terminals;
  readonly monitoring: MonitoringRoutes;
  readonly notices: NoticeBoard;
  readonly page: Handler;
  /** Returns a proxy that forwards web UI requests to the leader. Undefined if this master leads or there is no leader. */
  readonly leader: () => RequestListener | undefined;
  readonly setLoggingLevel: (level: number, durationMs: number) => void;
  readonly guardOrigin?: Parameters<typeof originGuard>[0] | undefined;
  readonly disabledEndpoints: readonly string[];
  readonly authenticator: HttpAuthenticator;
  readonly runCredentials: RunCredentials;
  readonly audit: AuditLog | undefined;
  readonly acls?: Reloading<Acls | undefined> | undefined;
  readonly viewerOf: (principal: string | undefined) => Viewer;
  readonly log: Log;
}

const operatorApiPath = /^(\/master)?\/api\/v1\/?$/;

interface PageRoute {
  readonly realm: Realm;
  readonly method: "GET" | "POST";
  readonly path: string;
  readonly handler: (parts: MasterHttpParts) => Handler;
  /** Returns a message that names the permission the caller lacks, if any. */
  readonly refusal?: (request: HttpRequest, context: ApiContext) => string | undefined;
}

/** The routes that are not in the core's routing table: those that are forwarded to agents, and the notices for the web UI. */
export const pageRoutes: readonly PageRoute[] = [
  {
    realm: "readonly",
    method: "GET",
    path: "/agents/:agentId/files/:operation",
    handler: ({ agentFiles }) => agentFiles,
    refusal: ({ params, query }, context) => {
      const [path = "", ...others] = query.getAll("path");
      // Only the first path is authorized here, and the agent might use another one.
      if (others.length > 0) throw new HttpError(400, "Only one 'path' parameter is allowed");
      // The list of sandboxes ignores `path` and covers the whole agent, so it needs the permission for all of them.
      return agentFilesRefusal(context, params["agentId"] ?? "", params["operation"] === "sandboxes" ? "" : path);
    },
  },
  {
    realm: "readonly",
    method: "GET",
    path: "/agents/:agentId/monitor/:operation",
    handler: ({ agentFiles }) => agentFiles,
    refusal: (_, context) => statisticsRefusal(context),
  },
  {
    realm: "readonly",
    method: "GET",
    path: "/agents/:agentId/metrics/prometheus",
    handler: ({ agentFiles }) => agentFiles,
    refusal: (_, { viewer }) => viewer.refusal("get_endpoints", "/metrics/snapshot") ?? viewer.refusalOfAll("view_containers"),
  },
  {
    realm: "readwrite",
    method: "POST",
    path: "/terminals",
    handler:
      ({ terminals }) =>
      (request) =>
        terminals.open(request),
    refusal: ({ query }, context) => terminalRefusal(context, query.get("framework_id") ?? "", query.get("task_id") ?? ""),
  },
  {
    realm: "readwrite",
    method: "POST",
    path: "/terminals/:id",
    handler:
      ({ terminals }) =>
      (request) =>
        terminals.type(request),
  },
  {
    realm: "readonly",
    method: "GET",
    path: "/notices",
    handler:
      ({ notices, viewerOf }) =>
      ({ principal }) =>
        jsonResponse(notices.list(viewerOf(principal))),
  },
  {
    realm: "readwrite",
    method: "POST",
    path: "/notices/:frameworkId",
    handler:
      ({ notices }) =>
      async ({ params, principal, readBody }) => {
        notices.post(params["frameworkId"] ?? "", principal, Buffer.from(await readBody(maxReportBytes)).toString());
        return { status: 204 };
      },
  },
];

/**
 * The master's HTTP handler. It looks up the route in the core's table and performs the action that the route returns. All API
 * logic is in the core.
 */
export function masterHttp(parts: MasterHttpParts): RequestListener {
  const guard = guards(
    parts.guardOrigin ? originGuard(parts.guardOrigin) : rejectCrossOrigin,
    firewall(parts.disabledEndpoints, routes),
  );
  const onBug = (error: unknown, path: string): void => parts.log.error(`The handler for ${path} failed`, { error });
  const errorPage = (error: HttpError): HttpResponse => textResponse(error.status, error.message);
  const app = guardedApp({ errorPage, guard, onBug }, parts.authenticator, endpointRule(parts.acls, routes));
  for (const { realm, method, path, handler, refusal } of pageRoutes) {
    const handle = handler(parts);
    app.within(realm).route(method, path, async (request) => {
      await waitForLeader(parts, request);
      const proxied = proxyToLeader(parts, request);
      if (proxied) return proxied;
      const denial = refusal?.(request, parts.context(request.principal));
      return denial === undefined ? handle(request) : textResponse(403, denial);
    });
  }
  // The only file that the master serves is its log.
  addFilesRoutes(app.within("readonly"), parts.files, (_, principal) => parts.viewerOf(principal).refusal("access_mesos_logs"));
  app.rows(findRoute, rowHandler(parts), parts.page);
  return joinSlashes(app.listener);
}

function rowHandler(parts: MasterHttpParts): RowHandler<NonNullable<ReturnType<typeof findRoute>>> {
  return async (request, path, found, identity) => {
    if (path === "/slaves" && request.query.get("wait") === "missing") await untilAgentIsMissing(parts, request);
    const sinceMs = performance.now();
    // Schedulers and the callers of /redirect look for the leader themselves, and try another master after an error.
    const needsLeader = found.route.gate !== undefined || operatorApiPath.test(path);
    if (needsLeader) await waitForLeader(parts, request, sinceMs);
    const proxied = proxyToLeader(parts, request);
    if (proxied) return proxied;
    const streamId = request.headers["mesos-stream-id"];
    if (typeof streamId === "string") parts.term()?.streams.keepOpen(streamId, request.raw.socket);
    const apiRequest = await readApiRequest(request, path, parts.newId(), identity);
    const handle = (): ApiResult => handleRoute(found, apiRequest, parts.context(identity.principal));
    if (needsLeader) await waitForLeader(parts, request, sinceMs); // The term may have ended while the body arrived.
    let result = handle();
    if (needsLeader && result.kind === "event") {
      if (!parts.leadership.termFor("write")) {
        if (!(await waitForLeader(parts, request, sinceMs, "write"))) return textResponse(503, "No leader elected");
        result = handle();
      }
      parts.leadership.trackWrite(request.response);
    }
    return perform(parts, request, result, identity.principal);
  };
}

/** Holds Marathon's request for up to 20 s, which saves both daemons a request in each second. */
async function untilAgentIsMissing({ term, context }: MasterHttpParts, { raw }: HttpRequest): Promise<void> {
  const isQuiet = (): boolean => term() !== undefined && missingAgents(context(undefined).state).length === 0;
  for (let seconds = 0; seconds < 20 && !raw.socket.destroyed && isQuiet(); seconds++)
    await sleep(1_000, undefined, { ref: false });
}

/**
 * Waits until this master can serve a request or knows the leader. A master without a connection to ZooKeeper may know a stale
 * leader, which would redirect the client back.
 */
function waitForLeader(
  { leadership, leader }: MasterHttpParts,
  { response }: HttpRequest,
  sinceMs?: number,
  access: "read" | "write" = "read",
): Promise<boolean> {
  const isReady = (): boolean => leadership.termFor(access) !== undefined || (leadership.isConnected && leader() !== undefined);
  return leadership.waiting.until(isReady, response, sinceMs);
}

/** Proxies web UI requests to the leader, so that every master's web UI shows the cluster. */
function proxyToLeader({ leader }: MasterHttpParts, { raw, response }: HttpRequest): typeof taken | undefined {
  const listener = isFromOwnPage(raw) ? leader() : undefined;
  if (!listener) return undefined;
  listener(raw, response);
  return taken;
}

function perform(
  parts: MasterHttpParts,
  request: HttpRequest,
  result: ApiResult,
  principal: string | undefined,
): Promise<HttpResponse | typeof taken> | HttpResponse | typeof taken {
  switch (result.kind) {
    case "reply":
      return toResponse(result);
    case "event":
      if (result.event.kind === "operatorCall") parts.audit?.recordAction(request.raw, result.event.call.type ?? "");
      return dispatchAndWait(parts, request, [parts.runCredentials.issue(result.event)], principal);
    case "events":
      return dispatchAndWait(parts, request, result.events, principal);
    case "subscribe":
      parts.audit?.recordAction(request.raw, `SUBSCRIBE of framework ${result.subscribe.framework_info.name}`);
      return subscribe(parts, request, result);
    case "subscribeToEvents":
      return subscribeToEvents(parts, request, result.format, principal);
    case "agentsUsage":
      return parts.monitoring.usage(request);
    case "scrapeTargets":
      return parts.monitoring.targets(request);
    case "setLoggingLevel":
      parts.setLoggingLevel(result.level, result.durationMs);
      return { status: 200 };
    case "files":
      throw new HttpError(405, "Method Not Allowed", { Allow: "GET" }); // GET requests are served by separate routes.
    case "listFiles":
      return listFilesResponse(parts.files, result, master.Response, responseSignal(request.response));
    case "readFile":
      return readFileResponse(parts, result);
  }
}

async function readFileResponse(
  { files }: MasterHttpParts,
  { path, offset, length, format }: Extract<ApiResult, { kind: "readFile" }>,
): Promise<HttpResponse> {
  const slice = await readFile(files, path, offset, length);
  if (!slice) return { status: 404 };
  return inFormat(format, master.Response, { type: "READ_FILE", read_file: slice });
}

async function dispatchAndWait(
  { term }: MasterHttpParts,
  { response }: HttpRequest,
  events: readonly Extract<ApiResult, { kind: "event" }>["event"][],
  principal: string | undefined,
): Promise<HttpResponse> {
  const leading = term();
  if (!leading) return textResponse(503, "No leader elected");
  // While the disk is full, a scheduler call waits instead of failing, because a failure would lose offers and acknowledgements.
  const waitsForDisk = events[0]?.kind === "schedulerCall";
  const requestId = events[0]?.requestId ?? "";
  return leading.pending.request(
    requestId,
    response,
    () => events.every((event) => leading.runner.dispatch(event)),
    waitsForDisk,
    principal,
  );
}

function subscribeToEvents(
  { term, newId }: MasterHttpParts,
  { response }: HttpRequest,
  format: EventFormat,
  principal: string | undefined,
): HttpResponse | typeof taken {
  const leading = term();
  if (!leading) return textResponse(503, "No leader elected");
  leading.subscribers.open(newId(), format, response, principal);
  return taken;
}

function subscribe(
  { term, newId }: MasterHttpParts,
  request: HttpRequest,
  result: Extract<ApiResult, { kind: "subscribe" }>,
): HttpResponse | typeof taken {
  const leading = term();
  if (!leading) return textResponse(503, "No leader elected");
  const streamId = newId();
  const stream = openEventStream(request.response, {
    contentType: mediaTypes[result.format],
    headers: { "Mesos-Stream-Id": streamId, ...batchedCallsHeader },
    onClose: () => {
      leading.streams.remove(streamId);
      leading.runner.dispatchFact({ kind: "schedulerStreamClosed", streamId });
    },
  });
  leading.streams.add(streamId, result.format, stream);
  const { subscribe: call, frameworkId, principal } = result;
  leading.runner.dispatchFact({ kind: "schedulerSubscribed", streamId, subscribe: call, frameworkId, principal });
  return taken;
}
