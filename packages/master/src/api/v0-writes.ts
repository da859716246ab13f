import { err, ok, type Result } from "@mesolite/base";
import { type ApiRequest, badRequest, parseJson } from "@mesolite/http-api";
import {
  decodeUtf8,
  MachineID,
  maintenance,
  type master,
  type MessageCodec,
  quota,
  Resource,
  WeightInfo,
  WireError,
} from "@mesolite/wire";
import { operatorCallProblem } from "../operator-calls/table.ts";
import type { ApiResult } from "../views/api-result.ts";
import { operatorEvent } from "./operator-api.ts";

// The write endpoints that predate the operator API. Each is translated to the equivalent operator call, so that the logic and
// the responses exist only once.

/** POST /teardown, form `frameworkId`. */
export function teardown(request: ApiRequest): ApiResult {
  const form = decodeForm(request.body);
  if (!form.ok) return badRequest(form.error);
  const id = form.value.get("frameworkId");
  if (id === undefined) return badRequest("Missing 'frameworkId' query parameter in the request body");
  return write(request, { type: "TEARDOWN", teardown: { framework_id: { value: id } } });
}

/** PUT /weights, a JSON array of {role, weight}. */
export function updateWeights(request: ApiRequest): ApiResult {
  return fromArray(request, WeightInfo, "weights", (weight_infos) => ({
    type: "UPDATE_WEIGHTS",
    update_weights: { weight_infos },
  }));
}

/** POST /machine/down, a JSON array of machine ids. */
export function machineDown(request: ApiRequest): ApiResult {
  return fromArray(request, MachineID, "machines", (machines) => ({
    type: "START_MAINTENANCE",
    start_maintenance: { machines },
  }));
}

/** POST /machine/up. */
export function machineUp(request: ApiRequest): ApiResult {
  return fromArray(request, MachineID, "machines", (machines) => ({ type: "STOP_MAINTENANCE", stop_maintenance: { machines } }));
}

/** POST /maintenance/schedule, with a complete schedule that replaces the current one. */
export function updateSchedule(request: ApiRequest): ApiResult {
  const schedule = decodeJsonBody(request, maintenance.Schedule, "schedule");
  if (!schedule.ok) return badRequest(schedule.error);
  return write(request, { type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule: schedule.value } });
}

/** POST /quota, a JSON quota request. */
export function setQuota(request: ApiRequest): ApiResult {
  const quotaRequest = decodeJsonBody(request, quota.QuotaRequest, "quota request");
  if (!quotaRequest.ok) return badRequest(quotaRequest.error);
  return write(request, { type: "SET_QUOTA", set_quota: { quota_request: quotaRequest.value } });
}

/** DELETE /quota/ROLE. The role may contain slashes. */
export function removeQuota(request: ApiRequest, below: string): ApiResult {
  const role = below.replace(/^\//, "");
  if (role === "")
    return badRequest("Failed to parse remove quota request: expected the role in the path, as in DELETE /quota/ROLE");
  return write(request, { type: "REMOVE_QUOTA", remove_quota: { role } });
}

type ResourceCall = (agentId: { readonly value: string }, resources: readonly Resource[]) => master.Call;

/**
 * POST /reserve, /unreserve, /create-volumes and /destroy-volumes. The body is a form with two fields: `slaveId` and a JSON array
 * of resources. The `field` parameter is the name of the second form field.
 */
export function resourceWrite(request: ApiRequest, field: "resources" | "volumes", toCall: ResourceCall): ApiResult {
  const form = decodeForm(request.body);
  if (!form.ok) return badRequest(form.error);
  const agentId = form.value.get("slaveId");
  if (agentId === undefined) return badRequest("Missing 'slaveId' query parameter in the request body");
  const text = form.value.get(field);
  if (text === undefined) return badRequest(`Missing '${field}' query parameter in the request body`);
  const resources = decodeArray(parseJson(text), Resource);
  if (!resources.ok) return badRequest(`Error in parsing '${field}' query parameter in the request body: ${resources.error}`);
  return write(request, toCall({ value: agentId }, resources.value));
}

export const resourceCalls = {
  reserve: (agent_id, resources) => ({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id, resources } }),
  unreserve: (agent_id, resources) => ({ type: "UNRESERVE_RESOURCES", unreserve_resources: { agent_id, resources } }),
  createVolumes: (agent_id, volumes) => ({ type: "CREATE_VOLUMES", create_volumes: { agent_id, volumes } }),
  destroyVolumes: (agent_id, volumes) => ({ type: "DESTROY_VOLUMES", destroy_volumes: { agent_id, volumes } }),
} as const satisfies Readonly<Record<string, ResourceCall>>;

function write(request: ApiRequest, call: master.Call): ApiResult {
  const problem = operatorCallProblem(call);
  return problem === undefined ? operatorEvent(call, request) : badRequest(problem);
}

function fromArray<M>(
  request: ApiRequest,
  codec: MessageCodec<M>,
  what: string,
  toCall: (items: readonly M[]) => master.Call,
): ApiResult {
  const items = decodeArray(parseJson(request.body), codec);
  if (!items.ok) return badRequest(`Failed to parse the request body as a JSON array of ${what}: ${items.error}`);
  return write(request, toCall(items.value));
}

function decodeJsonBody<M>(request: ApiRequest, codec: MessageCodec<M>, what: string): Result<M> {
  const value = parseJson(request.body);
  const message = value.ok ? decodeValue(value.value, codec) : value;
  return message.ok ? message : err(`Failed to parse the request body as a JSON ${what}: ${message.error}`);
}

function decodeArray<M>(value: Result<unknown>, codec: MessageCodec<M>): Result<readonly M[]> {
  if (!value.ok) return value;
  if (!Array.isArray(value.value)) return err("expected a JSON array");
  const items: M[] = [];
  for (const each of value.value) {
    const item = decodeValue(each, codec);
    if (!item.ok) return item;
    items.push(item.value);
  }
  return ok(items);
}

function decodeValue<M>(value: unknown, codec: MessageCodec<M>): Result<M> {
  try {
    return ok(codec.fromJson(value));
  } catch (error) {
    if (error instanceof WireError) return err(error.message);
    throw error;
  }
}

/**
 * Decodes an `application/x-www-form-urlencoded` body, regardless of its Content-Type. The last value of a repeated field wins.
 */
export function decodeForm(body: Uint8Array): Result<ReadonlyMap<string, string>> {
  const fields = new Map<string, string>();
  for (const pair of decodeUtf8(body).split(/[&;]/)) {
    if (pair === "") continue;
    const equals = pair.indexOf("=");
    try {
      if (equals < 0) fields.set(decode(pair), "");
      else fields.set(decode(pair.slice(0, equals)), decode(pair.slice(equals + 1)));
    } catch {
      return err(`Unable to decode query string: malformed escape in '${pair.slice(0, 100)}'`);
    }
  }
  return ok(fields);
}

function decode(text: string): string {
  return decodeURIComponent(text.replaceAll("+", " "));
}
