import {
  alive,
  commonRoutes,
  flagsView,
  type FoundRoute,
  jsonView,
  nearestRoute,
  prometheusReply,
  read,
  type Route,
  route,
  type RouteHandler,
  routeTable,
  textBody,
} from "@mesolite/http-api";
import { maintenance, quota, WeightInfo } from "@mesolite/wire";
import type { ApiResult } from "../views/api-result.ts";
import type { ApiContext } from "../views/context.ts";
import { frameworksListParts, slavesParts } from "../views/list-views.ts";
import { metricsParts, prometheusParts } from "../views/metrics-view.ts";
import { registryParts } from "../views/registry-view.ts";
import { rolesParts } from "../views/roles-view.ts";
import { quotaStatus, visibleMaintenanceStatus, visibleSchedule, visibleWeights } from "../views/settings.ts";
import { stateSummaryParts } from "../views/state-summary-view.ts";
import { stateParts } from "../views/state-view.ts";
import { tasksParts } from "../views/tasks-view.ts";
import { clusterView } from "./cluster-lines/cluster-view.ts";
import { explainView } from "./explain/explain-view.ts";
import { availableCapacityView } from "./explain/available-capacity-view.ts";
import { preemptionPredictionView } from "./explain/preemption-prediction-view.ts";
import { redirect, rejectUnlessLeading } from "./leader-redirect.ts";
import { operatorApi } from "./operator-api.ts";
import { schedulerApi } from "./scheduler-api.ts";
import { usageView } from "./usage/usage-view.ts";
import * as v0 from "./v0-writes.ts";

type Rows = Readonly<Record<string, Route<ApiContext, ApiResult>>>;

/**
 * Options for routes that only the leader serves, because they need the cluster state. Routes without this gate are served by
 * every master.
 */
const leading = { gate: rejectUnlessLeading };
const changing = { ...leading, realm: "readwrite" } as const;
const open = { realm: "none" } as const;

function post(about: string, handler: RouteHandler<ApiContext, ApiResult>): Route<ApiContext, ApiResult> {
  return route(about, { POST: handler }, changing);
}

function resources(field: "resources" | "volumes", call: keyof typeof v0.resourceCalls): RouteHandler<ApiContext, ApiResult> {
  return (request) => v0.resourceWrite(request, field, v0.resourceCalls[call]);
}

