import type { Sliced } from "../slices.ts";
import type { App } from "./app/app.ts";
import { servicePortsOf } from "./app/app-ports.ts";
import { volumeNamesOf } from "./app/named-mounts.ts";
import { LayeredMap } from "./layered-map.ts";
import { LazyClaims, withClaimant } from "./lazy-claims.ts";
import { claimsOf } from "./service/claims.ts";

/**
 * Totals over all apps, which are needed for every change to the root group. They are updated incrementally, because scanning ten
 * thousand apps for each change would be too slow.
 */
export interface RootTally {
  /** The number of apps and groups that have dependencies. */
  readonly dependants: number;
  /** The number of apps in each role. */
  readonly roles: ReadonlyMap<string, number>;
  /** The number of apps that use each service port. */
  readonly servicePorts: ReadonlyMap<number, number>;
  /** The IDs of the apps and pods that mount each named volume, in sorted order. */
  readonly volumeUsers: ReadonlyMap<string, readonly string[]>;
  /** The IDs of the sidecars of each app, in sorted order. */
  readonly sidecars: ReadonlyMap<string, readonly string[]>;
  /** The IDs of the apps that make each claim, in sorted order. See `claims.ts`. */
  readonly claims: ReadonlyMap<string, readonly string[]>;
  /** Prepares `claims` in slices. Otherwise the first read of `claims` does all of that work. */
  readonly indexClaims: () => Sliced<void>;
}

type Counts = Omit<RootTally, "claims" | "indexClaims">;

interface Sides<T> {
  readonly before: T | null;
  readonly after: T | null;
}

/** A group or an app. */
interface Dependant {
  readonly dependencies: readonly string[];
}

interface Change {
  readonly apps: Readonly<Record<string, Sides<App>>>;
  readonly groups: Readonly<Record<string, Sides<Dependant>>>;
}

const nothing: Counts = { dependants: 0, roles: new Map(), servicePorts: new Map(), volumeUsers: new Map(), sidecars: new Map() };

export function tallyOf(apps: readonly App[], groups: Iterable<Dependant>): RootTally {
  const added = <T>(items: Iterable<T>): { before: null; after: T }[] => Array.from(items, (after) => ({ before: null, after }));
  const claims = new LazyClaims(apps);
  return { ...counted(nothing, added(apps), added(groups)), claims, indexClaims: claims.index.bind(claims) };
}

export function tallyAfter(before: RootTally, change: Change): RootTally {
  const apps = Object.values(change.apps);
  return { ...before, ...counted(before, apps, Object.values(change.groups)), claims: claimsAfter(before.claims, apps) };
}

function counted(tally: Counts, apps: readonly Sides<App>[], groups: readonly Sides<Dependant>[]): Counts {
  const roles = new LayeredMap(tally.roles);
  const servicePorts = new LayeredMap(tally.servicePorts);
  const sidecars = new LayeredMap(tally.sidecars);
  const volumeUsers = new LayeredMap(tally.volumeUsers);
  for (const { before, after } of apps) {
    if (before) {
      add(roles, before.role, -1);
      for (const port of servicePortsOf(before)) add(servicePorts, port, -1);
      for (const name of volumeNamesOf(before)) removeClaimant(volumeUsers, name, before.id);
      if (before.sidecar) removeClaimant(sidecars, before.sidecar.of, before.id);
    }
    if (after) {
      add(roles, after.role, 1);
      for (const port of servicePortsOf(after)) add(servicePorts, port, 1);
      for (const name of volumeNamesOf(after)) volumeUsers.set(name, withClaimant(volumeUsers.get(name), after.id));
      if (after.sidecar) sidecars.set(after.sidecar.of, withClaimant(sidecars.get(after.sidecar.of), after.id));
    }
  }
  const dependants = [...apps, ...groups].reduce(
    (sum, { before, after }) => sum + depends(after) - depends(before),
    tally.dependants,
  );
  return { dependants, roles, servicePorts, volumeUsers, sidecars };
}

function claimsAfter(previous: RootTally["claims"], apps: readonly Sides<App>[]): RootTally["claims"] {
  const claims = new LayeredMap(previous);
  for (const { before, after } of apps) {
    if (before) for (const key of claimsOf(before).keys()) removeClaimant(claims, key, before.id);
    if (after) for (const key of claimsOf(after).keys()) claims.set(key, withClaimant(claims.get(key), after.id));
  }
  return claims;
}

function removeClaimant(claims: LayeredMap<string, readonly string[]>, key: string, appId: string): void {
  const others = (claims.get(key) ?? []).filter((id) => id !== appId);
  if (others.length === 0) claims.delete(key);
  else claims.set(key, others);
}

function add<K>(counts: LayeredMap<K, number>, key: K, amount: number): void {
  const count = (counts.get(key) ?? 0) + amount;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

function depends(one: Dependant | null): number {
  return one && one.dependencies.length > 0 ? 1 : 0;
}
