import { notImplemented } from "@mesolite/http-api";
import { validateResources } from "@mesolite/resources";
import type { master } from "@mesolite/wire";
import type { OperatorCalled } from "../events.ts";
import { drainPermissions, quotaPermissions, teardownPermissions, weightPermissions, requires } from "../permissions/calls.ts";
import { type Permission, permissionProblem } from "../permissions/permission.ts";
import type { MasterState } from "../state/master-state.ts";
import { reply, type Turn } from "../turn.ts";
import type { ApiResult } from "../views/api-result.ts";
import { deactivateAgent, drainAgent, drainProblem, markAgentGone, reactivateAgent } from "./agents.ts";
import type { ReadRequest, OperatorResponse } from "./call.ts";
import {
  createVolumes,
  destroyVolumes,
  growVolume,
  reserveResources,
  shrinkVolume,
  unreserveResources,
} from "./convert-resources.ts";
import { getCluster } from "./get-cluster.ts";
import { startMaintenance, stopMaintenance } from "./machine-maintenance.ts";
import { removeQuota, setQuota } from "./set-quota.ts";
import { listFiles, readFile, setLoggingLevel, subscribeToEvents } from "./shell-calls.ts";
import { getMetrics, getOperations, getRoles, smallReads } from "./small-reads.ts";
import { tearDown } from "./teardown.ts";
import { updateMaintenanceSchedule } from "./update-maintenance-schedule.ts";
import { updateQuota } from "./update-quota.ts";
import { updateWeights } from "./update-weights.ts";

export type CallType = NonNullable<master.Call["type"]>;

/** The payload of a call of type T, which is the field named after the type. Undefined for a call without a payload. */
type Payload<T extends CallType> = Lowercase<T> extends keyof master.Call ? NonNullable<master.Call[Lowercase<T>]> : undefined;

/**
 * The table entry for one operator API call. A read-only call defines `read`, and a call that changes state defines `perform`. A
 * call with neither returns 501.
 */
type OperatorCall<T extends CallType> = (Lowercase<T> extends keyof master.Call
  ? { /** The required payload field. */ readonly member: Lowercase<T> }
  : { readonly member?: undefined }) & {
  /** Returns an error if the call is invalid regardless of the master's state. The codec checks required fields. */
  readonly check?: (carried: Payload<T>) => string | undefined;
} & (
    | {
        /** Serves a read directly from the current state, without sending an event to the core. */
        readonly read?: (request: ReadRequest<T, Payload<T>>) => ApiResult;
        readonly needs?: RequiredPermissions<T>;
      }
    | {
        /** Performs a write while the core handles the call's event. */
        readonly perform: (turn: Turn, carried: Payload<T>, principal: string | undefined) => OperatorResponse;
        readonly needs: RequiredPermissions<T>;
      }
  );

/** Returns the permissions that the caller needs. */
type RequiredPermissions<T extends CallType> = (carried: Payload<T>, state: MasterState) => readonly Permission[];