/** The endpoints of the master process. Each is also served under `/master`. */
const masterRows: Rows = {
  "/state": read("Returns the master's full state: agents, frameworks, tasks and flags.", stateParts, leading),
  "/state-summary": read("Summarizes agents and frameworks, with task counts by state.", stateSummaryParts, leading),
  // Not in Mesos. Provides the data for the web UI.
  "/cluster": route(
    "Returns the cluster state as newline-delimited JSON; ?follow=true also streams later changes.",
    { GET: clusterView },
    leading,
  ),
  "/slaves": read(
    "Lists agents; ?slave_id= selects one, and ?view=reservations returns only total and reserved resources.",
    slavesParts,
    leading,
  ),
  "/frameworks": read("Lists frameworks and their tasks; ?framework_id= selects one.", frameworksListParts, leading),
  "/tasks": read(
    "Lists tasks; page with ?limit= and ?offset=, filter with ?framework_id= and ?task_id=, sort with ?order=.",
    tasksParts,
    leading,
  ),
  "/roles": read("Lists roles with their weights, frameworks and resources.", rolesParts, leading),
  // These four endpoints are not in Mesos.
  "/monitor/usage": route(
    "Queries all agents for the resources that their tasks use now.",
    { GET: (): ApiResult => ({ kind: "agentsUsage" }) },
    leading,
  ),
  "/usage": route(
    "Reports CPU, memory and GPU hours; select with ?since=, ?until= and ?role=, and list frameworks with ?group_by=framework.",
    { GET: usageView },
    leading,
  ),
  "/explain": route(
    "Explains why a framework (?framework_id=) or a role (?role=) does not receive more offers, or for whom a task (?task_id=) was preempted.",
    { GET: explainView },
    leading,
  ),
  "/prospects": route(
    "Lists how much of each agent's capacity is available to a framework (?framework_id=) in a role (?role=). Use ?from= to get the next page. POST predicts which tasks would be preempted.",
    { GET: availableCapacityView, POST: preemptionPredictionView },
    leading,
  ),
  "/flags": route("The flags that this master was started with.", flagsView),
  "/health": route("Returns 200 while this master is running.", alive, open),
  "/redirect": route("Redirects to the leading master.", redirect, open),
  "/weights": route(
    "Reads or updates role weights.",
    { GET: jsonView((context) => weightsJson(visibleWeights(context))), PUT: v0.updateWeights },
    changing,
  ),
  "/quota": route(
    "Reads role quotas; POST sets a guarantee, and DELETE /quota/ROLE removes it. To set limits, use UPDATE_QUOTA in the operator API.",
    {
      GET: jsonView((context) => quota.QuotaStatus.toJsonText(quotaStatus(context))),
      POST: v0.setQuota,
      DELETE: (request, _context, below) => v0.removeQuota(request, below),
    },
    changing,
  ),
  "/maintenance/schedule": route(
    "Reads or replaces the maintenance schedule, which says when each machine will be unavailable.",
    { GET: jsonView((context) => maintenance.Schedule.toJsonText(visibleSchedule(context))), POST: v0.updateSchedule },
    changing,
  ),
  "/maintenance/status": route(
    "Lists machines that are down or scheduled for maintenance.",
    { GET: jsonView((context) => maintenance.ClusterStatus.toJsonText(visibleMaintenanceStatus(context))) },
    leading,
  ),
  "/machine/down": post(
    "Starts maintenance on scheduled machines and removes their agents from the cluster. The request body is [{hostname, ip}].",
    v0.machineDown,
  ),
  "/machine/up": post("Brings machines back up after maintenance.", v0.machineUp),
  "/teardown": post("Removes a framework and kills all its tasks. The request body is frameworkId=ID.", v0.teardown),
  "/reserve": post(
    "Reserves an agent's resources for a role. The request body is slaveId=ID&resources=JSON.",
    resources("resources", "reserve"),
  ),
  "/unreserve": post("Unreserves resources of an agent.", resources("resources", "unreserve")),
  "/create-volumes": post(
    "Creates persistent volumes on reserved disk. The request body is slaveId=ID&volumes=JSON.",
    resources("volumes", "createVolumes"),
  ),
  "/destroy-volumes": post("Destroys persistent volumes with their data.", resources("volumes", "destroyVolumes")),
  "/api/v1": route('The operator API: POST a call such as {"type":"GET_STATE"}.', operatorApi, { realm: "readwrite" }),
  "/api/v1/scheduler": route("The scheduler API: POST a SUBSCRIBE call to begin.", schedulerApi, {
    realm: "scheduler",
  }),
};

const processRows: Rows = {
  ...commonRoutes(metricsParts, (_, context: ApiContext) => prometheusReply(textBody(prometheusParts(context)))),
  // Not in Mesos.
  "/metrics/targets": route(
    "Lists the masters and agents for the HTTP service discovery of Prometheus.",
    { GET: (): ApiResult => ({ kind: "scrapeTargets" }) },
    leading,
  ),
  "/registrar(1)/registry": read("Returns the registry, which is the state that survives a master failover.", registryParts),
};

/** All routes that the master serves. */
export const routes = routeTable("master", masterRows, processRows, [
  "/state",
  "/state-summary",
  "/slaves",
  "/frameworks",
  "/tasks",
  "/roles",
  "/flags",
  "/redirect",
]);

/** Returns the route for a path, or undefined if the path names a web UI file or does not exist. */
export function findRoute(path: string): FoundRoute<ApiContext, ApiResult> | undefined {
  return nearestRoute(routes, path);
}

function weightsJson(weights: readonly WeightInfo[]): string {
  return `[${weights.map(WeightInfo.toJsonText).join(",")}]`;
}
