import { acceptedFormat, type ApiRequest, badRequest, decodeBody, methodNotAllowed, textReply } from "@mesolite/http-api";
import { master } from "@mesolite/wire";
import { operatorCallOf, operatorCallProblem } from "../operator-calls/table.ts";
import { permissionProblem } from "../permissions/permission.ts";
import type { ApiResult } from "../views/api-result.ts";
import type { ApiContext } from "../views/context.ts";
import { rejectUnlessLeading } from "./leader-redirect.ts";

/**
 * POST /api/v1. Checks leadership, method, content type, body, call and Accept header in that order, and responds with the first
 * failure.
 */
export function operatorApi(request: ApiRequest, context: ApiContext): ApiResult {
  const rejected = rejectUnlessLeading(request, context);
  if (rejected !== undefined) return rejected;
  if (request.method !== "POST") return methodNotAllowed(["POST"], request.method);
  const call = decodeBody(request, master.Call);
  if (!call.ok) return call.error;
  const problem = operatorCallProblem(call.value);
  if (problem !== undefined) return badRequest(`Failed to validate master::Call: ${problem}`);
  const format = acceptedFormat(request);
  if (!format.ok) return format.error;
  const { type, read, needs, carried } = operatorCallOf(call.value);
  const { state } = context;
  const forbidden = read && needs && permissionProblem(state.flags.acls, request.principal, needs(carried, state));
  if (forbidden !== undefined) return textReply(403, forbidden);
  const isBrief = request.query.get("view") === "brief";
  return read ? read({ type, carried, format: format.value, isBrief, context }) : operatorEvent(call.value, request);
}

/** Passes a validated write to the core. */
export function operatorEvent(call: master.Call, request: ApiRequest): ApiResult {
  return { kind: "event", event: { kind: "operatorCall", requestId: request.requestId, call, principal: request.principal } };
}
