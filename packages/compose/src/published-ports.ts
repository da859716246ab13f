/** Turns published ports into entries of `expose`: first as the file asks for them, and then as the cluster can provide them. */
import {
  type App,
  type Exposure,
  isLoopbackAddress,
  isPlainPort,
  type ListenPorts,
  listensOverlap,
  listenText,
  parseListen,
  type PlannedPort,
  type PortRequest,
} from "@mesolite/api";
import { must } from "@mesolite/base";
import { type DeclaredPort, declaredPortsOf, portName } from "./declared-ports.ts";
import type { ServiceSource } from "./field-positions.ts";
import { isOfferedPort, needsClientAddress } from "./host-ports.ts";
import { field, optionalField, textOf } from "./node-values.ts";
import { InvalidValue, type Position, type Problem, Problems } from "./problems.ts";
import type { LabelRoutes } from "./traefik-routes.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The parts of a converted project that its ports depend on. */
interface Converted {
  readonly group: { readonly apps: readonly Fields[] };
  readonly sources: ReadonlyMap<string, ServiceSource>;
  readonly labelRoutes: ReadonlyMap<string, LabelRoutes>;
}

type PublishedPort = DeclaredPort & { readonly appId: string; readonly direct: boolean };

/** The limit of `expose`. */
const maxEntries = 100;

/** Returns the ports that `expose` lists, without those that another entry includes. @throws InvalidValue */
export function exposedPortsOf(declared: readonly DeclaredPort[], problems: Problems): DeclaredPort[] {
  const ports = declared.flatMap((port): DeclaredPort[] => {
    if (isOfferedPort(port)) return [];
    if (port.listen.address !== "::") return [port];
    const ipv4 = { ...port, listen: { ...port.listen, address: undefined } };
    if (needsClientAddress(ipv4)) {
      problems.warn(port.node, "published only on IPv4, because the service could not see the addresses of IPv6 clients");
      return [ipv4];
    }
    if (!["80", "443"].includes(listenText(ipv4.listen))) return [ipv4, port];
    problems.warn(port.node, "this port is shared with the proxies, which listen on IPv6 only with --ip=::");
    return [ipv4];
  });
  const keyOf = ({ listen, anyPort, target, lastChoice }: DeclaredPort): string =>
    `${listenText(listen)} ${anyPort} ${lastChoice && target}`;
  const distinct = [...new Map(ports.map((port) => [keyOf(port), port])).values()];
  const surplus = distinct[maxEntries];
  if (surplus) throw new InvalidValue(surplus.node, `a service can publish at most ${maxEntries} ports or ranges`);
  const includes = (wide: DeclaredPort, { listen, target }: DeclaredPort): boolean =>
    !wide.anyPort &&
    !wide.listen.address &&
    listen.address !== undefined &&
    wide.target === target &&
    listensOverlap(wide.listen, listen);
  return distinct.filter((port) => !distinct.some((other) => includes(other, port)));
}

/** Returns the plan for a cluster that is not known. Port 80 is the proxies' own, so the service gets the route for every host. */
export function usualPlanOf(port: DeclaredPort): PlannedPort {
  const listen = listenText(port.listen);
  return { isRoute: listen === "80", direct: needsClientAddress(port) && /^(?!80$|443$)\d+(\/udp)?$/.test(listen) };
}

export function exposureOf(listen: ListenPorts, target: number, { isRoute, direct }: PlannedPort): Exposure {
  if (direct) return { listen: listenText(listen), direct, port: portName(target) };
  const entry = isRoute ? { host: "*" } : isPlainPort(listen) ? { listenPort: listen.port } : { listen: listenText(listen) };
  return { ...entry, port: portName(target) };
}

/** Omits the route of port 80 if the labels have the same route, or an access rule that it would bypass. */
export function withLabelRoutes(published: readonly Exposure[], routes: LabelRoutes | undefined): readonly Exposure[] {
  const isReplaced = routes?.isProtected || routes?.expose.some(({ host, path }) => host === "*" && path === undefined);
  return [...published.filter(({ host }) => host === undefined || !isReplaced), ...(routes?.expose ?? [])];
}

function publishedPortsOf({ group, sources }: Converted): PublishedPort[] {
  const reported = new Problems();
  return group.apps.flatMap((app) => {
    const { id: appId = "", container, networks } = app as Partial<App>;
    const service = sources.get(appId)?.node;
    if (!service || app["schedule"] || !container?.portMappings?.length || field(field(service, "x-mesolite"), "expose"))
      return [];
    const declared = declaredPortsOf(service, "ports", networks?.[0]?.mode !== "container/bridge", reported);
    return exposedPortsOf(declared, reported).map((port) => ({
      ...port,
      appId,
      direct: needsClientAddress(port),
    }));
  });
}

