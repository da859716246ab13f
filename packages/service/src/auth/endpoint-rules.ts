import { aclPaths, type Acls, nearestRoute, refusalText, type RouteTable } from "@mesolite/http-api";
import { type HttpResponse, textResponse } from "@mesolite/net";
import type { Reloading } from "./reloading.ts";

/**
 * Authorizes an authenticated request, and returns an error response if it is denied.
 * @param path the decoded path, without the query
 */
export type EndpointRule = (path: string, principal: string | undefined) => HttpResponse | undefined;

/**
 * Enforces the `get_endpoints` ACLs for every alias of an endpoint. The Prometheus endpoint shares the ACL of /metrics/snapshot,
 * and the endpoints below /monitor share the ACL of /monitor/statistics.
 */
export function endpointRule(
  acls: Reloading<Acls | undefined> | undefined,
  routes: RouteTable<never, unknown>,
): EndpointRule | undefined {
  if (acls === undefined) return undefined;
  const named = new Map(aclPaths.map((path) => [routes.get(path), path]));
  named.set(routes.get("/metrics/prometheus"), "/metrics/snapshot");
  for (const path of ["/monitor/usage", "/monitor/history", "/monitor/volumes"])
    named.set(routes.get(path), "/monitor/statistics");
  named.delete(undefined);
  return (path, principal) => {
    const object = named.get(nearestRoute(routes, path)?.route);
    const rules = object === undefined ? undefined : acls.current;
    const refusal = rules && refusalText(rules, { principal, action: "get_endpoints", object });
    return refusal ? textResponse(403, refusal) : undefined;
  };
}
