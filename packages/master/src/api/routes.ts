import {
  alive,
  commonRoutes,
  flagsView,
  type FoundRoute,
  jsonView,
  nearestRoute,
  read,
  type Route,
  route,
  type RouteHandler,
  routeTable,
} from "@mesolite/http-api";
import { maintenance, quota, WeightInfo } from "@mesolite/wire";
import type { ApiAnswer } from "../views/api-response.ts";
import type { ApiContext } from "../views/context.ts";
import { frameworksListParts, slavesParts } from "../views/list-views.ts";
import { metricsParts, prometheusParts } from "../views/metrics-view.ts";
import { registryParts } from "../views/registry-view.ts";
import { rolesParts } from "../views/roles-view.ts";
import { quotaStatus, seenMaintenance, seenSchedule, seenWeights } from "../views/settings.ts";
import { stateSummaryParts } from "../views/state-summary-view.ts";
import { stateParts } from "../views/state-view.ts";
import { tasksParts } from "../views/tasks-view.ts";
import { clusterView } from "./cluster-lines/cluster-view.ts";
import { explainView } from "./explain/explain-view.ts";
import { prospectsView } from "./explain/prospects-view.ts";
import { redirect, rejectUnlessLeading } from "./leader-redirect.ts";
import { operatorApi } from "./operator-api.ts";
import { schedulerApi } from "./scheduler-api.ts";
import * as v0 from "./v0-writes.ts";

type Rows = Readonly<Record<string, Route<ApiContext, ApiAnswer>>>;

/** Rows of the cluster, which the leader alone knows; those without it every master answers for itself. */
const leading = { gate: rejectUnlessLeading };
const changing = { ...leading, realm: "readwrite" } as const;
const open = { realm: "none" } as const;

function post(about: string, handler: RouteHandler<ApiContext, ApiAnswer>): Route<ApiContext, ApiAnswer> {
  return route(about, { POST: handler }, changing);
}

function resources(field: "resources" | "volumes", call: keyof typeof v0.resourceCalls): RouteHandler<ApiContext, ApiAnswer> {
  return (request) => v0.resourceWrite(request, field, v0.resourceCalls[call]);
}

/** Endpoints of the master process: each also below `/master`. */
const masterRows: Rows = {
  "/state": read("Everything that the master knows: agents, frameworks, tasks and its flags.", stateParts, leading),
  "/state-summary": read("Agents and frameworks with how many tasks are in which state.", stateSummaryParts, leading),
  // Not of the original: what the web pages show.
  "/cluster": route(
    "The cluster in short lines of JSON; with ?follow=true also every change from then on.",
    { GET: clusterView },
    leading,
  ),
  "/slaves": read(
    "The agents, or with ?slave_id= one of them; ?view=reservations returns only their reservations.",
    slavesParts,
    leading,
  ),
  "/frameworks": read("The frameworks with their tasks, or with ?framework_id= one of them.", frameworksListParts, leading),
  "/tasks": read("Tasks, in pages of ?limit= and ?offset=; ?framework_id=, ?task_id= and ?order= choose.", tasksParts, leading),
  "/roles": read("The roles with their weights, frameworks and resources.", rolesParts, leading),
  // These two are not of the original.
  "/explain": route("Why a framework (?framework_id=) or a role (?role=) is not offered (more).", { GET: explainView }, leading),
  "/prospects": route(
    "Agents with what a framework (?framework_id=) could be offered of them in a role (?role=), in pages of ?from=.",
    { GET: prospectsView },
    leading,
  ),
  "/flags": route("The flags that this master was started with.", flagsView),
  "/health": route("Answers 200 as long as this master runs.", alive, open),
  "/redirect": route("Redirects to the leading master.", redirect, open),
  "/weights": route(
    "Reads or changes the weights of roles.",
    { GET: jsonView((context) => weightsJson(seenWeights(context))), PUT: v0.updateWeights },
    changing,
  ),
  "/quota": route(
    "Reads the quota of roles; POST sets a guarantee, DELETE /quota/ROLE removes it. UPDATE_QUOTA of the operator API does more.",
    {
      GET: jsonView((context) => quota.QuotaStatus.toJsonText(quotaStatus(context))),
      POST: v0.setQuota,
      DELETE: (request, _context, below) => v0.removeQuota(request, below),
    },
    changing,
  ),
  "/maintenance/schedule": route(
    "Reads or replaces the maintenance schedule: which machines will be away, and when.",
    { GET: jsonView((context) => maintenance.Schedule.toJsonText(seenSchedule(context))), POST: v0.updateSchedule },
    changing,
  ),
  "/maintenance/status": route(
    "Machines that are down or about to be.",
    { GET: jsonView((context) => maintenance.ClusterStatus.toJsonText(seenMaintenance(context))) },
    leading,
  ),
  "/machine/down": post(
    "Takes machines of the schedule ([{hostname, ip}] in the body) down: their agents leave the cluster.",
    v0.machineDown,
  ),
  "/machine/up": post("Takes machines back after maintenance.", v0.machineUp),
  "/teardown": post("Ends a framework (frameworkId=ID in the body) with all its tasks.", v0.teardown),
  "/reserve": post(
    "Reserves resources of an agent (slaveId=ID&resources=JSON in the body) for a role.",
    resources("resources", "reserve"),
  ),
  "/unreserve": post("Gives reserved resources back.", resources("resources", "unreserve")),
  "/create-volumes": post(
    "Creates persistent volumes (slaveId=ID&volumes=JSON in the body) on reserved disk.",
    resources("volumes", "createVolumes"),
  ),
  "/destroy-volumes": post("Destroys persistent volumes with their data.", resources("volumes", "destroyVolumes")),
  "/api/v1": route('The operator API: POST a call such as {"type":"GET_STATE"}.', operatorApi, { realm: "readwrite" }),
  "/api/v1/scheduler": route("The API of frameworks' schedulers: POST a SUBSCRIBE call to begin.", schedulerApi, {
    realm: "scheduler",
  }),
};

const processRows: Rows = {
  ...commonRoutes(metricsParts, prometheusParts),
  "/registrar(1)/registry": read("What the masters remember over a failover.", registryParts),
};

/** Every path that the master answers, and how. */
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

/** The route of a path, or undefined: 404, or a file of the web pages. */
export function findRoute(path: string): FoundRoute<ApiContext, ApiAnswer> | undefined {
  return nearestRoute(routes, path);
}

function weightsJson(weights: readonly WeightInfo[]): string {
  return `[${weights.map(WeightInfo.toJsonText).join(",")}]`;
}
