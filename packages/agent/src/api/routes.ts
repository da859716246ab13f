import {
  alive,
  commonRoutes,
  flagsView,
  type FoundRoute,
  nearestRoute,
  notImplemented,
  quote,
  read,
  type Route,
  route,
  routeTable,
  textReply,
} from "@mesolite/http-api";
import { jsonDouble } from "@mesolite/wire";
import type { ApiResult } from "./api-result.ts";
import type { ApiContext } from "./context.ts";
import { executorApi } from "./executor-api.ts";
import { agentMetrics } from "./metrics.ts";
import { currentUsageView, prometheusView, usageHistoryView } from "./monitoring/monitoring-views.ts";
import { volumesView } from "./monitoring/volumes-view.ts";
import { operatorApi } from "./operator/operator-api.ts";
import { sandboxesParts } from "./views/sandboxes-view.ts";
import { searchedLogs } from "./views/searched-logs.ts";
import { stateParts } from "./views/state-view.ts";
import { containersView, statisticsView } from "./views/usage-views.ts";

type Rows = Readonly<Record<string, Route<ApiContext, ApiResult>>>;

/** Options for routes that need to know all containers. Such a route responds with 503 until the agent has finished recovery. */
const recovered = {
  gate: (_request: unknown, { state }: ApiContext) =>
    state.phase === "recovering" ? textReply(503, "Agent has not finished recovery") : undefined,
};

/** The endpoints of the agent process. Each is also served under `/slave(1)`. */
const agentRows: Rows = {
  "/state": read("The agent's state: frameworks, executors, tasks and flags.", stateParts, recovered),
  "/flags": route("The flags that this agent was started with.", flagsView),
  "/health": route("Returns 200 while the agent is running.", alive, { realm: "none" }),
  "/containers": route(
    "The running containers and their resource usage. Use ?container_id= to select one.",
    containersView,
    recovered,
  ),
  "/monitor/statistics": route("The resource usage of each running executor.", statisticsView, recovered),
  // These three endpoints are not in Mesos.
  "/monitor/usage": route("The used and allocated resources of each task and of the agent.", currentUsageView, recovered),
  "/monitor/history": route("The resource usage of the last 24 hours; ?app_id= selects an app.", usageHistoryView, recovered),
  "/monitor/volumes": route("The used space of each persistent volume; ?fresh=true measures again.", volumesView, recovered),
  // Mesolite does not track the progress of launches and removals, so this list is always empty.
  "/containerizer/debug": read("Pending container launches and removals.", () => '{"pending":[]}'),
  "/api/v1": route('The operator API: POST a call such as {"type":"GET_CONTAINERS"}.', operatorApi, {
    realm: "readwrite",
    takesTokens: true,
  }),
  "/api/v1/executor": route("The executor API for custom executors: SUBSCRIBE, UPDATE, MESSAGE.", executorApi, {
    realm: "executor",
    takesTokens: true,
  }),
  "/api/v1/resource_provider": route(
    "The resource provider API (not implemented).",
    { POST: notImplemented },
    { realm: "resource-provider", takesTokens: true },
  ),
};

const common = commonRoutes(metricsJson, prometheusView);
const processRows: Rows = {
  ...common,
  "/files/browse": { ...common["/files/browse"], about: "Lists the files of the sandbox directory given by ?path=." },
  "/files/search": route("Searches the logs of the Marathon with ?framework_id=, as its /v2/logs does.", searchedLogs, recovered),
  "/files/sandboxes": read(
    "Lists the terminated tasks whose sandboxes still exist: ?task_id=, with * as a wildcard.",
    sandboxesParts,
    recovered,
  ),
};

/** The agent's routing table. */
export const routes = routeTable("slave(1)", agentRows, processRows, ["/state", "/flags", "/monitor/statistics"]);

/** Returns the route for a path, or undefined if the response should be 404. */
export function findRoute(path: string): FoundRoute<ApiContext, ApiResult> | undefined {
  return nearestRoute(routes, path);
}

function metricsJson(context: ApiContext): string {
  return `{${[...agentMetrics(context)].map(([name, value]) => `${quote(name)}:${jsonDouble(value)}`).join(",")}}`;
}
