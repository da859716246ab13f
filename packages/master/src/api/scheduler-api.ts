import {
  acceptedFormat,
  type ApiRequest,
  badRequest,
  decodeBody,
  header,
  type HttpReply,
  methodNotAllowed,
  textReply,
} from "@mesolite/http-api";
import { scheduler } from "@mesolite/wire";
import { schedulerCallProblem } from "../protocol/validate-call.ts";
import { hasRunEnded, runEndedText } from "../state/run-task.ts";
import type { ApiResult } from "../views/api-result.ts";
import type { ApiContext } from "../views/context.ts";
import { batchedCalls } from "./batched-calls.ts";
import { rejectUnlessLeading } from "./leader-redirect.ts";

/**
 * POST /api/v1/scheduler. Checks leadership, the method, the content type, the body and the call. For a streaming response, it
 * also checks the Accept header. The master's state machine later checks that the framework exists, is subscribed and sends the
 * right stream ID.
 */
export function schedulerApi(request: ApiRequest, context: ApiContext): ApiResult {
  const rejected = rejectUnlessLeading(request, context);
  if (rejected !== undefined) return rejected;
  if (request.method !== "POST") return methodNotAllowed(["POST"], request.method);
  const batch = batchedCalls(request);
  if (batch) return batch.ok ? { kind: "events", events: batch.value } : batch.error;
  const decoded = decodeBody(request, scheduler.Call);
  if (!decoded.ok) return decoded.error;
  const call = decoded.value;
  const problem = schedulerCallProblem(call) ?? principalProblem(call, request.principal);
  if (problem !== undefined) return badRequest(`Failed to validate scheduler::Call: ${problem}`);
  // A new leader learns about the task when its agent has returned.
  if (call.type === "SUBSCRIBE" && hasRunEnded(context.state, request.principal))
    return context.state.recoveredAgents.size > 0
      ? textReply(503, "Agents are still reregistering")
      : textReply(403, runEndedText);
  if (call.type === "SUBSCRIBE" && call.subscribe !== undefined) return subscribe(call, call.subscribe, request);
  return schedulerEvent(call, request);
}

/** If a framework names a principal, the request must be authenticated as that principal. */
function principalProblem(call: scheduler.Call, principal: string | undefined): string | undefined {
  const named = call.subscribe?.framework_info.principal;
  if (call.type !== "SUBSCRIBE" || principal === undefined || named === undefined || named === principal) return undefined;
  return `Authenticated principal '${principal}' does not match principal '${named}' set in \`FrameworkInfo\``;
}

function subscribe(call: scheduler.Call, subscription: scheduler.Call_Subscribe, request: ApiRequest): ApiResult {
  const format = acceptedFormat(request);
  if (!format.ok) return format.error;
  if (header(request, "mesos-stream-id") !== undefined) {
    return badRequest("Subscribe calls should not include the 'Mesos-Stream-Id' header");
  }
  const info = subscription.framework_info;
  const framework_info = info.principal === undefined ? { ...info, principal: request.principal } : info;
  return {
    kind: "subscribe",
    format: format.value,
    subscribe: { ...subscription, framework_info },
    frameworkId: call.framework_id?.value,
    principal: request.principal,
  };
}

function schedulerEvent(call: scheduler.Call, request: ApiRequest): ApiResult {
  const rejected = call.type === "RECONCILE_OPERATIONS" ? rejectFormat(request) : undefined;
  if (rejected !== undefined) return rejected;
  const streamId = header(request, "mesos-stream-id");
  return {
    kind: "event",
    event: { kind: "schedulerCall", requestId: request.requestId, streamId, call, principal: request.principal },
  };
}

/**
 * Returns an error response if the Accept header is unsupported. Used for RECONCILE_OPERATIONS, which requires a valid Accept
 * header even though its response has no body.
 */
function rejectFormat(request: ApiRequest): HttpReply | undefined {
  const format = acceptedFormat(request);
  return format.ok ? undefined : format.error;
}
