import {
  type ServiceAddress,
  type ServiceDefinition,
  type ServiceListener,
  type ServiceRoute,
  type ServiceWatcher,
  vipDomain,
} from "@mesolite/api";
import { toLabel, toLabels } from "@mesolite/base";
import type { Address } from "../model/instance-address.ts";
import type { ServiceState } from "../state/service-state.ts";

/** The DNS servers and proxies that follow the services. A list of services computes this once. */
export interface Watchers {
  readonly hasDnsServer: boolean;
  /** Returns the proxies that serve at least one of the groups, sorted by host. */
  readonly proxiesOf: (groups: readonly string[]) => Proxies;
  /** The distinct `--group` flags of the proxies that serve several groups. */
  readonly combinedGroups: readonly (readonly string[])[];
}

/** A sample of proxies. Each list is limited to `maxPerRoute` entries. */
interface Proxies {
  readonly all: readonly ServiceWatcher[];
  /** One proxy for each distinct HTTP port. */
  readonly http: readonly Address[];
  readonly https: readonly Address[];
  /** Returns the hosts of the proxies that open a listen port, and of those that do not. */
  readonly atPort: (port: number) => { readonly serving: readonly string[]; readonly reserving: readonly string[] };
}

/** A proxy may run on every machine. A few examples are enough to reach a service. */
const maxPerRoute = 3;

/** Includes the watchers that are reconnecting, because they keep serving traffic. */
export function watchersOf({ watchers }: ServiceState): Watchers {
  const identities = [...watchers.values()].map(({ identity }) => identity);
  const proxies = identities.filter(({ kind }) => kind === "proxy").sort((a, b) => (a.host < b.host ? -1 : 1));
  const byGroups = new Map<string, Proxies>();
  const proxiesOf = (wanted: readonly string[]): Proxies => {
    const key = wanted.join();
    const found =
      byGroups.get(key) ?? summarize(proxies.filter(({ groups }) => groups?.some((one) => one === "*" || wanted.includes(one))));
    byGroups.set(key, found);
    return found;
  };
  const combined = proxies.flatMap(({ groups = [] }) => (groups.length > 1 || groups[0] === "*" ? [groups] : []));
  const combinedGroups = [...new Map(combined.map((groups) => [groups.join(), groups])).values()];
  return { combinedGroups, hasDnsServer: identities.some(({ kind }) => kind === "dns"), proxiesOf };
}

function summarize(proxies: readonly ServiceWatcher[]): Proxies {
  const distinct = (name: "port" | "httpsPort"): Address[] => {
    const hostByPort = new Map<number, string>();
    for (const { host, [name]: port } of proxies) if (port !== undefined && !hostByPort.has(port)) hostByPort.set(port, host);
    return [...hostByPort].slice(0, maxPerRoute).map(([port, host]) => ({ host, port }));
  };
  let reserved: ReadonlySet<number | undefined> | undefined;
  const atPort: Proxies["atPort"] = (port) => {
    reserved ??= new Set(proxies.flatMap(unavailablePorts));
    const candidates = reserved.has(port) ? proxies : proxies.slice(0, maxPerRoute);
    const hosts = (isReserving: boolean): string[] =>
      candidates
        .filter((proxy) => unavailablePorts(proxy).includes(port) === isReserving)
        .slice(0, maxPerRoute)
        .map(({ host }) => host);
    return { serving: hosts(false), reserving: hosts(true) };
  };
  return { atPort, all: proxies.slice(0, maxPerRoute), http: distinct("port"), https: distinct("httpsPort") };
}

function unavailablePorts({ port, httpsPort, reservedPorts = [] }: ServiceWatcher): readonly (number | undefined)[] {
  return [port, httpsPort, ...reservedPorts];
}

export function addressesOf(
  { routes, listeners, ports, dnsName }: ServiceDefinition,
  watchers: Watchers,
  frameworkName: string,
  onNetwork: { readonly isolated: boolean } | undefined,
): ServiceAddress[] {
  const virtual = ports.flatMap(({ vips }, portIndex) =>
    vips.flatMap(({ address = dnsName, name, port }) => {
      const labelled = name === undefined ? [] : [`${toLabels(name)}.${toLabel(frameworkName)}.${vipDomain}`];
      return [address, ...labelled].map((host): ServiceAddress => ({ kind: "dns", address: `${host}:${port}`, portIndex }));
    }),
  );
  const all = [
    ...routes.flatMap((route) => routeAddresses(route, watchers.proxiesOf(route.groups))),
    ...listeners.flatMap((listener) => listenerAddresses(listener, watchers.proxiesOf(listener.groups))),
    ...virtual,
  ];
  if (onNetwork) all.push({ kind: "dns", address: dnsName, allPorts: true, ...onNetwork });
  else if (virtual.length === 0 && watchers.hasDnsServer) all.push({ kind: "dns", address: dnsName });
  return [...new Map(all.map((one) => [`${one.address} ${one.portIndex}`, one])).values()];
}

function routeAddresses({ host, path, portIndex, tls, redirectToHttps }: ServiceRoute, proxies: Proxies): ServiceAddress[] {
  const schemes = [...(tls || redirectToHttps ? (["https"] as const) : []), ...(redirectToHttps ? [] : (["http"] as const))];
  return schemes.flatMap((scheme): ServiceAddress[] =>
    proxies[scheme].length === 0
      ? [{ kind: "url", address: urlOf(scheme, host, defaultPorts[scheme], path), portIndex, unserved: true }]
      : proxies[scheme].map((proxy) => ({
          kind: "url",
          address: urlOf(scheme, host === "*" ? proxy.host : host, proxy.port, path),
          portIndex,
        })),
  );
}

function listenerAddresses({ port, mode, portIndex }: ServiceListener, proxies: Proxies): ServiceAddress[] {
  const at = (host: string): ServiceAddress =>
    mode === "http"
      ? { kind: "url", address: urlOf("http", host, port, "/"), portIndex }
      : { kind: "tcp", address: `${bracketed(host)}:${port}`, portIndex };
  const { serving } = proxies.atPort(port);
  return serving.length === 0 ? [{ ...at("*"), unserved: true }] : serving.map(at);
}

const defaultPorts = { http: 80, https: 443 } as const;

function urlOf(scheme: "http" | "https", host: string, port: number, path: string): string {
  return `${scheme}://${bracketed(host)}${port === defaultPorts[scheme] ? "" : `:${port}`}${path === "/" ? "" : path}`;
}

function bracketed(host: string): string {
  return host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
}
