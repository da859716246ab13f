import type { IncomingMessage } from "node:http";
import { nearestRoute, type RouteTable } from "@mesolite/http-api";
import { type HttpResponse, textResponse } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { flags } from "@mesolite/wire";
import { decodePath } from "../http/decode-path.ts";
import { jsonFlag } from "../flags/json-flag.ts";

const example = '{"disabled_endpoints":{"paths":["/master/state","/files/read"]}}';

/**
 * Returns the paths that --firewall_rules disables. A path that is not an endpoint gets a warning, because it would protect
 * nothing.
 * @throws StartError
 */
export function disabledEndpoints(
  program: "master" | "agent",
  text: string | undefined,
  routes: RouteTable<never, unknown>,
  log: Log,
): readonly string[] {
  if (text === undefined) return [];
  const paths = jsonFlag(program, "firewall_rules", text, flags.Firewall, example).disabled_endpoints?.paths ?? [];
  for (const path of paths)
    if (!nearestRoute(routes, path))
      log.warn(`--firewall_rules: ${path} is not an endpoint of the ${program}; /help lists the endpoints`);
  return paths;
}

type Guard = (request: IncomingMessage) => HttpResponse | undefined;

/** Combines guards. The first one that rejects a request provides the response. */
export function guards(...all: readonly (Guard | undefined)[]): Guard {
  return (request) => {
    for (const guard of all) {
      const rejection = guard?.(request);
      if (rejection) return rejection;
    }
    return undefined;
  };
}

/**
 * Rejects requests for disabled endpoints under all their aliases. Apache Mesos, in contrast, matches paths literally, so it
 * still serves a disabled endpoint if `.json` or extra segments are appended.
 */
export function firewall(paths: readonly string[], routes: RouteTable<never, unknown>): Guard {
  const endpointAt = (path: string): unknown => nearestRoute(routes, path)?.route ?? path;
  const disabled = new Set(paths.map(endpointAt));
  return ({ url = "/" }) => {
    if (disabled.size === 0) return undefined;
    const path = decodePath(url.split("?", 1)[0] ?? "/");
    return disabled.has(endpointAt(path)) ? textResponse(403, `Endpoint '${path}' is disabled`) : undefined;
  };
}
