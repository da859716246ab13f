/** Collects the routes of all services, from `x-mesolite.expose` or else from Traefik's labels, and the ports that they need. */
import type { Exposure } from "@mesolite/api";
import type { Project } from "./load-project.ts";
import { field, jsonOf, optionalField } from "./node-values.ts";
import type { PortUse } from "./port-uses.ts";
import { resolveRoutes } from "./route-references.ts";
import type { ProjectSecret } from "./service-mounts.ts";
import type { RoutedService } from "./traefik-routers.ts";
import { type LabelRoutes, traefikRoutesOf } from "./traefik-routes.ts";

export interface ServiceRoutes {
  /** The value of `x-mesolite.expose`. */
  readonly explicit: unknown;
  readonly ofLabels: LabelRoutes | undefined;
  readonly secrets: readonly ProjectSecret[];
  /** The ports of this service that its labels, and the `forwardAuth` of any service, refer to. */
  readonly uses: readonly PortUse[];
}

/** Returns the routes by service name. */
export function projectRoutesOf(services: readonly RoutedService[], project: Project): ReadonlyMap<string, ServiceRoutes> {
  const { problems } = project;
  const translated = problems.attempt(() => traefikRoutesOf(services, project));
  const usesByName = new Map(services.map(({ name }): [string, PortUse[]] => [name, []]));
  const routes = new Map<string, ServiceRoutes>();
  for (const { name, node } of services) {
    problems.attempt(() => {
      const [found, uses = []] = [translated?.get(name), usesByName.get(name)];
      const explicit = resolveRoutes(optionalField(field(node, "x-mesolite"), "expose", jsonOf), project);
      const labelled = resolveRoutes(found?.expose, project);
      for (const { service, use } of [...explicit.authPorts, ...labelled.authPorts]) usesByName.get(service)?.push(use);
      for (const { port } of found?.expose ?? []) uses.push(port);
      const ofLabels = found && { ...found, expose: labelled.expose as Exposure[] };
      routes.set(name, { explicit: explicit.expose, ofLabels, secrets: [...explicit.secrets, ...(found?.secrets ?? [])], uses });
    });
  }
  return routes;
}
