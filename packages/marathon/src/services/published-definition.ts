import { isGuarded, type ServiceDefinition, type ServiceListener, type ServiceRoute } from "@mesolite/api";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { servedDefinitionOf } from "../runspec/service/claims.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { claimIndexFor } from "./hand-over.ts";

/** Returns a service as the watchers get it. It has no names on a network that its policy does not allow. */
export function publishedDefinitionOf(state: MarathonState, app: App): ServiceDefinition {
  const served = servedDefinitionOf(claimIndexFor(state, app), app);
  if (!served.networks) return served;
  const { networks: _, ...rest } = served;
  const networks = joinedNetworks(state.config, app).map(({ id, aliases }) => ({ id, aliases }));
  return networks.length > 0 ? { ...rest, networks } : rest;
}

/** An older proxy keeps a guarded route without instances, so that a broader route does not serve its requests either. */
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
