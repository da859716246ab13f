/** Enforces the rules of `app_policies` that limit the hosts, listen ports and virtual IPs of a group. */
import { appPolicyOf, limitText } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { newClaimsOf } from "../runspec/service/claims.ts";
import { claimKeyOf } from "../runspec/service/service-definition.ts";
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
  const { hosts, listen_ports, virtual_ips } = found.policy;
  const denial = (subject: string, rule: "hosts" | "listen_ports" | "virtual_ips", value: string): Forbidden => ({
    kind: "forbidden",
    message: `'${after.id}' is not allowed: ${subject}, but ${limitText(found, rule, found.policy[rule] ?? [], value)}`,
  });
  for (const { value, field } of newClaimsOf(before, after)) {
    if ("host" in value) {
      if (hosts && !hosts.some((entry) => allowsRoute(entry, value)))
        return denial(`${field} claims ${claimKeyOf(value)}`, "hosts", value.host.replace("*", "%"));
    } else if (listen_ports && !listen_ports.some((entry) => allowsPort(entry, value.port)))
      return denial(`${field} claims the listen port ${value.port}`, "listen_ports", String(value.port));
  }
  if (!virtual_ips) return undefined;
  const existing = new Set(before ? labelledVipsOf(before) : []);
  const denied = labelledVipsOf(after).find((vip) => !existing.has(vip) && !virtual_ips.some((entry) => allowsVip(entry, vip)));
  return denied === undefined ? undefined : denial(`a VIP label claims ${denied}`, "virtual_ips", denied);
}

/** An entry is `HOST` or `HOST/PATH`. The host `%.DOMAIN` matches every name below the domain, including wildcards. */
export function allowsRoute(entry: string, { host, path }: { readonly host: string; readonly path: string }): boolean {
  const [pattern = "", ...segments] = entry.split("/");
  const prefix = segments.map((segment) => `/${segment}`).join("");
  const matchesHost = pattern.startsWith("%") ? host.endsWith(pattern.slice(1)) : host === pattern;
  return matchesHost && `${path}/`.startsWith(`${prefix}/`);
}

function allowsPort(entry: string, port: number): boolean {
  const [first = 0, last = first] = entry.split("-").map(Number);
  return entry === "%" || (port >= first && port <= last);
}

function allowsVip(entry: string, vip: string): boolean {
  return entry.endsWith("%") ? vip.startsWith(entry.slice(0, -1)) : vip === entry;
}
