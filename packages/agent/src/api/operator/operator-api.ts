import {
  acceptedFormat,
  type ApiRequest,
  badRequest,
  chunked,
  type ContentFormat,
  decodeBody,
  type HttpBody,
  type HttpReply,
  mediaTypes,
  methodNotAllowed,
  notImplemented,
  recordType,
  visibleResources,
  seesOperation,
  textReply,
  type Viewer,
} from "@mesolite/http-api";
import { must, unreachable } from "@mesolite/base";
import { agent } from "@mesolite/wire";
import type { AgentState } from "../../state/agent-state.ts";
import { listOperations } from "../../updates/resource-version.ts";
import type { ApiResult } from "../api-result.ts";
import type { ApiContext } from "../context.ts";
import { callRefusal, type CallPayload } from "../permissions/call-refusal.ts";
import { agentMetrics } from "../metrics.ts";
import { snapshotAgent } from "../snapshot.ts";
import { attachOutput, killContainer, openSession, removeContainer, waitForContainer } from "./containers/container-calls.ts";
import { executorRefusal } from "./containers/executor-permissions.ts";
import { launchStandalone, launchNested } from "./containers/launch-container.ts";
import { listContainers } from "./containers/list-containers.ts";
import { streamFormat } from "./containers/stream-format.ts";
import { dockerImageNames } from "./docker-image-names.ts";
import { listingJson, listingMessage } from "./listings.ts";

/**
 * Handles POST /api/v1. Validates the method, content type, body, call and Accept header in that order, and responds with the
 * first error.
 */
export function operatorApi(request: ApiRequest, context: ApiContext): ApiResult {
  if (context.state.phase === "recovering") return textReply(503, "Agent has not finished recovery");
  if (request.method !== "POST") return methodNotAllowed(["POST"], request.method);
  const call = decodeBody(request, agent.Call);
  if (!call.ok) return call.error;
  const problem = validateCall(call.value);
  if (problem !== undefined) return badRequest(`Failed to validate agent::Call: ${problem}`);
  const { type = "UNKNOWN" } = call.value;
  const member = payloadFields[type];
  const payload = (member && (call.value[member] as CallPayload | undefined)) ?? {};
  const refused = request.executor
    ? executorRefusal(type, payload, request.executor, context)
    : callRefusal(type, payload, context);
  if (refused) return refused;
  const streamed = streamedResult(call.value, request, context);
  if (streamed) return streamed;
  const format = acceptedFormat(request);
  return format.ok ? perform(call.value, format.value, context) : format.error;
}

/** Handles the calls that have a streaming response. Returns undefined for all others. */
function streamedResult(call: agent.Call, request: ApiRequest, context: ApiContext): ApiResult | undefined {
  const { type, launch_nested_container_session: session, attach_container_output: output } = call;
  const opens = type === "LAUNCH_NESTED_CONTAINER_SESSION" ? session : undefined;
  const attaches = type === "ATTACH_CONTAINER_OUTPUT" ? output : undefined;
  if (!opens && !attaches) return undefined;
  const format = streamFormat(request);
  if (!format.ok) return format.error;
  if (opens) return openSession(opens, format.value, context);
  return attaches && attachOutput(attaches.container_id, format.value, context);
}

type CallType = NonNullable<agent.Call["type"]>;

/** The required payload field for each call type. Types without a payload are omitted. */
const payloadFields: { readonly [T in CallType]?: keyof agent.Call } = {
  GET_METRICS: "get_metrics",
  SET_LOGGING_LEVEL: "set_logging_level",
  LIST_FILES: "list_files",
  READ_FILE: "read_file",
  LAUNCH_NESTED_CONTAINER: "launch_nested_container",
  WAIT_NESTED_CONTAINER: "wait_nested_container",
  KILL_NESTED_CONTAINER: "kill_nested_container",
  REMOVE_NESTED_CONTAINER: "remove_nested_container",
  LAUNCH_NESTED_CONTAINER_SESSION: "launch_nested_container_session",
  ATTACH_CONTAINER_INPUT: "attach_container_input",
  ATTACH_CONTAINER_OUTPUT: "attach_container_output",
  LAUNCH_CONTAINER: "launch_container",
  WAIT_CONTAINER: "wait_container",
  KILL_CONTAINER: "kill_container",
  REMOVE_CONTAINER: "remove_container",
  ADD_RESOURCE_PROVIDER_CONFIG: "add_resource_provider_config",
  UPDATE_RESOURCE_PROVIDER_CONFIG: "update_resource_provider_config",
  REMOVE_RESOURCE_PROVIDER_CONFIG: "remove_resource_provider_config",
  MARK_RESOURCE_PROVIDER_GONE: "mark_resource_provider_gone",
};

