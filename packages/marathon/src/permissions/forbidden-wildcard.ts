/**
 * Limits wildcard certificates from ACME to the domains that a policy lists. The CA validates them with the administrator's DNS
 * credentials, so an absent `hosts` rule, which allows any route, grants none.
 */
import { appPolicyOf, grantText } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { serviceDefinitionOf } from "../runspec/service/service-definition.ts";
import { allowsRoute } from "./forbidden-claims.ts";

/** An app that has lost its grant can still be changed, but its certificate is not renewed. */
export function forbiddenWildcard(
  config: MarathonConfig,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  if (!after) return undefined;
  const existing = wildcardsOf(before);
  for (const [key, host] of wildcardsOf(after)) {
    const denial = existing.has(key) ? undefined : wildcardDenial(config, after.id, host);
    if (denial)
      return { kind: "forbidden", message: `'${after.id}' is not allowed: it needs a wildcard certificate, but ${denial}` };
  }
  return undefined;
}

/** Returns why an app may not have the certificate of a host such as `*.example.com`. */
export function wildcardDenial({ acls }: MarathonConfig, appId: string, host: string): string | undefined {
  const found = appPolicyOf(acls, appId);
  if (!found) return undefined;
  const { hosts, unrestricted, team } = found.policy;
  if (hosts?.some((entry) => allowsRoute(entry, { host, path: "/" })) ?? unrestricted) return undefined;
  const owner = team === undefined ? "the app" : `the team ${team}`;
  return `${host} is not granted to ${owner}. ${grantText(found, "hosts", host.replace("*", "%"))}`;
}

/** The key includes the proxy groups, because they receive the private key. */
function wildcardsOf(app: App | null | undefined): ReadonlyMap<string, string> {
  const routes = app?.expose === undefined ? [] : serviceDefinitionOf(app).routes;
  const wildcards = routes.filter(({ host, tls }) => tls?.acme && host.startsWith("*"));
  return new Map(wildcards.map(({ host, groups }) => [`${host} ${groups.join()}`, host]));
}
