import type { RequestListener } from "node:http";
import {
  type Agent,
  type AgentEvent,
  type ApiResult,
  attachedPaths,
  attachRefusal,
  containerAccess,
  type ContainerCallResult,
  filesRefusal,
  findRoute,
  handleRoute,
  inputRefusal,
  isContainerCallResult,
  isOfOtherContainer,
  isStreamed,
  type LogSearchResult,
  resolveFilesPath,
  routes,
  streamedMessages,
} from "@mesolite/agent";
import { err } from "@mesolite/base";
import {
  type Containerizer,
  ContainerSockets,
  type FetchStatistics,
  type NestedContainers,
  type Launching,
  type VolumeMeter,
} from "@mesolite/containers";
import {
  addFilesRoutes,
  type HttpResponse,
  type AttachedFiles,
  attachedFiles,
  HttpError,
  type HttpRequest,
  openEventStream,
  originGuard,
  taken,
  textResponse,
  responseSignal,
} from "@mesolite/net";
import { forbidden, mediaTypes, nearestRoute, viewersOf } from "@mesolite/http-api";
import {
  listFilesResponse,
  type AuditLog,
  buildInfo,
  derivedFrom,
  endpointRule,
  type EventStreams,
  firewall,
  guardedApp,
  guards,
  type HttpAuthenticator,
  inFormat,
  joinSlashes,
  LoggingToggle,
  readApiRequest,
  readFile,
  type RowHandler,
  systemStats,
  toResponse,
} from "@mesolite/service";
import { agent as agentApi, encodeRecord, encodeUtf8, executor } from "@mesolite/wire";
import type { AgentOptions } from "../agent-options.ts";
import { LogSearches } from "../log-search/log-searches.ts";
import { addAccessRoutes, sandboxArchives } from "./container-access/access-routes.ts";
import { receiveInput } from "./container-streams.ts";
import { measure } from "../containers/container-usage.ts";
import { imageRoute, type InspectImage } from "../containers/image-route.ts";
import type { AdoptedExecutors } from "../executors/adopted-executors.ts";
import { probeRoute } from "../network-probe/probe-route.ts";
import type { UsageSampler } from "../usage/usage-sampler.ts";
import { addTransferRoutes, addUploadRoute } from "../volumes/transfer-routes.ts";
import type { Transfers } from "../volumes/transfers.ts";
import { performContainerCall } from "./perform-container-call.ts";

export interface AgentHttpParts {
  readonly audit: AuditLog | undefined;
  readonly authenticator: HttpAuthenticator;
  readonly options: AgentOptions;
  readonly core: Agent;
  readonly containerizer: Containerizer;
  readonly nested: NestedContainers;
  readonly nowMs: () => number;
  readonly newId: () => string;
  /** Returns the hostname of the leading master, if it is known. */
  readonly masterHostname: () => string | undefined;
  readonly fetches: () => FetchStatistics;
  readonly inspectImage: InspectImage;
  readonly pruneImages: (excludedImages: readonly string[]) => Promise<void>;
  readonly executors: ExecutorGateway;
  readonly adopted: AdoptedExecutors;
  readonly sampler: UsageSampler;
  readonly volumeContents: () => Promise<ReadonlyMap<string, string>>;
  readonly diskProblemOf: (volumePath: string) => string | undefined;
  readonly uploads: Launching["uploads"];
  readonly volumeMeter: VolumeMeter;
  readonly transfers: Transfers;
}

/** Passes executor calls to the core and holds the event streams to executors. */
export interface ExecutorGateway {
  readonly streams: EventStreams<executor.Event>;
  /** @returns false if the event queue is full */
  readonly dispatch: (event: AgentEvent) => boolean;
  readonly feed: (event: AgentEvent) => void;
}

/**
 * The agent's HTTP handler. It looks up the route in the core's table and performs the action that the route returns. All API
 * logic is in the core.
 */