function validateCall(call: agent.Call): string | undefined {
  if (call.type === undefined) return "Expecting 'type' to be present";
  const member = payloadFields[call.type];
  return member !== undefined && call[member] === undefined ? `Expecting '${member}' to be present` : undefined;
}

function perform(call: agent.Call, format: ContentFormat, context: ApiContext): ApiResult {
  const type = call.type ?? "UNKNOWN";
  switch (type) {
    case "GET_HEALTH":
    case "GET_FLAGS":
    case "GET_VERSION":
    case "GET_METRICS":
    case "GET_LOGGING_LEVEL":
    case "GET_OPERATIONS":
    case "GET_AGENT":
    case "GET_RESOURCE_PROVIDERS":
      return respond(format, encode({ type, ...smallReads[type](context) }, format));
    case "GET_STATE":
    case "GET_FRAMEWORKS":
    case "GET_EXECUTORS":
    case "GET_TASKS": {
      const snapshot = snapshotAgent(context.state, context.viewer);
      return respond(
        format,
        format === "json" ? chunked(listingJson(type, snapshot)) : agent.Response.encode(listingMessage(type, snapshot)),
      );
    }
    case "GET_CONTAINERS":
      return containers(call, context, format);
    case "SET_LOGGING_LEVEL":
    case "LIST_FILES":
    case "READ_FILE":
      return delegateToShell(call, format);
    case "LAUNCH_CONTAINER":
    case "LAUNCH_NESTED_CONTAINER":
    case "WAIT_CONTAINER":
    case "WAIT_NESTED_CONTAINER":
    case "KILL_CONTAINER":
    case "KILL_NESTED_CONTAINER":
    case "REMOVE_CONTAINER":
    case "REMOVE_NESTED_CONTAINER":
      return containerCall(type, call, format, context);
    case "ATTACH_CONTAINER_INPUT":
      return textReply(415, `Expecting 'Content-Type' to be ${recordType} for ${type}`);
    case "PRUNE_IMAGES": {
      const names = dockerImageNames(call.prune_images?.excluded_images);
      return names.ok
        ? { kind: "pruneImages", excludedImages: names.value }
        : textReply(400, `Failed to validate agent::Call: ${names.error}`);
    }
    // Resource providers are not implemented. Streaming calls were handled earlier.
    case "UNKNOWN":
    case "LAUNCH_NESTED_CONTAINER_SESSION":
    case "ATTACH_CONTAINER_OUTPUT":
    case "ADD_RESOURCE_PROVIDER_CONFIG":
    case "UPDATE_RESOURCE_PROVIDER_CONFIG":
    case "REMOVE_RESOURCE_PROVIDER_CONFIG":
    case "MARK_RESOURCE_PROVIDER_GONE":
      return notImplemented();
    default:
      return unreachable(type);
  }
}

type SmallRead =
  | "GET_HEALTH"
  | "GET_FLAGS"
  | "GET_VERSION"
  | "GET_METRICS"
  | "GET_LOGGING_LEVEL"
  | "GET_OPERATIONS"
  | "GET_AGENT"
  | "GET_RESOURCE_PROVIDERS";

