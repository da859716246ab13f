/** The rules for definitions with `autoscale`: which are valid, and which instance count they get. */
import { type Autoscale, autoscaleMetricNames } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import { violation, type Violation } from "../failure.ts";
import { podOf } from "../pod/pod.ts";
import { serviceDefinitionOf } from "../service/service-definition.ts";
import type { App } from "./app.ts";
import { hasExternalVolume } from "./external-volumes.ts";
import { isSingleInstance } from "./normalise-app.ts";
import { isResident } from "./resident.ts";

export function withinLimits({ minInstances, maxInstances }: Autoscale, instances: number): number {
  return Math.min(maxInstances, Math.max(minInstances, instances));
}

/** Returns the same version of an app or pod with another instance count. */
export function withInstances(app: App, instances: number): App {
  if (app.instances === instances) return app;
  return app.pod ? { ...app, instances, pod: podOf({ ...app, instances }) } : { ...app, instances };
}

/**
 * Returns a submitted or restored definition with the count that the autoscaler has chosen, so that an update does not undo its
 * work. The definition's own count applies only to a new or suspended app, or if it is 0.
 */
export function withAutoscaledCount(app: App, present: App | undefined): App {
  if (!app.autoscale || app.instances === 0) return app;
  const hasCount = present !== undefined && present.instances > 0 && !present.onEveryAgent;
  return withInstances(app, withinLimits(app.autoscale, hasCount ? present.instances : app.instances));
}

/** Returns the groups of the proxies that can count requests for an app. */
export function httpProxyGroupsOf(app: App): readonly string[] {
  const { routes, listeners, extendedListeners = [] } = serviceDefinitionOf(app);
  return [...routes, ...[...listeners, ...extendedListeners].filter(({ mode }) => mode === "http")].flatMap(
    ({ groups }) => groups,
  );
}

export function validateAutoscale(app: App): Violation[] {
  const { autoscale, instances, upgradeStrategy } = app;
  if (!autoscale) return [];
  const conflict = conflictOf(app);
  if (conflict !== undefined) return [violation("/autoscale", `cannot be combined with ${conflict}`)];
  const { minInstances, maxInstances } = autoscale;
  const found: Violation[] = [];
  const add = (path: string, message: string): void => void found.push(violation(path, message));
  if (autoscaleMetricNames.every((name) => autoscale[name] === undefined))
    add("/autoscale", `needs a target: set at least one of ${autoscaleMetricNames.join(", ")}`);
  if (minInstances > maxInstances) add("/autoscale/maxInstances", `must not be less than minInstances (${minInstances})`);
  else if (instances !== 0 && instances !== withinLimits(autoscale, instances))
    add(
      "/instances",
      `got ${instances}, but autoscale allows ${minInstances} to ${maxInstances} instances. Change its minInstances or maxInstances, or scale to 0 to suspend the app`,
    );
  const canaries = upgradeStrategy.canary?.instances ?? 0;
  if (minInstances <= canaries)
    add(
      "/autoscale/minInstances",
      `must be greater than the number of canaries (${canaries}). Otherwise an update at low load would replace all instances without a promotion`,
    );
  if (autoscale.memPercent !== undefined && app.mem === 0)
    add("/autoscale/memPercent", "is a percentage of mem, so mem must be greater than 0");
  if (autoscale.requestsPerSecond !== undefined && httpProxyGroupsOf(app).length === 0)
    add(
      "/autoscale/requestsPerSecond",
      'needs an HTTP route, because the proxies count the requests. Add an expose entry with a host, or with a listenPort and "mode": "http"',
    );
  return found;
}

function conflictOf(app: App): string | undefined {
  if (app.onEveryAgent) return "onEveryAgent, which runs one instance per matching agent";
  // The image of a Compose service decides whether it has volumes.
  if (isResident(app) && !isComposeService(app))
    return "persistent volumes, because scaling down would take the data of an instance offline. Scale the app manually";
  if (hasExternalVolume(app.container ?? {})) return "an external volume, which only one instance can use";
  return isSingleInstance(app.labels) ? "the label MARATHON_SINGLE_INSTANCE_APP" : undefined;
}