export function agentHttp(parts: AgentHttpParts): RequestListener {
  const { options, core } = parts;
  const { log, guardOrigin, disabledEndpoints, flagTexts } = options;
  const files = sandboxFiles(parts);
  const searches = new LogSearches(files);
  const logging = new LoggingToggle(log);
  const build = buildInfo();
  const { nested } = parts;
  const viewers = derivedFrom(options.acls ?? { current: undefined }, viewersOf);
  const containers = { nested, isKnown: (id: string) => isRunning(core, id), heartbeatMs: options.streamHeartbeatMs };
  const guard = guards(guardOrigin && originGuard(guardOrigin), firewall(disabledEndpoints ?? [], routes));
  const onBug = (error: unknown, path: string): void => log.error(`The handler for ${path} failed`, { error });
  const errorPage = (error: HttpError): HttpResponse => textResponse(error.status, error.message);
  const app = guardedApp({ errorPage, guard, onBug }, parts.authenticator, endpointRule(options.acls, routes));
  const inState = (principal: string | undefined) => ({ state: core.state, called: nested, viewer: viewers.current(principal) });
  addFilesRoutes(app.within("readonly"), files, (path, principal) => filesRefusal(inState(principal), path), sandboxArchives());
  const requiresPrincipal = options.auth?.realms.has("readwrite") === true;
  const sockets = new ContainerSockets();
  const isExecDisabled = disabledEndpoints?.some((path) => nearestRoute(routes, path)?.route === routes.get("/api/v1"));
  addAccessRoutes(app, {
    ...parts,
    sockets,
    heartbeatMs: options.streamHeartbeatMs,
    authorize: (principal, containerId) => {
      if (isExecDisabled) return err(forbidden("Endpoint '/api/v1' is disabled"));
      if (requiresPrincipal && principal === undefined) return err(forbidden("An executor's token does not allow this request"));
      return containerAccess(inState(principal), containerId);
    },
  });
  const volumeAccess = {
    requiresPrincipal,
    acls: () => options.acls?.current,
    isRecovering: () => core.state.phase === "recovering",
  };
  addTransferRoutes(app, parts.transfers, volumeAccess);
  addUploadRoute(app, parts.transfers, parts.uploads, volumeAccess);
  app
    .within("readwrite")
    .route("POST", "/images/inspect", (request) => imageRoute(request, viewers.current(request.principal), parts.inspectImage));
  app
    .within("readwrite")
    .route("POST", "/network/probe", (request) => probeRoute(request, viewers.current(request.principal), parts, sockets));
  const notFound = (): never => {
    throw new HttpError(404, "404 Not Found.");
  };
  const handleRow: RowHandler<NonNullable<ReturnType<typeof findRoute>>> = async (request, path, found, identity) => {
    if (isStreamed(request.headers) && found.route === routes.get("/api/v1")) {
      const format = streamedMessages(request.headers);
      if (!format.ok) return toResponse(format.error);
      parts.audit?.recordAction(request.raw, "ATTACH_CONTAINER_INPUT");
      const { executor: caller, principal } = identity;
      return receiveInput(request, format.value, nested, (id) =>
        caller ? inputRefusal(id, caller, { called: nested }) : attachRefusal(inState(principal), id),
      );
    }
    const apiRequest = await readApiRequest(request, path, parts.newId(), identity);
    const context = {
      ...inState(identity.principal),
      build,
      flags: flagTexts,
      nowMs: parts.nowMs(),
      system: systemStats,
      loggingLevel: logging.level,
      initialLoggingLevel: 0,
      masterHostname: parts.masterHostname(),
      fetches: parts.fetches(),
    };
    const result = handleRoute(found, parts.adopted.identify(apiRequest), context);
    if (result.kind === "searchLogs") {
      const mayRead = (file: string): boolean => filesRefusal(context, file) === undefined;
      return searches.respond(request, result, { host: core.state.info.hostname, nowMs: context.nowMs, mayRead });
    }
    if (!isContainerCallResult(result)) return perform(parts, request, files, logging, result);
    const change = containerChanges[result.kind];
    if (change !== undefined) parts.audit?.recordAction(request.raw, `${change} ${containerOf(result)}`);
    return performContainerCall(containers, request, result, identity.principal);
  };
  app.rows(findRoute, handleRow, notFound);
  return joinSlashes(parts.adopted.withTokens(app.listener, options.executorTokens));
}

/** The names that the audit log uses for the calls that change a container. The key is the `kind` of the call's result. */
const containerChanges: Readonly<Partial<Record<ContainerCallResult["kind"], string>>> = {
  launchCalled: "LAUNCH_CONTAINER",
  openSession: "LAUNCH_NESTED_CONTAINER_SESSION",
  killContainer: "KILL_CONTAINER",
  removeCalled: "REMOVE_CONTAINER",
};

