/** Enforces the rules of `app_policies` that limit the hosts, listen ports and virtual IPs of a group. */
import { type ListenPorts, listenText } from "@mesolite/api";
import { appPolicyOf, type FoundPolicy, limitText } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { newClaimsOf } from "../runspec/service/claims.ts";
import { type Claim, claimKeyOf } from "../runspec/service/service-definition.ts";
import { labelledVipsOf } from "./name-owners.ts";

/**
 * Rejects a new claim that the policy does not allow. An app keeps the claims that it had before the rule existed. An absent rule
 * allows everything, because the labels of marathon-lb were accepted before these rules existed.
 */
export function forbiddenClaim(
  { acls }: MarathonConfig,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  const found = after && appPolicyOf(acls, after.id);
  if (!found) return undefined;
  const { virtual_ips } = found.policy;
  const denial = (subject: string, reason: string): Forbidden => ({
    kind: "forbidden",
    message: `'${after.id}' is not allowed: ${subject}, but ${reason}`,
  });
  for (const { value, field } of newClaimsOf(before, after)) {
    const reason = policyDenial(found, value);
    if (reason)
      return denial(`${field} claims ${"host" in value ? claimKeyOf(value) : `the listen port ${listenText(value)}`}`, reason);
  }
  if (!virtual_ips) return undefined;
  const existing = new Set(before ? labelledVipsOf(before) : []);
  const denied = labelledVipsOf(after).find((vip) => !existing.has(vip) && !virtual_ips.some((entry) => allowsVip(entry, vip)));
  return denied === undefined
    ? undefined
    : denial(`a VIP label claims ${denied}`, limitText(found, "virtual_ips", virtual_ips, denied));
}

/** Says why a policy forbids a claim. Port 443 receives all hosts without a route, so it also needs the host `*`. */
export function policyDenial(found: FoundPolicy, value: Claim["value"]): string | undefined {
  const { hosts, listen_ports } = found.policy;
  if ("port" in value && listen_ports && !allowsPorts(listen_ports, value))
    return limitText(found, "listen_ports", listen_ports, listenText({ ...value, address: undefined, mode: "tcp" }));
  const route = "host" in value ? value : value.passesTls && { host: "*", path: "/" };
  if (!route || !hosts || hosts.some((entry) => allowsRoute(entry, route))) return undefined;
  return limitText(found, "hosts", hosts, route.host.replace("*", "%"));
}

/** An entry is `HOST` or `HOST/PATH`. The host `%.DOMAIN` matches every name below the domain, including wildcards. */
export function allowsRoute(entry: string, { host, path }: { readonly host: string; readonly path: string }): boolean {
  const [pattern = "", ...segments] = entry.split("/");
  const prefix = segments.map((segment) => `/${segment}`).join("");
  const matchesHost = pattern.startsWith("%") ? host.endsWith(pattern.slice(1)) : host === pattern;
  return matchesHost && `${path}/`.startsWith(`${prefix}/`);
}

/** Returns the entries of `listen_ports` in ascending order. */
export function allowedPortRanges(entries: readonly string[]): readonly (readonly [first: number, last: number])[] {
  return entries
    .map((entry): [number, number] => {
      const [first = 0, last = first] = entry === "%" ? [0, 65_535] : entry.split("-").map(Number);
      return [first, last];
    })
    .sort(([a], [b]) => a - b);
}

function allowsPorts(entries: readonly string[], { port, lastPort = port }: ListenPorts): boolean {
  return (
    allowedPortRanges(entries).reduce((next, [first, last]) => (first <= next ? Math.max(next, last + 1) : next), port) > lastPort
  );
}

function allowsVip(entry: string, vip: string): boolean {
  return entry.endsWith("%") ? vip.startsWith(entry.slice(0, -1)) : vip === entry;
}
