import { aclPaths, type Acls, nearestRoute, refusalText, type RouteTable } from "@mesolite/http-api";
import { type Answer, textAnswer } from "@mesolite/net";

/** Refuses a request that got past the authenticator. @param path decoded, without query */
export type EndpointRule = (path: string, principal: string | undefined) => Answer | undefined;

/** Obeys the rules of `get_endpoints`, under each spelling of an endpoint. Metrics are the same for every program that reads them. */
export function endpointRule(acls: Acls | undefined, routes: RouteTable<never, unknown>): EndpointRule | undefined {
  if (acls === undefined) return undefined;
  const named = new Map(aclPaths.map((path) => [routes.get(path), path]));
  named.set(routes.get("/metrics/prometheus"), "/metrics/snapshot");
  named.delete(undefined);
  return (path, principal) => {
    const object = named.get(nearestRoute(routes, path)?.route);
    const refusal = object && refusalText(acls, { principal, action: "get_endpoints", object });
    return refusal ? textAnswer(403, refusal) : undefined;
  };
}
