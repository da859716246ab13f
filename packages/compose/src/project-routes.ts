/** Collects the routes of all services, from `x-mesolite.expose` or else from Traefik's labels, and the ports that they need. */
import { type App, type Exposure, hasAccessRule } from "@mesolite/api";
import { appSegmentOf, type Project } from "./load-project.ts";
import { field, isMapping, jsonOf, optionalField } from "./node-values.ts";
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
      if (found?.isProtected && explicit.expose !== undefined && isOpen(explicit.expose)) {
        const deployed: Partial<App> | undefined = project.cluster?.apps.get(`${project.id}/${appSegmentOf(name)}`);
        const text =
          "x-mesolite.expose replaces Traefik's labels, and is open to everyone. Add their access rules to it, or remove the labels";
        if (deployed?.expose && !isOpen(deployed.expose)) problems.error(node, text);
        else problems.warn(node, text);
      }
      const labelled = resolveRoutes(found?.expose, project);
      for (const { service, use } of [...explicit.authPorts, ...labelled.authPorts]) usesByName.get(service)?.push(use);
      for (const { port } of found?.expose ?? []) uses.push(port);
      const ofLabels = found && { ...found, expose: labelled.expose as Exposure[] };
      routes.set(name, { explicit: explicit.expose, ofLabels, secrets: [...explicit.secrets, ...(found?.secrets ?? [])], uses });
    });
  }
  return routes;
}

function isOpen(expose: unknown): boolean {
  const entries = [expose].flat().filter(isMapping);
  return entries.length > 0 && !entries.some(hasAccessRule);
}