/** The table of all operator API calls, shared by the API and the core. To add a call, add a file and an entry here. */
const operatorCalls: { readonly [T in CallType]: OperatorCall<T> } = {
  UNKNOWN: { read: notImplemented },
  SUBSCRIBE: { read: subscribeToEvents },

  GET_HEALTH: { read: smallReads.getHealth },
  GET_FLAGS: { needs: requires("view_flags"), read: smallReads.getFlags },
  GET_VERSION: { read: smallReads.getVersion },
  GET_LOGGING_LEVEL: { read: smallReads.getLoggingLevel },
  GET_OPERATIONS: { read: getOperations },
  GET_WEIGHTS: { read: smallReads.getWeights },
  GET_MASTER: { read: smallReads.getMaster },
  GET_MAINTENANCE_STATUS: { read: smallReads.getMaintenanceStatus },
  GET_MAINTENANCE_SCHEDULE: { read: smallReads.getMaintenanceSchedule },
  GET_QUOTA: { read: smallReads.getQuota },
  GET_STATE: { read: getCluster },
  GET_AGENTS: { read: getCluster },
  GET_FRAMEWORKS: { read: getCluster },
  GET_EXECUTORS: { read: getCluster },
  GET_TASKS: { read: getCluster },
  GET_ROLES: { read: getRoles },
  GET_METRICS: { member: "get_metrics", read: getMetrics },

  SET_LOGGING_LEVEL: { member: "set_logging_level", needs: requires("set_log_level"), read: setLoggingLevel },
  // The only file that the master serves is its log.
  LIST_FILES: { member: "list_files", needs: requires("access_mesos_logs"), read: listFiles },
  READ_FILE: { member: "read_file", needs: requires("access_mesos_logs"), read: readFile },

  UPDATE_WEIGHTS: { member: "update_weights", needs: weightPermissions, perform: updateWeights },
  UPDATE_QUOTA: {
    member: "update_quota",
    needs: ({ quota_configs = [] }) => quotaPermissions(quota_configs.map(({ role }) => role)),
    perform: updateQuota,
  },
  DEACTIVATE_AGENT: { member: "deactivate_agent", needs: requires("deactivate_agents"), perform: deactivateAgent },
  REACTIVATE_AGENT: { member: "reactivate_agent", needs: requires("reactivate_agents"), perform: reactivateAgent },
  DRAIN_AGENT: { member: "drain_agent", check: drainProblem, needs: drainPermissions, perform: drainAgent },
  MARK_AGENT_GONE: { member: "mark_agent_gone", needs: requires("mark_agents_gone"), perform: markAgentGone },
  UPDATE_MAINTENANCE_SCHEDULE: {
    member: "update_maintenance_schedule",
    needs: requires("update_maintenance_schedules"),
    perform: updateMaintenanceSchedule,
  },
  START_MAINTENANCE: { member: "start_maintenance", needs: requires("start_maintenances"), perform: startMaintenance },
  STOP_MAINTENANCE: { member: "stop_maintenance", needs: requires("stop_maintenances"), perform: stopMaintenance },
  TEARDOWN: { member: "teardown", needs: teardownPermissions, perform: tearDown },

  SET_QUOTA: { member: "set_quota", needs: ({ quota_request: { role } }) => quotaPermissions([role]), perform: setQuota },
  REMOVE_QUOTA: { member: "remove_quota", needs: ({ role }) => quotaPermissions([role]), perform: removeQuota },
  RESERVE_RESOURCES: {
    member: "reserve_resources",
    check: ({ resources, source }) => validateResources([...(resources ?? []), ...(source ?? [])]),
    ...reserveResources,
  },
  UNRESERVE_RESOURCES: {
    member: "unreserve_resources",
    check: ({ resources }) => validateResources(resources ?? []),
    ...unreserveResources,
  },
  CREATE_VOLUMES: { member: "create_volumes", ...createVolumes },
  DESTROY_VOLUMES: { member: "destroy_volumes", ...destroyVolumes },
  GROW_VOLUME: { member: "grow_volume", check: agentProblem, ...growVolume },
  SHRINK_VOLUME: { member: "shrink_volume", check: agentProblem, ...shrinkVolume },
};

/** A table entry with its payload type erased. `carried` is the value of the field that `member` names. */
interface AnyOperatorCall {
  readonly member?: keyof master.Call;
  readonly check?: (carried: unknown) => string | undefined;
  readonly read?: (request: ReadRequest) => ApiResult;
  readonly needs?: (carried: unknown, state: MasterState) => readonly Permission[];
  readonly perform?: (turn: Turn, carried: unknown, principal: string | undefined) => OperatorResponse;
}

/** Returns a call's table entry together with its payload. */
export function operatorCallOf(call: master.Call): AnyOperatorCall & { readonly type: CallType; readonly carried: unknown } {
  const type = call.type ?? "UNKNOWN";
  const row = operatorCalls[type] as AnyOperatorCall;
  return { ...row, type, carried: row.member && call[row.member] };
}

/** Returns an error if the call is invalid regardless of the master's state. */
export function operatorCallProblem(call: master.Call): string | undefined {
  if (call.type === undefined) return "Expecting 'type' to be present";
  const { member, check, carried } = operatorCallOf(call);
  if (member !== undefined && carried === undefined) return `Expecting '${member}' to be present`;
  return check?.(carried);
}

function agentProblem({ agent_id }: { readonly agent_id?: unknown }): string | undefined {
  return agent_id === undefined
    ? "Expecting 'agent_id' to be present; only agent default resources are supported right now"
    : undefined;
}

/** The core's entry point for the operator API: performs a write and replies. */
export function handleOperatorCall(turn: Turn, { requestId, call, principal }: OperatorCalled): void {
  const problem = operatorCallProblem(call);
  if (problem !== undefined) return reply(turn, requestId, 400, `Failed to validate master::Call: ${problem}`);
  const { type, needs, perform, carried } = operatorCallOf(call);
  if (!perform) return reply(turn, requestId, 501, `${type} is not supported by this version of Mesolite`);
  const { state } = turn;
  const forbidden = permissionProblem(state.flags.acls, principal, needs?.(carried, state) ?? []);
  if (forbidden !== undefined) return reply(turn, requestId, 403, `${type}: ${forbidden}`);
  const response = perform(turn, carried, principal);
  reply(turn, requestId, response.status, "message" in response ? response.message : undefined);
}