const smallReads: Readonly<Record<SmallRead, (context: ApiContext) => Omit<agent.Response, "type">>> = {
  GET_HEALTH: () => ({ get_health: { healthy: true } }),
  GET_FLAGS: ({ flags }) => ({ get_flags: { flags: [...flags].map(([name, value]) => ({ name, value })) } }),
  GET_VERSION: ({ build }) => ({
    get_version: {
      version_info: {
        version: build.version,
        build_date: build.date,
        build_time: build.timeSeconds,
        build_user: build.user,
        git_sha: build.gitSha,
        git_branch: build.gitBranch,
        git_tag: build.gitTag,
      },
    },
  }),
  GET_METRICS: (context) => ({ get_metrics: { metrics: [...agentMetrics(context)].map(([name, value]) => ({ name, value })) } }),
  GET_LOGGING_LEVEL: ({ loggingLevel }) => ({ get_logging_level: { level: loggingLevel } }),
  GET_OPERATIONS: ({ state, viewer }) => ({ get_operations: visibleOperations(state, viewer) }),
  // There are no resource providers.
  GET_RESOURCE_PROVIDERS: () => ({ get_resource_providers: {} }),
  GET_AGENT: ({ state: { info, drain }, viewer }) => ({
    get_agent: {
      agent_info: { ...info, resources: visibleResources(viewer, info.resources), checkpoint: undefined },
      drain_config: drain?.config,
      estimated_drain_start_time: drain && { nanoseconds: drain.startedAtMs * 1e6 },
    },
  }),
};

function visibleOperations(state: AgentState, viewer: Viewer): agent.Response_GetOperations {
  return { operations: listOperations(state).operations.filter(({ info }) => seesOperation(viewer, info)) };
}

function containers(call: agent.Call, context: ApiContext, format: ContentFormat): ApiResult {
  const { containerIds, list } = listContainers(call.get_containers ?? {}, context);
  return {
    kind: "usage",
    containerIds,
    finish: (usages) => respond(format, encode({ type: "GET_CONTAINERS", get_containers: { containers: list(usages) } }, format)),
  };
}

type ContainerCall = Extract<CallType, `${"LAUNCH" | "WAIT" | "KILL" | "REMOVE"}_${"NESTED_" | ""}CONTAINER`>;

/**
 * Handles a container call. The deprecated `*_NESTED_*` calls have the same meaning and payload as the calls that replaced them.
 */
function containerCall(type: ContainerCall, call: agent.Call, format: ContentFormat, context: ApiContext): ApiResult {
  const launch = type === "LAUNCH_CONTAINER" ? call.launch_container : call.launch_nested_container;
  const wait = type === "WAIT_CONTAINER" ? call.wait_container : call.wait_nested_container;
  const kill = type === "KILL_CONTAINER" ? call.kill_container : call.kill_nested_container;
  const remove = type === "REMOVE_CONTAINER" ? call.remove_container : call.remove_nested_container;
  switch (type) {
    case "LAUNCH_CONTAINER":
      return (must(launch, type).container_id.parent ? launchNested : launchStandalone)(must(launch, type), context);
    case "LAUNCH_NESTED_CONTAINER":
      return launchNested(must(launch, type), context);
    case "WAIT_CONTAINER":
    case "WAIT_NESTED_CONTAINER":
      return waitForContainer(type, must(wait, type).container_id, format);
    case "KILL_CONTAINER":
    case "KILL_NESTED_CONTAINER":
      return killContainer(must(kill, type));
    case "REMOVE_CONTAINER":
    case "REMOVE_NESTED_CONTAINER":
      return removeContainer(must(remove, type).container_id, context);
  }
}

function respond(format: ContentFormat, body: HttpBody): HttpReply {
  return { kind: "reply", status: 200, headers: { "Content-Type": mediaTypes[format] }, body };
}

function encode(response: agent.Response, format: ContentFormat): string | Uint8Array {
  return format === "json" ? agent.Response.toJsonText(response) : agent.Response.encode(response);
}

function delegateToShell(call: agent.Call, format: ContentFormat): ApiResult {
  if (call.list_files !== undefined && call.type === "LIST_FILES")
    return { kind: "listFiles", path: call.list_files.path, format };
  if (call.read_file !== undefined && call.type === "READ_FILE") return { kind: "readFile", ...call.read_file, format };
  const { level = 0, duration } = call.set_logging_level ?? {};
  return { kind: "setLoggingLevel", level, durationMs: (duration?.nanoseconds ?? 0) / 1e6 };
}
