/**
 * A claim is a host and path, or a listen port, that an app wants from the proxies. Validation rejects a new claim that another
 * app has. Conflicts still arise from definitions that were stored earlier, imported or restored by a rollback. The claimant with
 * the smallest ID then holds the claim, so that the result depends only on the definitions.
 */
import type { ServiceDefinition } from "@mesolite/api";
import type { App } from "../app/app.ts";
import { deploymentGroupOf, hasHaproxyLabels } from "./haproxy-labels.ts";
import { claimKeyOf, type DerivedService, derivedServiceOf, serviceDefinitionOf } from "./service-definition.ts";

/** The parts of a root group that decide who holds a claim. */
interface ClaimIndex {
  readonly apps: ReadonlyMap<string, App>;
  readonly tally: { readonly claims: ReadonlyMap<string, readonly string[]> };
}

const noClaims: DerivedService["claims"] = new Map();

export function claimsOf(app: App): DerivedService["claims"] {
  return app.expose !== undefined || hasHaproxyLabels(app) ? derivedServiceOf(app).claims : noClaims;
}

export function listenerKey(port: number): string {
  return claimKeyOf({ port });
}

/** The two colours of a blue-green deployment of marathon-lb share their claims. */
export function sharesClaims(a: App, b: App): boolean {
  return deploymentGroupOf(a) !== undefined && deploymentGroupOf(a) === deploymentGroupOf(b);
}

/** Returns the claims of an app that another app holds, each with the ID of that app. */
export function lostClaimsOf(root: ClaimIndex, app: App): ReadonlyMap<string, string> {
  const lost = new Map<string, string>();
  for (const key of claimsOf(app).keys()) {
    const holder = root.apps.get(root.tally.claims.get(key)?.[0] ?? app.id);
    if (holder && holder.id !== app.id && !sharesClaims(holder, app)) lost.set(key, holder.id);
  }
  return lost;
}

const withoutLostClaims = new WeakMap<App, { readonly lost: string; readonly definition: ServiceDefinition }>();

/**
 * Returns the service of an app without the routes and listeners that another app holds. The result is the same object as long
 * as the app and its lost claims are unchanged.
 */
export function servedDefinitionOf(root: ClaimIndex, app: App): ServiceDefinition {
  const wanted = serviceDefinitionOf(app);
  const lostClaims = lostClaimsOf(root, app);
  if (lostClaims.size === 0) return wanted;
  const lost = [...lostClaims.keys()].join(" ");
  const cached = withoutLostClaims.get(app);
  if (cached?.lost === lost) return cached.definition;
  const definition = {
    ...wanted,
    routes: wanted.routes.filter((route) => !lostClaims.has(claimKeyOf(route))),
    listeners: wanted.listeners.filter((listener) => !lostClaims.has(claimKeyOf(listener))),
  };
  withoutLostClaims.set(app, { lost, definition });
  return definition;
}

/**
 * Returns the IDs of the other apps in `root` that have a claim of this definition. When an app changes, `servedDefinitionOf` may
 * also change for the rivals of its old and its new definition.
 */
export function rivalsOf(root: ClaimIndex, app: App): ReadonlySet<string> {
  const rivals = new Set([...claimsOf(app).keys()].flatMap((key) => root.tally.claims.get(key) ?? []));
  rivals.delete(app.id);
  return rivals;
}