function containerOf(call: ContainerCallResult): string {
  return call.kind === "launchCalled" ? call.spec.containerId : call.containerId;
}

/** Whether the ID belongs to a task or executor container of this agent that has not terminated. */
function isRunning({ state }: Agent, containerId: string): boolean {
  const owner = state.containers.get(containerId);
  return owner !== undefined && owner.phase !== "ended";
}

function sandboxFiles({ options, core, nested }: AgentHttpParts): AttachedFiles {
  const logFile = options.flags?.external_log_file ?? options.log.file;
  const lookUp = (path: string) => {
    const target = resolveFilesPath(core.state, path);
    if (target?.kind !== "sandbox") return undefined;
    const { root, relative, volumes, nested: containerId } = target;
    const isHidden = containerId === undefined ? undefined : (real: string) => isOfOtherContainer(real, containerId);
    return { root, rest: relative, linked: volumes, isHidden };
  };
  const files = attachedFiles(lookUp, () => attachedPaths(core.state, nested.standaloneDirs()));
  if (logFile !== undefined) files.attach("/slave/log", logFile);
  return files;
}

/**
 * The interval between heartbeats to an executor, as in Apache Mesos. Without heartbeats, an executor's connection could be idle
 * for days.
 */
const heartbeatMs = 30 * 60_000;

function subscribe(
  { executors: { streams, feed }, newId }: AgentHttpParts,
  request: HttpRequest,
  result: Extract<ApiResult, { kind: "subscribeExecutor" }>,
): typeof taken {
  const { format, frameworkId, executorId, unacknowledgedTasks, unacknowledgedUpdates } = result;
  const streamId = newId();
  const beat = executor.Event.toJsonText({ type: "HEARTBEAT" });
  const frame = encodeRecord(format === "json" ? encodeUtf8(beat) : executor.Event.encode({ type: "HEARTBEAT" }));
  const stream = openEventStream(request.response, {
    contentType: mediaTypes[format],
    headers: { "Mesos-Stream-Id": streamId },
    heartbeat: { frame, everyMs: heartbeatMs },
    onClose: () => {
      streams.remove(streamId);
      feed({ kind: "executorDisconnected", streamId });
    },
  });
  streams.add(streamId, format, stream);
  const connection = { kind: "stream", streamId } as const;
  feed({ kind: "executorSubscribed", frameworkId, executorId, connection, unacknowledgedTasks, unacknowledgedUpdates });
  return taken;
}

async function perform(
  parts: AgentHttpParts,
  request: HttpRequest,
  files: AttachedFiles,
  logging: LoggingToggle,
  result: Exclude<ApiResult, ContainerCallResult | LogSearchResult>,
): Promise<HttpResponse | typeof taken> {
  switch (result.kind) {
    case "reply":
      return toResponse(result);
    case "executorCall":
      parts.executors.streams.keepOpen(result.streamId, request.raw.socket);
      return result.event === undefined || parts.executors.dispatch(result.event)
        ? { status: 202 }
        : textResponse(503, "The agent is overloaded: retry later");
    case "subscribeExecutor":
      return subscribe(parts, request, result);
    case "usage":
      return toResponse(result.finish(await measure(parts.containerizer, result.containerIds)));
    case "sample":
      return toResponse(result.finish(await parts.sampler.current(), parts.sampler.stores));
    case "volumes": {
      const files = parts.uploads.statuses(result.paths, result.isFresh);
      const sizes = await parts.volumeMeter.measure(result.paths, result.isFresh);
      return toResponse(result.finish(sizes, await parts.volumeContents(), await files, parts.diskProblemOf));
    }
    case "pruneImages":
      return parts.pruneImages(result.excludedImages).then(
        () => ({ status: 200 }),
        (error: Error) => textResponse(503, `Failed to prune images: ${error.message}`),
      );
    case "setLoggingLevel":
      logging.set(result.level, result.durationMs);
      return { status: 200 };
    case "files":
      throw new HttpError(405, "Method Not Allowed", { Allow: "GET" }); // GET requests are served by separate routes.
    case "listFiles":
      return listFilesResponse(files, result, agentApi.Response, responseSignal(request.response));
    case "readFile": {
      const slice = await readFile(files, result.path, result.offset, result.length);
      return slice ? inFormat(result.format, agentApi.Response, { type: "READ_FILE", read_file: slice }) : { status: 404 };
    }
  }
}
