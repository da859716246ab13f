/** The REST routes that show services. Apache Marathon has no such routes. */
import type { ServiceList, ServiceResponse, ServiceStatus, ServiceWatcherList } from "@mesolite/api";
import { diagnoseTraffic } from "../explain/traffic-problems.ts";
import { type CanView, forbiddenToWatch, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { endpointOf, weightsOf } from "../services/endpoints-of.ts";
import { publishedDefinitionOf } from "../services/published-definition.ts";
import { type Watchers, watchersOf } from "../services/service-addresses.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import { getPortPlan } from "./port-plan.ts";
import type { Read } from "./request.ts";
import { refusalResponse } from "./responses.ts";

/** `?app=` restricts the list to one app, pod or group. */
const listServices: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const scope = absoluteId(request.query["app"]?.[0] ?? "/");
  const { apps } = state.root;
  const ids = [...apps.keys()].filter((id) => isWithin(id, scope) && canView(id)).sort();
  const watchers = watchersOf(state.services);
  const pieces = arrayPieces(ids, (id) => servicePieces(state, apps.get(id)!, canView, watchers));
  return { status: 200, body: objectPieces<ServiceList>("services", pieces) };
};

export const getService: Read = (state, [path = ""], request) => {
  const id = absoluteId(path);
  const app = state.root.apps.get(id);
  if (!app) return refusalResponse({ kind: "notFound", code: "serviceNotFound", message: `Service '${id}' does not exist` });
  const pieces = servicePieces(state, app, viewOf(state, request), watchersOf(state.services));
  return { status: 200, body: objectPieces<ServiceResponse>("service", pieces) };
};

/** The list describes the whole cluster, so it needs the same permission as reading the watch stream. */
const listServiceWatchers: Read = (state, _params, request) => {
  const refusal = forbiddenToWatch(state, request, undefined);
  if (refusal) return refusalResponse(refusal);
  const pieces = arrayPieces([...state.services.watchers.values()], ({ identity }) =>
    JSON.stringify({ ...identity, id: undefined }),
  );
  return { status: 200, body: objectPieces<ServiceWatcherList>("watchers", pieces) };
};

/** Yields one endpoint at a time, because a service can have thousands. */
function* servicePieces(state: MarathonState, app: App, canView: CanView, watchers: Watchers): Generator<string> {
  const head = { ...publishedDefinitionOf(state, app), ...diagnoseTraffic(state, app, canView, watchers) };
  const [instances, weights] = [state.instances.ofApp(app.id), weightsOf(state, app)];
  yield `${JSON.stringify(head satisfies Omit<ServiceStatus, "endpoints">).slice(0, -1)},"endpoints":[`;
  let separator = "";
  for (const instance of instances) {
    const endpoint = endpointOf(state, app, weights, instance);
    if (!endpoint) continue;
    yield separator + JSON.stringify(endpoint);
    separator = ",";
  }
  yield "]}";
}

export const serviceHandlers = {
  listServices: { read: listServices },
  planPorts: { read: getPortPlan },
  listServiceWatchers: { read: listServiceWatchers },
};
