import {
  acceptedFormat,
  type ApiRequest,
  decodeBody,
  type ExecutorIdentity,
  header,
  mediaTypes,
  methodNotAllowed,
  textReply,
} from "@mesolite/http-api";
import { executor } from "@mesolite/wire";
import { findExecutor } from "../state/executor-table.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { ApiResult } from "./api-result.ts";
import type { ApiContext } from "./context.ts";

/**
 * Handles POST /api/v1/executor. SUBSCRIBE opens an event stream. Other valid calls get their response before the core processes
 * them.
 */
export function executorApi(request: ApiRequest, { state }: ApiContext): ApiResult {
  if (request.method !== "POST") return methodNotAllowed(["POST"], request.method);
  const decoded = decodeBody(request, executor.Call);
  if (!decoded.ok) return decoded.error;
  const call = decoded.value;
  const problem = executorCallProblem(state, call, request.executor);
  if (problem) return textReply(problem.status, problem.message);
  const ids = { frameworkId: call.framework_id.value, executorId: call.executor_id.value };
  const connection = findExecutor(state, ids.frameworkId, ids.executorId)?.connection;
  const accepted = { kind: "executorCall", streamId: connection?.kind === "stream" ? connection.streamId : "" } as const;
  switch (call.type) {
    case "SUBSCRIBE": {
      const format = acceptedFormat(request);
      if (!format.ok) return format.error;
      const { unacknowledged_tasks = [], unacknowledged_updates = [] } = call.subscribe ?? {};
      return {
        kind: "subscribeExecutor",
        // Without an Accept header, respond in the format of the request.
        format: header(request, "accept") === undefined ? sentFormat(request) : format.value,
        ...ids,
        unacknowledgedTasks: unacknowledged_tasks.map((task) => task.task_id.value),
        unacknowledgedUpdates: unacknowledged_updates.map((update) => update.status),
      };
    }
    case "UPDATE":
      return call.update
        ? { ...accepted, event: { kind: "executorUpdated", ...ids, status: call.update.status } }
        : textReply(400, "");
    case "MESSAGE":
      return call.message
        ? { ...accepted, event: { kind: "executorSpoke", ...ids, data: call.message.data } }
        : textReply(400, "");
    default:
      return accepted; // HEARTBEAT needs no action.
  }
}

function sentFormat(request: ApiRequest): "json" | "protobuf" {
  return header(request, "content-type") === mediaTypes.protobuf ? "protobuf" : "json";
}

/** The reason for rejecting an executor call. */
export interface ExecutorCallProblem {
  readonly status: 400 | 403 | 501 | 503;
  readonly message: string;
}

const uuidLength = 16;

/**
 * Validates a call before it reaches the core, and returns undefined if it is valid. The status codes match Apache Mesos.
 * @param caller the identity from the executor's token, or undefined if executor authentication is disabled
 */
export function executorCallProblem(
  state: AgentState,
  call: executor.Call,
  caller?: ExecutorIdentity,
): ExecutorCallProblem | undefined {
  if (state.phase === "recovering" && call.type !== "SUBSCRIBE")
    return { status: 503, message: "Agent has not finished recovery" };
  const invalid = validationError(call);
  if (invalid !== undefined) return { status: 400, message: `Failed to validate Executor::Call: ${invalid}` };
  if (call.type === undefined || call.type === "UNKNOWN") return { status: 501, message: "Unknown call type" };
  const frameworkId = call.framework_id.value;
  if (caller && (caller.frameworkId !== frameworkId || caller.executorId !== call.executor_id.value)) return foreignToken(call);
  if (!state.frameworks.has(frameworkId)) return { status: 400, message: `Framework cannot be found: ${frameworkId}` };
  const found = findExecutor(state, frameworkId, call.executor_id.value);
  if (found?.kind !== "custom" || found.phase === "ended")
    return { status: 400, message: `Executor cannot be found: ${call.executor_id.value}` };
  if (caller && caller.containerId !== found.containerId) return foreignToken(call); // The token is from an earlier executor with the same ID.
  if (call.type !== "SUBSCRIBE" && found.connection?.kind !== "stream")
    return { status: 403, message: "Executor is not subscribed" };
  return undefined;
}

function foreignToken({ executor_id, framework_id }: executor.Call): ExecutorCallProblem {
  const message = `The token was not issued to executor ${executor_id.value} of framework ${framework_id.value}`;
  return { status: 403, message };
}

/**
 * Returns an error message if the call is invalid. Clients omit empty messages, so a SUBSCRIBE call without a `subscribe` field
 * is valid and means that the executor has no unacknowledged tasks or updates.
 */
function validationError({ type, update, message, executor_id, framework_id }: executor.Call): string | undefined {
  if (type === "UPDATE") {
    if (!update) return "Expecting 'update' to be present";
    const { uuid } = update.status;
    if (uuid === undefined) return "Expecting 'uuid' to be present";
    if (uuid.length !== uuidLength) return `Not a valid UUID: expected ${uuidLength} bytes, got ${uuid.length}`;
    if (update.status.state === "TASK_STAGING")
      return `Received TASK_STAGING from executor ${executor_id.value} of framework ${framework_id.value} which is not allowed`;
  }
  return type === "MESSAGE" && !message ? "Expecting 'message' to be present" : undefined;
}
