import { notImplemented } from "@mesolite/http-api";
import { validateResources } from "@mesolite/resources";
import type { master } from "@mesolite/wire";
import type { OperatorCalled } from "../events.ts";
import { drainRights, quotaRights, teardownRights, weightRights, whole } from "../permissions/calls.ts";
import { type Right, rightsProblem } from "../permissions/permission.ts";
import type { MasterState } from "../state/master-state.ts";
import { reply, type Turn } from "../turn.ts";
import type { ApiAnswer } from "../views/api-response.ts";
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

/** What a call of type T carries: the member of its name. Undefined for one that is only a type. */
type Carried<T extends CallType> = Lowercase<T> extends keyof master.Call ? NonNullable<master.Call[Lowercase<T>]> : undefined;

/** One call of the operator API: a read has `answer`, a write `perform`; one with neither is answered 501 until it has. */
type OperatorCall<T extends CallType> = (Lowercase<T> extends keyof master.Call
  ? { /** The field that must be there. */ readonly member: Lowercase<T> }
  : { readonly member?: undefined }) & {
  /** What is wrong with the call whatever the master's state, or undefined. Required fields are the codec's concern. */
  readonly check?: (carried: Carried<T>) => string | undefined;
} & (
    | {
        /** Answers from the state of the moment, outside of the core's steps. */
        readonly answer?: (asked: ReadRequest<T, Carried<T>>) => ApiAnswer;
        readonly needs?: Needs<T>;
      }
    | {
        /** Does it within a step of the core. */
        readonly perform: (turn: Turn, carried: Carried<T>, principal: string | undefined) => OperatorResponse;
        readonly needs: Needs<T>;
      }
  );

/** What whoever calls must be allowed. */
type Needs<T extends CallType> = (carried: Carried<T>, state: MasterState) => readonly Right[];

/** Every call of the operator API. The API and the core both read it: a new call is a file and a row. */
const operatorCalls: { readonly [T in CallType]: OperatorCall<T> } = {
  UNKNOWN: { answer: notImplemented },
  SUBSCRIBE: { answer: subscribeToEvents },

  GET_HEALTH: { answer: smallReads.getHealth },
  GET_FLAGS: { needs: whole("view_flags"), answer: smallReads.getFlags },
  GET_VERSION: { answer: smallReads.getVersion },
  GET_LOGGING_LEVEL: { answer: smallReads.getLoggingLevel },
  GET_OPERATIONS: { answer: getOperations },
  GET_WEIGHTS: { answer: smallReads.getWeights },
  GET_MASTER: { answer: smallReads.getMaster },
  GET_MAINTENANCE_STATUS: { answer: smallReads.getMaintenanceStatus },
  GET_MAINTENANCE_SCHEDULE: { answer: smallReads.getMaintenanceSchedule },
  GET_QUOTA: { answer: smallReads.getQuota },
  GET_STATE: { answer: getCluster },
  GET_AGENTS: { answer: getCluster },
  GET_FRAMEWORKS: { answer: getCluster },
  GET_EXECUTORS: { answer: getCluster },
  GET_TASKS: { answer: getCluster },
  GET_ROLES: { answer: getRoles },
  GET_METRICS: { member: "get_metrics", answer: getMetrics },

  SET_LOGGING_LEVEL: { member: "set_logging_level", needs: whole("set_log_level"), answer: setLoggingLevel },
  // There is one file, the log.
  LIST_FILES: { member: "list_files", needs: whole("access_mesos_logs"), answer: listFiles },
  READ_FILE: { member: "read_file", needs: whole("access_mesos_logs"), answer: readFile },

  UPDATE_WEIGHTS: { member: "update_weights", needs: weightRights, perform: updateWeights },
  UPDATE_QUOTA: {
    member: "update_quota",
    needs: ({ quota_configs = [] }) => quotaRights(quota_configs.map(({ role }) => role)),
    perform: updateQuota,
  },
  DEACTIVATE_AGENT: { member: "deactivate_agent", needs: whole("deactivate_agents"), perform: deactivateAgent },
  REACTIVATE_AGENT: { member: "reactivate_agent", needs: whole("reactivate_agents"), perform: reactivateAgent },
  DRAIN_AGENT: { member: "drain_agent", check: drainProblem, needs: drainRights, perform: drainAgent },
  MARK_AGENT_GONE: { member: "mark_agent_gone", needs: whole("mark_agents_gone"), perform: markAgentGone },
  UPDATE_MAINTENANCE_SCHEDULE: {
    member: "update_maintenance_schedule",
    needs: whole("update_maintenance_schedules"),
    perform: updateMaintenanceSchedule,
  },
  START_MAINTENANCE: { member: "start_maintenance", needs: whole("start_maintenances"), perform: startMaintenance },
  STOP_MAINTENANCE: { member: "stop_maintenance", needs: whole("stop_maintenances"), perform: stopMaintenance },
  TEARDOWN: { member: "teardown", needs: teardownRights, perform: tearDown },

  SET_QUOTA: { member: "set_quota", needs: ({ quota_request: { role } }) => quotaRights([role]), perform: setQuota },
  REMOVE_QUOTA: { member: "remove_quota", needs: ({ role }) => quotaRights([role]), perform: removeQuota },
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

/** A row for whoever has any call: `carried` is what `member` names. */
interface AnyOperatorCall {
  readonly member?: keyof master.Call;
  readonly check?: (carried: unknown) => string | undefined;
  readonly answer?: (asked: ReadRequest) => ApiAnswer;
  readonly needs?: (carried: unknown, state: MasterState) => readonly Right[];
  readonly perform?: (turn: Turn, carried: unknown, principal: string | undefined) => OperatorResponse;
}

/** The row of a call, and what the call carries for it. */
export function operatorCallOf(call: master.Call): AnyOperatorCall & { readonly type: CallType; readonly carried: unknown } {
  const type = call.type ?? "UNKNOWN";
  const row = operatorCalls[type] as AnyOperatorCall;
  return { ...row, type, carried: row.member && call[row.member] };
}

/** What is wrong with a call whatever the master's state, or undefined. */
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

/** The core's door of the operator API: does a write, and answers it. */
export function handleOperatorCall(turn: Turn, { requestId, call, principal }: OperatorCalled): void {
  const problem = operatorCallProblem(call);
  if (problem !== undefined) return reply(turn, requestId, 400, `Failed to validate master::Call: ${problem}`);
  const { type, needs, perform, carried } = operatorCallOf(call);
  if (!perform) return reply(turn, requestId, 501, `${type} is not supported by this version of Mesolite`);
  const { state } = turn;
  const forbidden = rightsProblem(state.flags.acls, principal, needs?.(carried, state) ?? []);
  if (forbidden !== undefined) return reply(turn, requestId, 403, `${type}: ${forbidden}`);
  const answer = perform(turn, carried, principal);
  reply(turn, requestId, answer.status, "sentence" in answer ? answer.sentence : undefined);
}
