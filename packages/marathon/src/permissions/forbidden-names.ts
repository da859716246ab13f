/** Keeps a team, or a caller who may change only a part of it, from taking the traffic of names that others use. */
import type { ServiceRoute } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { appPolicyOf, type FoundPolicy, grantText } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { hostnameOf, segmentsOf } from "../runspec/path-id.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import { claimsOf, newClaimsOf } from "../runspec/service/claims.ts";
import { type Claim, claimKeyOf } from "../runspec/service/service-definition.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { concealed, type Requester } from "./conceal.ts";
import { allowsRoute } from "./forbidden-claims.ts";
import { labelledVipsOf, type NameOwners, nameOwnersOf, type NameUse, type RouteUse, vipKeyOf } from "./name-owners.ts";
import { accessOf } from "./permissions.ts";

/** What a changed definition wants, and did not have before. */
interface NewNames {
  readonly claims: readonly Claim[];
  readonly certificates: readonly Claim[];
  readonly vips: readonly string[];
  readonly dnsNames: readonly string[];
}

/** Checks the apps whose policy has a `role`. Only new names are checked, so teams keep what they already share. */
export function* forbiddenNames(state: MarathonState, caller: Requester, change: RootChange): Sliced<Forbidden | undefined> {
  let owners: NameOwners | undefined;
  for (const { before, after } of Object.values(change.apps)) {
    const found = after && appPolicyOf(state.config.acls, after.id);
    if (!after || found?.policy.role === undefined) continue;
    const names = newNamesOf(state.root, before, after);
    yield 0.2 + claimsOf(after).size / 50;
    if (Object.values(names).flat().length === 0) continue;
    owners ??= yield* nameOwnersOf(state, accessOf(state, caller), change);
    const reason = yield* takenName(owners, found, names);
    if (reason === undefined) continue;
    const message = `'${after.id}' is not allowed: ${reason}`;
    return concealed(state, caller, "this change", after.id, { kind: "forbidden", message });
  }
  return undefined;
}

/** Says why a team cannot have a new claim, because of the names that others use. */
export function* takenClaim(owners: NameOwners, found: FoundPolicy, claim: Claim): Sliced<string | undefined> {
  return yield* takenName(owners, found, { claims: [claim], certificates: [], vips: [], dnsNames: [] });
}

function newNamesOf(root: Root, before: App | null, after: App): NewNames {
  const vips = new Set(before ? labelledVipsOf(before) : []);
  const hasNewCertificate = ({ value }: Claim): boolean =>
    "host" in value &&
    value.tls !== undefined &&
    !(before && claimsOf(before).get(claimKeyOf(value)))?.some(
      (old) => "host" in old.value && isSameJson(old.value.tls, value.tls),
    );
  return {
    claims: newClaimsOf(before, after).filter(({ value }) => "host" in value || value.passesTls),
    certificates: [...claimsOf(after).values()].flat().filter(hasNewCertificate),
    vips: labelledVipsOf(after).filter((vip) => !vips.has(vip)),
    dnsNames: !before && mayShareDnsName(root, after.id) ? [hostnameOf(after.id)] : [],
  };
}

/** IDs in different top-level groups have the same DNS name only if one of the groups has a dot, as in `/db.shop` and `/shop/db`. */
function mayShareDnsName({ apps, groups }: Root, id: string): boolean {
  const labels = hostnameOf(id).split(".");
  const tops = labels.map((_, index) => labels.slice(index).join("."));
  return tops.some((top) => top !== segmentsOf(id)[0] && (apps.has(`/${top}`) || groups.has(`/${top}`)));
}

/** Whether the claimant may take traffic from a use. */
type IsOwn = (use: NameUse) => boolean;

