/** Compares the changed services and instances with what the watchers have been sent, and emits the difference. */
import { isSameJson } from "@mesolite/base";
import { listenersOf, type ServiceDefinition, type ServiceEndpoint } from "@mesolite/api";
import { recordHealth } from "../endpoints/endpoint-records.ts";
import { serviceAppOf } from "../endpoints/endpoint-state.ts";
import { rivalsOf } from "../runspec/service/claims.ts";
import { runSlice } from "../slices.ts";
import { markEndpointChanged, type PublishedService } from "../state/service-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { endpointOf, weightsOf } from "./endpoints-of.ts";
import { handOversOf } from "./hand-over.ts";
import { publishedDefinitionOf, withGuardedPorts } from "./published-definition.ts";

/** The work of one step, where an endpoint or a route costs 1. It takes a few milliseconds, and keeps each update small. */
const maxCost = 500;
const serviceCost = 3;
/** Marking this many instances for a later comparison costs 1. */
const marksPerCost = 20;

interface Change {
  readonly id: string;
  definition?: ServiceDefinition;
  readonly endpoints: ServiceEndpoint[];
  readonly removedEndpoints: string[];
}

/** The update that one step is building. */
interface Draft {
  readonly changes: Map<string, Change>;
  readonly removedServices: string[];
  /** The IDs of the services that this step has compared. */
  readonly compared: Set<string>;
  cost: number;
}

/** Starts to publish services. Does nothing if this term has started already. */
export function startPublishing({ state: { services, root, instances } }: Turn): void {
  if (services.phase !== "idle") return;
  services.phase = "syncing";
  for (const id of root.apps.keys()) services.changedServices.add(id);
  for (const id of instances.appIds()) services.changedServices.add(id);
}

/** Called when the policies have changed, which decide the networks of a service. */
export function republishNetworks({ state: { services } }: Turn): void {
  for (const [id, { definition }] of services.published) if (definition.networks) services.changedServices.add(id);
}

/** Indexes the claims of the recovered apps, one slice now and the others in later steps. */
export function startIndexingClaims(turn: Turn): void {
  turn.state.services.claimIndexing = turn.state.root.tally.indexClaims();
  continueIndexingClaims(turn);
}

export function continueIndexingClaims(turn: Turn): void {
  const { services } = turn.state;
  if (services.claimIndexing && !runSlice(services.claimIndexing)) continueLater(turn);
  else services.claimIndexing = undefined;
}

/** Requests another step for the unfinished work on services. */
export function continueLater(turn: Turn): void {
  setTimer(turn, "publish-services", turn.nowMs, { kind: "publishServices" });
}

export function publishServices(turn: Turn): void {
  const { services } = turn.state;
  const { changedServices, changedInstances } = services;
  if (services.claimIndexing) return;
  if (services.phase !== "syncing" && changedServices.size + changedInstances.size === 0) return;
  const draft: Draft = { changes: new Map(), removedServices: [], compared: new Set(), cost: 0 };
  // Services get only half of the budget, so that a change to thousands of definitions does not delay the endpoints.
  for (const id of changedServices) {
    if (draft.cost >= maxCost / 2) break;
    compareService(turn, draft, id);
  }
  for (const [instanceId, appId] of changedInstances) {
    if (!draft.compared.has(appId)) compareService(turn, draft, appId);
    compareEndpoint(turn, draft, appId, instanceId);
    if (++draft.cost >= maxCost) break;
  }
  const { changes, removedServices } = draft;
  if (changes.size + removedServices.length > 0) {
    const update = { type: "update", revision: ++services.revision, services: [...changes.values()], removedServices } as const;
    turn.effects.push({ kind: "updateServices", update });
  }
  if (changedServices.size + changedInstances.size > 0) continueLater(turn);
  else if (services.phase === "syncing") {
    services.phase = "synced";
    turn.effects.push({ kind: "servicesSynced" });
  }
}

function changeOf({ changes }: Draft, id: string): Change {
  const change = changes.get(id) ?? { id, endpoints: [], removedEndpoints: [] };
  changes.set(id, change);
  return change;
}

function compareService(turn: Turn, draft: Draft, id: string): void {
  const { state } = turn;
  const { services, root, instances } = state;
  services.changedServices.delete(id);
  draft.compared.add(id);
  draft.cost += serviceCost;
  const app = serviceAppOf(state, id);
  const before = services.published.get(id);
  if (app && !root.apps.has(id)) services.deletedApps.add(id);
  else services.deletedApps.delete(id);
  if (before?.app !== app || !root.apps.has(id)) {
    // If this app has claimed or released a route, another app may have lost or gained that route.
    for (const one of [before?.app, app]) for (const rival of one ? rivalsOf(root, one) : []) services.changedServices.add(rival);
  }
  if (!app) {
    if (services.published.delete(id)) draft.removedServices.push(id);
    return;
  }
  const [definition, weights] = [publishedDefinitionOf(state, app), weightsOf(state, app)];
  if (!isSameJson(before?.definition, definition)) {
    changeOf(draft, id).definition = withGuardedPorts(definition);
    draft.cost += definition.routes.length + listenersOf(definition).length;
    // Both sides of a hand-over are in one update, so that the proxies never close the port.
    for (const other of handOversOf(state, app).flatMap(({ from, to }) => [from.id, to.id]))
      if (!draft.compared.has(other)) compareService(turn, draft, other);
  }
  const keepsListeners = before && isSameJson(listenersOf(before.definition), listenersOf(definition));
  const listenersRevision = keepsListeners ? before.listenersRevision : services.revision + 1;
  const next: PublishedService = { app, definition, listenersRevision, weights, endpoints: before?.endpoints ?? new Map() };
  services.published.set(id, next);
  // The ports and weights of the endpoints depend on the app's configuration, but not on its instance count.
  const isSameConfig = before?.app.versionInfo.lastConfigChangeAt === app.versionInfo.lastConfigChangeAt;
  if (isSameConfig && isSameJson(before.weights, weights)) return;
  for (const instance of instances.ofApp(id)) markEndpointChanged(services, instance);
  draft.cost += Math.floor(instances.countOf(id) / marksPerCost);
}

function compareEndpoint(turn: Turn, draft: Draft, appId: string, instanceId: string): void {
  const { state } = turn;
  const { services } = state;
  const service = services.published.get(appId);
  const instance = state.instances.get(instanceId);
  const endpoint = service && instance && endpointOf(state, service.app, service.weights, instance);
  // The record is stored before the update is sent, so the next leader knows every endpoint that a watcher may be using.
  if (instance?.healthy === true && endpoint) recordHealth(turn, instance, true);
  services.changedInstances.delete(instanceId);
  const before = service?.endpoints.get(instanceId);
  if (!service) return;
  if (!isSameJson(before, endpoint)) {
    const change = changeOf(draft, appId);
    if (before && before.id !== endpoint?.id) change.removedEndpoints.push(before.id);
    if (endpoint) change.endpoints.push(endpoint);
    if (endpoint) service.endpoints.set(instanceId, endpoint);
    else service.endpoints.delete(instanceId);
  }
  const drain = state.kills.draining.get(instanceId);
  if (drain?.revision !== Infinity) return;
  // Watchers report only when an update has a draining endpoint, so it is sent again even if it has not changed.
  if (endpoint && isSameJson(before, endpoint)) changeOf(draft, appId).endpoints.push(endpoint);
  drain.revision = services.revision + 1;
}
