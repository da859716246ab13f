/**
 * A claim is a host and path, or a listen port, that an app wants from the proxies of some groups. Validation rejects a new claim
 * that another app has in one of those groups. Conflicts still arise from definitions that were stored earlier, imported or restored by
 * a rollback. In each group, the claimant with the smallest ID then holds the claim, so that the result depends only on the definitions.
 */
import { restrictedIndexesOf, type ServiceDefinition } from "@mesolite/api";
import type { App } from "../app/app.ts";
import { deploymentGroupOf, hasHaproxyLabels } from "./haproxy-labels.ts";
import {
  type Claim,
  claimKeyOf,
  type DerivedService,
  derivedServiceOf,
  outsideGroupsOf,
  serviceDefinitionOf,
} from "./service-definition.ts";

/** The parts of a root group that decide who holds a claim. */
export interface ClaimIndex {
  readonly apps: ReadonlyMap<string, App>;
  readonly tally: { readonly claims: ReadonlyMap<string, readonly string[]> };
}

const noClaims: DerivedService["claims"] = new Map();

export function claimsOf(app: App): DerivedService["claims"] {
  return app.expose !== undefined || hasHaproxyLabels(app) ? derivedServiceOf(app).claims : noClaims;
}

export function listenerKey(port: number): string {
  return claimKeyOf({ port, mode: "tcp" });
}

/** The two colours of a blue-green deployment of marathon-lb share their claims. */
export function sharesClaims(a: App, b: App): boolean {
  return deploymentGroupOf(a) !== undefined && deploymentGroupOf(a) === deploymentGroupOf(b);
}

/** Returns the proxy groups in which an app claims a host and path, or a port. */
export function claimedGroups(app: App, key: string): readonly string[] {
  return (
    claimsOf(app)
      .get(key)
      ?.flatMap(({ value }) => value.groups) ?? []
  );
}

/** Returns the claims of `app`, each with only the proxy groups in which `previous` did not have it. */
export function newClaimsOf(previous: App | null | undefined, app: App): readonly Claim[] {
  const existing = previous ? claimsOf(previous) : noClaims;
  // Other rules apply to a direct port: for example, it cannot share port 443 with the proxies.
  const alike = (key: string, { value, yields }: Claim): readonly Claim[] =>
    existing.get(key)?.filter((one) => "direct" in one.value === "direct" in value && (yields || !one.yields)) ?? [];
  return [...claimsOf(app)].flatMap(([key, claims]) =>
    claims.flatMap((claim) => outsideGroupsOf(alike(key, claim), claim) ?? []),
  );
}

/** Yields the IDs of the apps that have a claim, in order of precedence. */
function* claimantsOf(root: ClaimIndex, key: string): Generator<string> {
  const last: string[] = [];
  for (const id of root.tally.claims.get(key) ?? []) {
    const [first] = claimsOf(root.apps.get(id)!).get(key) ?? [];
    if (first?.yields) last.push(id);
    else yield id;
  }
  yield* last;
}

/** Returns the claims of an app that other apps hold: for each claim key, the ID of the holder by proxy group. */
export function lostClaimsOf(root: ClaimIndex, app: App): ReadonlyMap<string, ReadonlyMap<string, string>> {
  const lost = new Map<string, Map<string, string>>();
  for (const key of claimsOf(app).keys()) {
    let undecided: Set<string> | undefined;
    for (const id of claimantsOf(root, key)) {
      if (id === app.id || undecided?.size === 0) break;
      undecided ??= new Set(claimedGroups(app, key));
      const holder = root.apps.get(id)!;
      for (const group of claimedGroups(holder, key))
        if (undecided.delete(group) && !sharesClaims(holder, app))
          lost.set(key, (lost.get(key) ?? new Map<string, string>()).set(group, id));
    }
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
  const lost = [...lostClaims].map(([key, holders]) => `${key} ${[...holders.keys()].join()}`).join(" ");
  const cached = withoutLostClaims.get(app);
  if (cached?.lost === lost) return cached.definition;
  const held = <Rule extends Claim["value"]>(rule: Rule): Rule[] => {
    const groups = rule.groups.filter((group) => !lostClaims.get(claimKeyOf(rule))?.has(group));
    return groups.length === 0 ? [] : [{ ...rule, groups }];
  };
  const restrictedPorts = restrictedIndexesOf(wanted);
  const definition = {
    ...wanted,
    ...(restrictedPorts.length > 0 && { restrictedPorts }),
    routes: wanted.routes.flatMap(held),
    listeners: wanted.listeners.flatMap(held),
    ...(wanted.extendedListeners && { extendedListeners: wanted.extendedListeners.flatMap(held) }),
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