function* takenName({ hosts, vips, dnsNames }: NameOwners, found: FoundPolicy, names: NewNames): Sliced<string | undefined> {
  const { role: team = "", shared_hosts = [], virtual_ips = [] } = found.policy;
  // A name that an administrator has shared opens the uses of other teams, but not those of the team's other projects.
  const ownIf =
    (isShared: boolean): IsOwn =>
    (use) =>
      use.team === team ? !use.isLocked : isShared;
  const ownOn = (route: Pick<ServiceRoute, "host" | "path">): IsOwn =>
    ownIf(shared_hosts.some((entry) => allowsRoute(entry, route)));
  const ownerText = (use: NameUse): string =>
    use.team === team ? "a project that you may not change" : use.team ? `the team ${use.team}` : "an app outside the team";
  const remedy = (use: NameUse, entry: string): string =>
    use.team === team ? "A user who may change both projects can deploy this" : grantText(found, "shared_hosts", entry);
  for (const { value, field } of names.claims) {
    const ofAllHosts = "port" in value && soleRival(hosts.get("*"), ownOn({ host: "*", path: "/" }));
    if (ofAllHosts)
      return `${field} claims HTTPS for all hosts without a route, but the host * belongs to ${ownerText(ofAllHosts)}. ${remedy(ofAllHosts, "*")}`;
    if (!("host" in value)) continue;
    const rival = yield* rivalOfRoute(hosts, ownOn(value), value);
    if (!rival) continue;
    const entry = value.host + (value.path === "/" ? "" : value.path);
    const host =
      rival.route.host === value.host || !value.host.startsWith("*") ? `the host ${rival.route.host}` : "a host that it matches";
    return `${field} claims ${claimKeyOf(value)}, but ${host} belongs to ${ownerText(rival)}. Choose another host name. ${remedy(rival, entry)}`;
  }
  for (const { value, field } of names.certificates) {
    if (!("host" in value)) continue;
    const rival =
      rivalOfCertificate(hosts.get(value.host) ?? [], ownIf(false), value) ??
      (yield* rivalBelow(hosts, ownOn({ ...value, path: "/" }), value, (uses) => !uses.some(({ route }) => route.tls)));
    if (rival)
      return `${field} sets a certificate for ${value.host}, but that would change the certificate of a host that belongs to ${ownerText(rival)}. Remove "tls" from the route`;
    yield (hosts.get(value.host)?.length ?? 0) / 100;
  }
  for (const vip of names.vips) {
    const rival = soleRival(vips.get(vipKeyOf(vip)), ownIf(virtual_ips.includes(vip)));
    if (rival)
      return `a VIP label claims ${vip}, but this virtual IP belongs to ${ownerText(rival)}. Choose another one, or use clusterPort`;
  }
  for (const name of names.dnsNames) {
    const rival = soleRival(dnsNames.get(name), ownIf(false));
    if (rival) return `its DNS name ${name} belongs to ${ownerText(rival)}. Choose another ID`;
  }
  return undefined;
}

function isRival(use: NameUse | undefined, isOwn: IsOwn): boolean {
  return use !== undefined && !isOwn(use) && !use.isReleased;
}

/** Returns another owner of a name that the claimant does not use yet. */
function soleRival<Use extends NameUse>(uses: readonly Use[] | undefined, isOwn: IsOwn): Use | undefined {
  return uses?.some(isOwn) ? undefined : uses?.find((use) => isRival(use, isOwn));
}

/** The host `*` is the default for all names, so it owns none but itself. */
function* rivalOfRoute(hosts: NameOwners["hosts"], isOwn: IsOwn, route: ServiceRoute): Sliced<RouteUse | undefined> {
  const same = hosts.get(route.host) ?? [];
  const above = route.host.startsWith("*") || !route.host.includes(".") ? [] : (hosts.get(wildcardOf(route.host)) ?? []);
  const owner = soleRival(same.length > 0 ? same : above, isOwn);
  if (owner) return owner;
  // On a host that teams share, each keeps the paths that it serves.
  for (const group of route.groups) {
    const serving = servingUse(same.length > 0 ? same : above, route.path, group);
    if (isRival(serving, isOwn)) return serving;
    yield (same.length + above.length) / 100;
  }
  const takesDomain = route.host !== "*" && same.length === 0;
  // A proxy passes a request that no route of its host matches to the wildcards.
  return yield* rivalBelow(hosts, isOwn, route, (uses) => takesDomain || !servingUse(uses, route.path));
}

/** Returns another owner of a host that a wildcard route matches and affects. */
function* rivalBelow(
  hosts: NameOwners["hosts"],
  isOwn: IsOwn,
  { host: wildcard }: ServiceRoute,
  isAffected: (uses: readonly RouteUse[]) => boolean,
): Sliced<RouteUse | undefined> {
  if (!wildcard.startsWith("*")) return undefined;
  for (const [host, uses] of hosts) {
    const rival = host !== wildcard && (wildcard === "*" || wildcardOf(host) === wildcard) ? soleRival(uses, isOwn) : undefined;
    if (rival && isAffected(uses)) return rival;
    yield uses.length / 100;
  }
  return undefined;
}

function wildcardOf(host: string): string {
  return host.replace(/^[^.]+/, "*");
}

/** Returns the route that gets the requests for a path: the longest match, and then the smallest ID, as in `claims.ts`. */
function servingUse(uses: readonly RouteUse[], path: string, group?: string): RouteUse | undefined {
  return uses
    .filter(({ route }) => route.path === "/" || `${path}/`.startsWith(`${route.path}/`))
    .filter(({ route }) => group === undefined || route.groups.includes(group))
    .sort((a, b) => b.route.path.length - a.route.path.length || (a.appId < b.appId ? -1 : 1))[0];
}

/**
 * The certificate of a shared host belongs to the team that serves its root path, and to the teams that provide one. Any team may
 * ask for the certificate that the host already has.
 */
function rivalOfCertificate(uses: readonly RouteUse[], isOwn: IsOwn, { tls }: ServiceRoute): RouteUse | undefined {
  if (uses.some(({ route }) => isSameJson(route.tls, tls))) return undefined;
  const owners = uses.filter(({ route }) => route.path === "/" || route.tls?.secret !== undefined);
  const secured = uses.filter(({ route }) => route.tls);
  return soleRival(
    [owners, secured, uses].find(({ length }) => length > 0),
    isOwn,
  );
}
