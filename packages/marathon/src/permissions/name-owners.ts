/** Finds the teams that use each host name, virtual IP and DNS name. Ownership is not stored: it follows from the definitions. */
import type { ServiceRoute } from "@mesolite/api";
import { toLabels } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import { hostnameOf } from "../runspec/path-id.ts";
import type { RootChange } from "../runspec/root.ts";
import { claimsOf } from "../runspec/service/claims.ts";
import type { AppAccess } from "../runspec/service/validate-claims.ts";
import { virtualIpsOf } from "../runspec/service/vip-labels.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface NameUse {
  readonly appId: string;
  /** The role of the app's policy. Undefined for an app outside all teams. */
  readonly team: string | undefined;
  /** Whether the caller may not change the app, and so must not take its traffic. */
  readonly isLocked: boolean;
  /** Whether the change that is being checked ends this use. */
  readonly isReleased: boolean;
}

export interface RouteUse extends NameUse {
  readonly route: ServiceRoute;
}

export interface NameOwners {
  readonly hosts: Map<string, RouteUse[]>;
  /** By `vipKeyOf`. */
  readonly vips: Map<string, NameUse[]>;
  readonly dnsNames: Map<string, NameUse[]>;
}

export function* nameOwnersOf(state: MarathonState, { canUpdate }: AppAccess, { apps }: RootChange): Sliced<NameOwners> {
  const owners: NameOwners = { hosts: new Map(), vips: new Map(), dnsNames: new Map() };
  // A name stays with its team until the deployment that removes it has finished, because a rollback would restore it.
  const replaced = [...state.deployments.values()].flatMap(({ plan }) => [
    ...Object.values(plan.change.apps).flatMap(({ before }) => before ?? []),
    ...Object.values(plan.proven ?? {}).flatMap((app) => app ?? []),
  ]);
  for (const app of [...state.root.apps.values(), ...replaced]) {
    const [routes, vips] = [routesOf(app), labelledVipsOf(app).map(vipKeyOf)];
    const isLocked = routes.length + vips.length > 0 && !canUpdate(app.id);
    const owner = { appId: app.id, team: teamRoleOf(state.config, app.id), isLocked };
    const next = apps[app.id]?.after;
    const kept = new Set(next ? [...routesOf(next).map(({ host }) => host), ...labelledVipsOf(next).map(vipKeyOf)] : []);
    const useOf = (name: string): NameUse => ({ ...owner, isReleased: next !== undefined && !kept.has(name) });
    for (const route of routes) add(owners.hosts, route.host, { ...useOf(route.host), route });
    for (const vip of vips) add(owners.vips, vip, useOf(vip));
    add(owners.dnsNames, hostnameOf(app.id), { ...owner, isReleased: next === null });
    yield 0.05 + (routes.length + vips.length) / 50;
  }
  return owners;
}

function add<T>(lists: Map<string, T[]>, key: string, value: T): void {
  const list = lists.get(key);
  if (list) list.push(value);
  else lists.set(key, [value]);
}

function routesOf(app: App): readonly ServiceRoute[] {
  return [...claimsOf(app).values()].flat().flatMap(({ value }) => ("host" in value ? value : []));
}

/** Returns the names and addresses in the `VIP_n` labels of an app. */
export function labelledVipsOf(app: App): readonly string[] {
  return portsOf(app).flatMap((port) => virtualIpsOf(port, []).flatMap(({ name, address }) => name ?? address ?? []));
}

/** The DNS server gives `/shop/db` and `ShopDB` the same virtual IP. */
export function vipKeyOf(vip: string): string {
  return toLabels(vip);
}
