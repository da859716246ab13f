import {
  accessRuleNames,
  isLoopbackAddress,
  listenersOf,
  listenText,
  type ServiceAddress,
  type ServiceDefinition,
  type ServiceListener,
  type ServiceRoute,
  vipDomain,
} from "@mesolite/api";
import { toLabel, toLabels } from "@mesolite/base";
import type { Address } from "../model/instance-address.ts";
import type { ServiceState, Watcher } from "../state/service-state.ts";
import { maxPerRoute, portStatusAt, type PortStatusOf } from "./port-status.ts";

/** The DNS servers and proxies that follow the services. A list of services computes this once. */
export interface Watchers {
  readonly hasDnsServer: boolean;
  /** Returns the number of failed requests of a service on all proxies, by reason. */
  readonly failuresOf: (id: string) => ReadonlyMap<string, number> | undefined;
  /** Returns the proxies that serve at least one of the groups, sorted by host. */
  readonly proxiesOf: (groups: readonly string[]) => Proxies;
  /** The distinct `--group` flags of the proxies that serve several groups. */
  readonly combinedGroups: readonly (readonly string[])[];
}

interface Proxies {
  readonly all: readonly Watcher[];
  /** One proxy for each distinct HTTP port. */
  readonly http: readonly Address[];
  readonly https: readonly Address[];
  readonly statusOf: PortStatusOf;
}

/** Includes the watchers that are reconnecting, because they keep serving traffic. */
export function watchersOf({ watchers }: ServiceState): Watchers {
  const identities = [...watchers.values()].map(({ identity }) => identity);
  // A proxy that has restarted has a new ID, and its old entry remains until the old process has served its last client.
  const keyOf = ({ identity: { kind, host, port } }: Watcher): string => `${kind} ${host} ${port}`;
  const connected = new Map([...watchers.values()].filter(({ isConnected }) => isConnected).map((one) => [keyOf(one), one]));
  const proxies = [...watchers.values()]
    .filter((one) => one.identity.kind === "proxy" && (connected.get(keyOf(one)) ?? one) === one)
    .sort((a, b) => (a.identity.host < b.identity.host ? -1 : 1));
  const byGroups = new Map<string, Proxies>();
  const proxiesOf = (wanted: readonly string[]): Proxies => {
    const key = wanted.join();
    const found =
      byGroups.get(key) ??
      summarize(proxies.filter(({ identity }) => identity.groups?.some((one) => one === "*" || wanted.includes(one))));
    byGroups.set(key, found);
    return found;
  };
  const combined = proxies.flatMap(({ identity: { groups = [] } }) => (groups.length > 1 || groups[0] === "*" ? [groups] : []));
  const combinedGroups = [...new Map(combined.map((groups) => [groups.join(), groups])).values()];
  const reports = proxies.flatMap(({ failedRequests }) => (failedRequests?.size ? [failedRequests] : []));
  const failuresOf = (id: string): Map<string, number> | undefined => {
    let counts: Map<string, number> | undefined;
    for (const report of reports)
      for (const { reason, count } of report.get(id) ?? []) (counts ??= new Map()).set(reason, (counts.get(reason) ?? 0) + count);
    return counts;
  };
  return { combinedGroups, failuresOf, hasDnsServer: identities.some(({ kind }) => kind === "dns"), proxiesOf };
}

function summarize(proxies: readonly Watcher[]): Proxies {
  const distinct = (name: "port" | "httpsPort"): Address[] => {
    const hostByPort = new Map<number, string>();
    for (const { host, [name]: port } of proxies.map(({ identity }) => identity))
      if (port !== undefined && !hostByPort.has(port)) hostByPort.set(port, host);
    return [...hostByPort].slice(0, maxPerRoute).map(([port, host]) => ({ host, port }));
  };
  return { all: proxies, statusOf: portStatusAt(proxies), http: distinct("port"), https: distinct("httpsPort") };
}

/** @param revision the update that contains the service's listeners */
export function addressesOf(
  service: ServiceDefinition,
  revision: number,
  watchers: Watchers,
  frameworkName: string,
  onNetwork: { readonly isolated: boolean } | undefined,
): ServiceAddress[] {
  const { routes, ports, dnsName } = service;
  const virtual = ports.flatMap(({ vips }, portIndex) =>
    vips.flatMap(({ address = dnsName, name, port }) => {
      const labelled = name === undefined ? [] : [`${toLabels(name)}.${toLabel(frameworkName)}.${vipDomain}`];
      return [address, ...labelled].map((host): ServiceAddress => ({ kind: "dns", address: `${host}:${port}`, portIndex }));
    }),
  );
  const all = [
    ...routes.flatMap((route) => routeAddresses(route, watchers.proxiesOf(route.groups)).map(withAccessOf(route))),
    ...listenersOf(service).flatMap((listener) =>
      listenerAddresses(listener, revision, watchers.proxiesOf(listener.groups)).map(withAccessOf(listener)),
    ),
    ...virtual,
  ];
  if (onNetwork) all.push({ kind: "dns", address: dnsName, allPorts: true, ...onNetwork });
  else if (virtual.length === 0 && watchers.hasDnsServer) all.push({ kind: "dns", address: dnsName });
  return [...new Map(all.map((one) => [`${one.address} ${one.portIndex}`, one])).values()];
}

function withAccessOf(rule: ServiceRoute | ServiceListener): (address: ServiceAddress) => ServiceAddress {
  const access = accessRuleNames.filter((name) => rule[name]);
  const redirectsTo = "host" in rule && rule.redirectToHost;
  return (address) => ({ ...address, ...(access.length > 0 && { access }), ...(redirectsTo && { redirectsTo }) });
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

function listenerAddresses(listener: ServiceListener, revision: number, proxies: Proxies): ServiceAddress[] {
  const { port, mode, portIndex, address } = listener;
  const at = (host: string): ServiceAddress => ({
    kind: mode === "http" ? "url" : mode,
    address: mode === "http" ? urlOf("http", host, port, "/") : listenText({ ...listener, address: host }),
    portIndex,
    ...(address !== undefined && isLoopbackAddress(host) && { loopback: true }),
  });
  const { serving } = proxies.statusOf(listener, revision);
  return serving.length === 0 ? [{ ...at(address ?? "*"), unserved: true }] : serving.map(at);
}

const defaultPorts = { http: 80, https: 443 } as const;

function urlOf(scheme: "http" | "https", host: string, port: number, path: string): string {
  return `${scheme}://${bracketed(host)}${port === defaultPorts[scheme] ? "" : `:${port}`}${path === "/" ? "" : path}`;
}

function bracketed(host: string): string {
  return host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
}
