import type { ServiceEndpoint } from "@mesolite/api";
import { type Instance, isUnreachable } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";

/**
 * Returns the app or pod that defines a service. A deleted app keeps its service until its last instance is gone. Job runs have
 * no service.
 */
export function serviceAppOf(state: MarathonState, id: string): App | undefined {
  const app = state.root.apps.get(id);
  if (app || state.instances.countOf(id) === 0 || state.jobs.runs.get(id)) return app;
  const deletedBy = ({ apps }: RootChange): App | undefined =>
    apps[id]?.after === null ? (apps[id].before ?? undefined) : undefined;
  const changes = [...state.rootVersions, ...state.deployments.ofApp(id).map(({ plan }) => plan)].map(({ change }) => change);
  return changes.map(deletedBy).findLast((deleted) => deleted !== undefined) ?? state.services.published.get(id)?.app;
}

/** Returns the definition that an instance of the service `app` was launched from. */
export function launchedAppOf(state: MarathonState, app: App, instance: Instance): App {
  // The versions of a deleted app are gone, even if an app with the same ID has been created since.
  const launched = definitionOf(state, instance);
  if (launched?.version === instance.runSpecVersion || app.version === instance.runSpecVersion) return launched ?? app;
  const isLaunched = (one: App | null | undefined): boolean => one?.versionInfo.lastConfigChangeAt === instance.configVersion;
  if (isLaunched(app)) return app;
  return state.rootVersions.map(({ change }) => change.apps[app.id]?.before).findLast(isLaunched) ?? app;
}

/** Returns the state of an instance that has a live task. */
export function endpointStateOf(state: MarathonState, app: App, instance: Instance): ServiceEndpoint["state"] {
  if (isUnreachable(instance)) return "unreachable";
  if (instance.goal !== "Running" || isBeingKilled(state.kills, instance)) return "draining";
  return stateByChecks(state, app, instance);
}

/** Whether a watcher may be using an instance that is about to be killed. */
export function mayHaveTraffic(state: MarathonState, app: App, instance: Instance): boolean {
  if (instance.condition !== "Running") return false;
  const published = state.services.published.get(app.id)?.endpoints.get(instance.id);
  return published?.state === "serving" || stateByChecks(state, app, instance) === "serving";
}

function stateByChecks(state: MarathonState, app: App, instance: Instance): ServiceEndpoint["state"] {
  if (instance.condition !== "Running") return "starting";
  if (instance.healthy === false) return "unhealthy";
  const record = state.services.records.get(instance.id);
  const hasPassed = instance.healthy === true || record?.wasHealthy === true;
  if (!hasPassed && launchedAppOf(state, app, instance).healthChecks.length > 0) return "starting";
  return record?.pendingReadiness ? "notReady" : "serving";
}