export function portRequestsOf(project: Converted): PortRequest[] {
  return publishedPortsOf(project).map(({ appId, target, listen, anyPort, lastChoice, direct }) => ({
    appId,
    port: portName(target),
    listen: listenText(listen),
    anyPort,
    lastChoice,
    ...(direct && { direct }),
  }));
}

/** Returns the entry of `ports` that a listener or a route of a deployed service comes from. */
export function positionOfPort(
  project: Converted,
  appId: string,
  name: string | undefined,
  listen?: ListenPorts,
): Position | undefined {
  const ports = publishedPortsOf(project).filter(
    (port) => port.appId === appId && (name === undefined || portName(port.target) === name),
  );
  return (ports.find((port) => listen && listensOverlap(port.listen, listen)) ?? ports[0])?.node;
}

/**
 * Returns the apps with the ports that the cluster has planned, and a warning for each port that differs from the file.
 * @param plan the response to `portRequestsOf`
 */
export function withPlannedPorts(
  project: Converted,
  plan: readonly PlannedPort[],
): { readonly apps: readonly Fields[]; readonly problems: readonly Problem[] } {
  const problems = new Problems();
  warnOfHostNetwork(project, problems);
  const exposures = new Map<unknown, readonly Exposure[]>();
  for (const [i, port] of publishedPortsOf(project).entries()) {
    const { appId, node, target, protocol } = port;
    const planned = must(plan[i], "a planned port");
    const listen = planned.listen === undefined ? undefined : parseListen(planned.listen);
    exposures.set(appId, [...(exposures.get(appId) ?? []), ...(listen ? [exposureOf(listen, target, planned)] : [])]);
    const [wanted, { conflict }] = [listenText(port.listen), planned];
    if (listen && !isLoopbackAddress(listen.address) && needsClientAddress(port) && planned.direct === undefined)
      problems.warn(node, hiddenClientText(port));
    if (listen && planned.direct)
      problems.warn(node, `a host firewall such as ufw does not close ${planned.listen}, because Docker opens this port`);
    if (conflict === undefined) continue;
    const forward = protocol === "tcp" ? ` ("mesolite port-forward ${appId} ${target}" reaches it)` : "";
    if (!listen) problems.warn(node, `${wanted} is not published${forward}, because ${conflict}`);
    else
      problems.warn(
        node,
        planned.listen === wanted ? conflict : `published on ${planned.listen} instead of ${wanted}, because ${conflict}`,
      );
  }
  const apps = project.group.apps.map((app) => {
    const [{ expose: _, ...rest }, published] = [app, exposures.get(app["id"])];
    const expose = published && withLabelRoutes(published, project.labelRoutes.get(String(app["id"])));
    return expose ? { ...rest, ...(expose.length > 0 && { expose }) } : app;
  });
  return { apps, problems: problems.sorted() };
}

function hiddenClientText({ target, listen, isOnHost }: DeclaredPort): string {
  const risk = target === 25 ? ", so SPF checks fail, and a server that trusts private networks is an open relay" : "";
  const effect = `the service sees the private address of a proxy instead of its clients${risk}`;
  if (isOnHost && [80, 443].includes(listen.port))
    return `${effect}, because the proxies have this port. An administrator can free it with "mesolite config set ${proxyPortSettings}"`;
  return `${effect}. To avoid that, publish a single port without an address`;
}

const proxyPortSettings = "proxy.port=8880 proxy.https_port=8843";

/** Images that usually listen on the ports of a daemon, with the settings that move the daemon. */
const rivalsOfDaemons = [
  {
    images: /(^|\/)(caddy|nginx|traefik|httpd|haproxy|swag)(-[\w-]+)?([:@]|$)/,
    holder: "the proxy has ports 80 and 443",
    settings: proxyPortSettings,
  },
  {
    images: /(^|\/)(pihole|adguardhome|unbound|coredns|dnsmasq|bind9)([:@]|$)/,
    holder: "the DNS server has port 53",
    settings: "dns.port=8053",
  },
];

function warnOfHostNetwork({ sources }: Converted, problems: Problems): void {
  for (const { node } of sources.values()) {
    const mode = field(node, "network_mode");
    const image = (mode && textOf(mode) === "host" && optionalField(node, "image", textOf)) || "";
    const rival = rivalsOfDaemons.find(({ images }) => images.test(image));
    if (mode && rival)
      problems.warn(
        mode,
        `on a cluster from "mesolite init", ${rival.holder} on every machine by default. If this service needs to listen there, replace this line with "ports" and connect to other services by name, or have an administrator run "mesolite config set ${rival.settings}"`,
      );
  }
}
