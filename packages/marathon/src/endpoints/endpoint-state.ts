import type { ServiceEndpoint } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { type Instance, isUnreachable } from "../model/instance.ts";
import { provenAtMs } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { outcomeBeside, sidecarsOf, stopsFirst } from "../state/sidecars.ts";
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
  const own = stateByChecks(state, app, instance);
  return own === "serving" && lacksSidecars(state, app, instance) ? "notReady" : own;
}

/** As in Compose, a health check does not close a published port, because the check itself may be what is broken. */
export function isFallback(app: App, { condition }: Instance, endpointState: ServiceEndpoint["state"]): boolean {
  return condition === "Running" && (endpointState === "starting" || endpointState === "unhealthy") && isComposeService(app);
}

/** An instance is compared with this many others, so that the work for an app grows only linearly. */
const maxCompared = 8;

/**
 * Whether another serving instance has more working sidecars. A sidecar may listen on the owner's ports, so that instance gets the
 * traffic. A sidecar that fails everywhere does not take its owner out of service.
 * @param nowMs if set, a sidecar without checks must also have run for a moment
 */
export function lacksSidecars(state: MarathonState, app: App, instance: Instance, nowMs = Infinity): boolean {
  if (!state.root.tally.sidecars.has(app.id)) return false;
  // A sidecar that stops first can join a new instance only after the old one has gone.
  const sidecars = sidecarsOf(state, app.id).filter((one) => one.instances > 0 && one.lifecycle !== "once" && !stopsFirst(one));
  const countBeside = (owner: Instance): number => sidecars.filter((one) => worksBeside(state, one, owner, nowMs)).length;
  const own = countBeside(instance);
  if (own === sidecars.length) return false;
  return state.instances
    .ofApp(app.id)
    .slice(0, maxCompared)
    .some((other) => isServing(state, app, other) && countBeside(other) > own);
}

/** Whether a sidecar has passed its checks beside an instance of its owner, or has completed there. */
export function worksBeside(state: MarathonState, sidecar: App, owner: Instance, nowMs: number): boolean {
  const works = (one: Instance): boolean =>
    one.appId === sidecar.id &&
    one.ownerTaskId === owner.task?.id &&
    isServing(state, sidecar, one) &&
    provenAtMs(sidecar, one) <= nowMs;
  return outcomeBeside(state, sidecar, owner) === "complete" || state.instances.onAgent(owner.agent?.agentId ?? "").some(works);
}

function isServing(state: MarathonState, app: App, instance: Instance): boolean {
  return (
    instance.goal === "Running" && !isBeingKilled(state.kills, instance) && stateByChecks(state, app, instance) === "serving"
  );
}

/** Whether a watcher may be using an instance that is about to be killed. */
export function mayHaveTraffic(state: MarathonState, app: App, instance: Instance): boolean {
  if (instance.condition !== "Running") return false;
  const published = state.services.published.get(app.id)?.endpoints.get(instance.id);
  return published?.state === "serving" || published?.isFallback === true || stateByChecks(state, app, instance) === "serving";
}

function stateByChecks(state: MarathonState, app: App, instance: Instance): ServiceEndpoint["state"] {
  if (instance.condition !== "Running") return "starting";
  if (instance.healthy === false) return "unhealthy";
  const record = state.services.records.get(instance.id);
  const hasPassed = instance.healthy === true || record?.wasHealthy === true;
  if (!hasPassed && launchedAppOf(state, app, instance).healthChecks.length > 0) return "starting";
  return record?.pendingReadiness ? "notReady" : "serving";
}
