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
import type { ApiAnswer } from "./answer.ts";
import type { ApiContext } from "./context.ts";

/** POST /api/v1/executor: SUBSCRIBE opens a stream of events, other calls are taken on their word. */
export function executorApi(request: ApiRequest, { state }: ApiContext): ApiAnswer {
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
        // Without a wish it gets what it sent.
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

/** Why a call of an executor is turned away. */
export interface ExecutorCallProblem {
  readonly status: 400 | 403 | 501 | 503;
  readonly message: string;
}

const uuidLength = 16;

/**
 * Judges a call before the core hears of it; undefined: it is one to act on. Status codes are the original's.
 * @param caller who its token says it is; undefined: nobody is asked for one
 */
export function executorCallProblem(
  state: AgentState,
  call: executor.Call,
  caller?: ExecutorIdentity,
): ExecutorCallProblem | undefined {
  if (state.phase === "recovering" && call.type !== "SUBSCRIBE")
    return { status: 503, message: "Agent has not finished recovery" };
  const formal = formalProblem(call);
  if (formal !== undefined) return { status: 400, message: `Failed to validate Executor::Call: ${formal}` };
  if (call.type === undefined || call.type === "UNKNOWN") return { status: 501, message: "Unknown call type" };
  const frameworkId = call.framework_id.value;
  if (caller && (caller.frameworkId !== frameworkId || caller.executorId !== call.executor_id.value)) return foreignToken(call);
  if (!state.frameworks.has(frameworkId)) return { status: 400, message: `Framework cannot be found: ${frameworkId}` };
  const found = findExecutor(state, frameworkId, call.executor_id.value);
  if (found?.kind !== "custom" || found.phase === "ended")
    return { status: 400, message: `Executor cannot be found: ${call.executor_id.value}` };
  if (caller && caller.containerId !== found.containerId) return foreignToken(call); // It has ended, and another one has its name.
  if (call.type !== "SUBSCRIBE" && found.connection?.kind !== "stream")
    return { status: 403, message: "Executor is not subscribed" };
  return undefined;
}

function foreignToken({ executor_id, framework_id }: executor.Call): ExecutorCallProblem {
  const message = `The token was not issued to executor ${executor_id.value} of framework ${framework_id.value}`;
  return { status: 403, message };
}

/** SUBSCRIBE without its member is a subscription of nothing unacknowledged: clients leave out what is empty. */
function formalProblem({ type, update, message, executor_id, framework_id }: executor.Call): string | undefined {
  if (type === "UPDATE") {
    if (!update) return "Expecting 'update' to be present";
    const { uuid } = update.status;
    if (uuid === undefined) return "Expecting 'uuid' to be present";
    if (uuid.length !== uuidLength) return `Not a valid UUID: ${uuid.length} bytes instead of ${uuidLength}`;
    if (update.status.state === "TASK_STAGING")
      return `Received TASK_STAGING from executor ${executor_id.value} of framework ${framework_id.value} which is not allowed`;
  }
  return type === "MESSAGE" && !message ? "Expecting 'message' to be present" : undefined;
}
