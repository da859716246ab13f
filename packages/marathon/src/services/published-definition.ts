import {
  isGuarded,
  restrictedHostPortsOf,
  restrictedIndexesOf,
  type ServiceDefinition,
  type ServiceListener,
  type ServiceRoute,
} from "@mesolite/api";
import { restrictedPortsLabel } from "@mesolite/base";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import type { App, Labels } from "../runspec/app/app.ts";
import { firstReplicaAliasOf, hasReplicas } from "../runspec/app/replica-names.ts";
import { servedDefinitionOf } from "../runspec/service/claims.ts";
import { endpointPortsOf } from "../runspec/service/endpoint-ports.ts";
import { serviceDefinitionOf } from "../runspec/service/service-definition.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { claimIndexFor } from "./hand-over.ts";

/** Returns a service as the watchers get it. It has no names on a network that its policy does not allow. */
export function publishedDefinitionOf(state: MarathonState, app: App): ServiceDefinition {
  const served = servedDefinitionOf(claimIndexFor(state, app), app);
  if (!served.networks) return served;
  const { networks: _, ...rest } = served;
  const networks = joinedNetworks(state.config, app).map(({ id, aliases }) => ({ id, aliases }));
  // With one replica, the alias keeps leading to the virtual IP, which clients may cache across restarts.
  const replicaAlias = hasReplicas(app) && (app.instances > 1 || app.onEveryAgent) ? firstReplicaAliasOf(app) : undefined;
  return networks.length > 0 ? { ...rest, networks, ...(replicaAlias && { replicaAlias }) } : rest;
}

/** Returns the label that makes the agent close a new task's restricted ports. The rules are those of the app's current version. */
export function restrictedPortLabels(state: MarathonState, launched: App, hostPorts: readonly number[]): Labels | undefined {
  const app = state.root.apps.get(launched.id);
  if (!app || restrictedIndexesOf(serviceDefinitionOf(app)).length === 0) return undefined;
  const ports = restrictedHostPortsOf(publishedDefinitionOf(state, app), endpointPortsOf(app, launched, hostPorts));
  return ports.length > 0 ? { [restrictedPortsLabel]: ports.join(" ") } : undefined;
}

/** A watcher that ignores access rules keeps a guarded route without instances, so that a broader route does not serve its requests either. */
export function withGuardedPorts(service: ServiceDefinition): ServiceDefinition {
  const { routes, listeners, extendedListeners } = service;
  if (!routes.some(isGuarded) && !listeners.some(isGuarded) && !extendedListeners?.some(isGuarded)) return service;
  const guard = <Rule extends ServiceRoute | ServiceListener>(rule: Rule): Rule =>
    isGuarded(rule) ? { ...rule, portIndex: -1, guardedPortIndex: rule.portIndex } : rule;
  return {
    ...service,
    routes: routes.map(guard),
    listeners: listeners.map(guard),
    ...(extendedListeners && { extendedListeners: extendedListeners.map(guard) }),
  };
}
