import { type BuildInfo, type HttpReply, seesOperation } from "@mesolite/http-api";
import { fromMillis } from "@mesolite/resources";
import { master, Metric, Operation, type Resource, type Role, type WeightInfo } from "@mesolite/wire";
import { seesFrameworkId } from "../permissions/visibility.ts";
import type { ApiContext } from "../views/context.ts";
import { listingBody } from "../views/listing/listing-body.ts";
import { records, type Records } from "../views/listing/listing.ts";
import { metricBatches } from "../views/metrics/metric-batches.ts";
import { paused } from "../views/paused.ts";
import { type RoleUsage, roleUsages } from "../views/roles.ts";
import { quotaStatus, visibleMaintenanceStatus, visibleSchedule, visibleWeights } from "../views/settings.ts";
import { type ReadRequest, respond } from "./call.ts";

type Response = Omit<master.Response, "type">;
type ReadType = Extract<master.Call_Type, master.Response_Type>;

/** Defines a read with a small response, which is built and encoded in one piece. */
function small(make: (context: ApiContext) => Response): (request: ReadRequest<ReadType>) => HttpReply {
  return (request) => {
    const response = { type: request.type, ...make(request.context) };
    return respond(request, request.format === "json" ? master.Response.toJsonText(response) : master.Response.encode(response));
  };
}

export const smallReads = {
  getHealth: small(() => ({ get_health: { healthy: true } })),
  getFlags: small(({ flags }) => ({ get_flags: { flags: [...flags].map(([name, value]) => ({ name, value })) } })),
  getVersion: small(({ build }) => ({ get_version: { version_info: versionInfo(build) } })),
  getLoggingLevel: small(({ loggingLevel }) => ({ get_logging_level: { level: loggingLevel } })),
  getNoOperations: small(() => ({ get_operations: {} })),
  getWeights: small((context) => weightsResponse(visibleWeights(context))),
  getMaster: small(({ state, startedAtMs }) => ({
    get_master: { master_info: state.masterInfo, start_time: startedAtMs / 1000, elected_time: state.electedAtMs / 1000 },
  })),
  getMaintenanceStatus: small((context) => ({ get_maintenance_status: { status: visibleMaintenanceStatus(context) } })),
  getMaintenanceSchedule: small((context) => ({ get_maintenance_schedule: { schedule: visibleSchedule(context) } })),
  getQuota: small((context) => ({ get_quota: { status: quotaStatus(context) } })),
};

function versionInfo(build: BuildInfo): master.Response_GetVersion["version_info"] {
  return {
    version: build.version,
    build_date: build.date,
    build_time: build.timeSeconds,
    build_user: build.user,
    git_sha: build.gitSha,
    git_branch: build.gitBranch,
    git_tag: build.gitTag,
  };
}

/** Mesos omits `get_weights` when there are no weights, although it includes empty fields in its other responses. */
function weightsResponse(infos: readonly WeightInfo[]): Response {
  return infos.length === 0 ? {} : { get_weights: { weight_infos: infos } };
}

const { Response_GetOperations } = master;

/** GET_OPERATIONS: lists the operations sent to agents whose terminal status has not been acknowledged yet. */
export function getOperations(request: ReadRequest<"GET_OPERATIONS">): HttpReply {
  const { state, viewer } = request.context;
  const isVisible = (operation: Operation): boolean =>
    seesFrameworkId(viewer, state, operation.framework_id?.value ?? "") && seesOperation(viewer, operation.info);
  const operations = [...state.operations.values()].flatMap((ofAgent) => [...ofAgent.values()]).filter(isVisible);
  if (operations.length === 0) return smallReads.getNoOperations(request); // Mesos omits the empty list here.
  const members = [records(Response_GetOperations, "operations", operations, Operation, (operation) => operation)];
  return respond(request, listingBody(request.type, { kind: "message", field: "get_operations", members }, request.format));
}

/** GET_ROLES: the response is small, but computing it scans every agent. */
export function getRoles(request: ReadRequest<"GET_ROLES">): HttpReply {
  const usages = roleUsages(request.context.state, request.context.viewer);
  const body =
    request.format === "json"
      ? encoded(usages, "", master.Response.toJsonText)
      : encoded(usages, new Uint8Array(0), master.Response.encode);
  return respond(request, body);
}

function* encoded<B>(
  usages: ReturnType<typeof roleUsages>,
  pause: B,
  encode: (response: master.Response) => B,
): Generator<B, void, undefined> {
  const roles = (yield* paused(usages, pause)).map(roleMessage);
  yield encode({ type: "GET_ROLES", get_roles: { roles } });
}

function roleMessage(usage: RoleUsage): Role {
  const millis = new Map(usage.allocated);
  for (const [name, offered] of usage.offered) millis.set(name, (millis.get(name) ?? 0) + offered);
  const sorted = [...millis].sort(([left], [right]) => (left < right ? -1 : 1));
  return {
    name: usage.name,
    weight: usage.weight,
    frameworks: usage.frameworkIds.map((value) => ({ value })),
    resources: sorted.map(([name, amount]): Resource => ({ name, type: "SCALAR", scalar: { value: fromMillis(amount) } })),
  };
}

/** GET_METRICS: streams all metrics in batches. */
export function getMetrics(request: ReadRequest<"GET_METRICS">): HttpReply {
  const batches = metricBatches(request.context);
  const records: Records = {
    *texts() {
      let separator = "[";
      for (const batch of batches) {
        if (batch.length === 0) yield ""; // An empty chunk lets other work run.
        for (const [name, value] of batch) {
          yield separator + Metric.toJsonText({ name, value });
          separator = ",";
        }
      }
      yield separator === "[" ? "[]" : "]";
    },
    *bytes() {
      for (const batch of batches)
        yield master.Response_GetMetrics.encode({ metrics: batch.map(([name, value]) => ({ name, value })) });
    },
  };
  const members = [{ kind: "records", field: "metrics", records }] as const;
  return respond(request, listingBody(request.type, { kind: "message", field: "get_metrics", members }, request.format));
}
