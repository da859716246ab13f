/** Finds the service behind a name or an address, and the instances that a connection may lead to. */
import { serviceDomain, type ServiceEndpoint } from "@mesolite/api";
import { maxProbedAddresses, nearestNames, parseRange, rangeContains, type Resolution } from "@mesolite/base";
import { isInternal, joinedNetworks } from "../../permissions/joined-networks.ts";
import type { CanView } from "../../permissions/permissions.ts";
import { namedNetworksOf } from "../../runspec/app/app-networks.ts";
import type { App } from "../../runspec/app/app.ts";
import { hostnameOf, parentId } from "../../runspec/path-id.ts";
import { serviceDefinitionOf } from "../../runspec/service/service-definition.ts";
import { endpointsOf } from "../../services/endpoints-of.ts";
import type { Sliced } from "../../slices.ts";
import type { MarathonState } from "../../state/marathon-state.ts";
import { addressesIn, type Backend, type Probed, type ServiceTarget, type Source, type Target } from "./connection-facts.ts";
import { type Destination, portText } from "./destination.ts";
import { isOnHost, partyOf, probedTaskOf } from "./find-sources.ts";

interface Lookup {
  readonly state: MarathonState;
  readonly canView: CanView;
  readonly source: Source;
  readonly destination: Destination;
  readonly resolution: Probed<Resolution>;
}

const suffix = `.${serviceDomain}`;
/** The labels before a service's name that select instances instead of its virtual IP. */
const instancePrefix = /^(?:\d+|(?:[\d-]+\.)?tasks)\./;

/** Returns the name that the source resolves. */
export function nameOf({ host }: Destination): string {
  return host.startsWith("/") ? hostnameOf(host) + suffix : host;
}

export function* findTarget(lookup: Lookup): Sliced<Target> {
  const { state, canView, source, destination, resolution } = lookup;
  const name = nameOf(destination).replace(/\.$/, "");
  const addresses = addressesIn(resolution);
  const found = resolution.ok && resolution.value.kind === "found" ? resolution.value : undefined;
  // An entry of /etc/hosts, or a search domain of the machine, takes a name away from the service that has it.
  const isForeign = found !== undefined && found.name !== name && !found.name?.endsWith(suffix);
  const named: Named = isForeign ? { suggestions: [] } : yield* search(lookup, name);
  const app = named.app ?? appAt(state, addresses[0]);
  if (app && canView(app.id)) return serviceTarget(lookup, app, !named.app || named.isDirect === true);
  const networks = app && partyOf(state, app).definedNetworks;
  const sharedNetworks = networks?.filter((id) => source.networks.includes(id)) ?? [];
  const isHidden = name.endsWith(suffix)
    ? !canView(idOfName(name))
    : addresses.some((address) => contains(state.config.network?.range, address));
  return isHidden && sharedNetworks.length === 0
    ? { kind: "hidden", isIsolated: state.config.network?.isolation === true && networks?.length !== 0 }
    : { kind: "other", suggestions: named.suggestions, sharedNetworks };
}

function idOfName(name: string): string {
  return `/${name.slice(0, -suffix.length).split(".").toReversed().join("/")}`;
}

export function contains(range: string | undefined, address: string): boolean {
  const parsed = parseRange(range ?? "");
  return parsed !== undefined && rangeContains(parsed, address);
}

function appAt({ instances, root }: MarathonState, address: string | undefined): App | undefined {
  if (address === undefined) return undefined;
  for (const { task, condition, appId } of instances.all())
    if (condition === "Running" && task?.networks?.length && task.ipAddresses.some(({ ipAddress }) => ipAddress === address))
      return root.apps.get(appId);
  return undefined;
}

interface Named {
  readonly app?: App | undefined;
  readonly isDirect?: boolean;
  readonly suggestions: readonly string[];
}

/** Also finds a service of the source's group whose name does not resolve, because that is the one that the user means. */
function* search({ state, canView, source, destination, resolution }: Lookup, name: string): Sliced<Named> {
  const domain = source.group === "/" ? suffix : `.${hostnameOf(source.group)}${suffix}`;
  const short = name.endsWith(domain) ? name.slice(0, -domain.length) : name;
  const full = (name.endsWith(suffix) ? name : name + domain).replaceAll("_", "-");
  const ofInstances = full.replace(instancePrefix, "");
  const isUnresolved = addressesIn(resolution).length === 0;
  const matches: Partial<Record<"alias" | "name" | "instances" | "otherAlias", App>> = {};
  const elsewhere: string[] = [];
  let similar: readonly string[] = [];
  for (const app of state.root.apps.values()) {
    yield 1;
    const dnsName = hostnameOf(app.id) + suffix;
    const isNeighbour = parentId(app.id) === source.group;
    const aliases = joinedNetworks(state.config, app).flatMap((one) => (source.networks.includes(one.id) ? one.aliases : []));
    if (aliases.includes(short) && !matches.alias?.instances) matches.alias = app;
    if (dnsName === full && (!matches.name || app.id === idOfName(full))) matches.name = app;
    else if (dnsName === ofInstances) matches.instances = app;
    if (!isUnresolved || !canView(app.id)) continue;
    if (isNeighbour && namedNetworksOf(app).some((one) => one.aliases.includes(short))) matches.otherAlias = app;
    if (dnsName.startsWith(`${name}.`)) elsewhere.push(dnsName);
    // The common suffix would make all full names look alike.
    const own = name.endsWith(suffix)
      ? [hostnameOf(app.id)]
      : isNeighbour
        ? [dnsName.slice(0, -domain.length), ...aliases]
        : aliases;
    const typed = name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
    if (nearestNames(typed, own).length > 0) similar = nearestNames(typed, [...new Set([...similar, ...own])]);
  }
  const spelled = (one: string): string =>
    destination.host.startsWith("/") ? idOfName(one + suffix) : name.endsWith(suffix) ? one + suffix : one;
  const exact = destination.host.startsWith("/") ? matches.name : (matches.alias ?? matches.name);
  return {
    app: exact ?? matches.instances ?? matches.otherAlias,
    isDirect: !exact && matches.instances !== undefined,
    suggestions: [...elsewhere, ...similar.map(spelled)].slice(0, 3),
  };
}

/** @param isDirect whether the destination selects instances, and so bypasses the virtual IP */
function serviceTarget({ state, destination, resolution }: Lookup, app: App, isDirect: boolean): Target {
  const { port, protocol } = destination;
  const { dnsName, ports } = serviceDefinitionOf(app);
  const addresses = addressesIn(resolution);
  const all = endpointsOf(state, app);
  const number = isDirect ? /^(\d+)\.\D/.exec(destination.host)?.[1] : undefined;
  const selected = all.filter((one) =>
    number === undefined ? isDirect && addresses.includes(one.ipAddress ?? "") : one.number === Number(number),
  );
  if (number !== undefined && selected.length === 0) return { kind: "other", suggestions: [], sharedNetworks: [] };
  const endpoints = selected.length > 0 ? selected : all;
  const serving = endpoints.filter((one) => one.state === "serving" && one.weight > 0);
  const virtualPorts = isDirect
    ? []
    : ports.flatMap(({ protocols, vips }, index) =>
        vips.flatMap((vip) => protocols.map((one) => ({ port: vip.port, protocol: one, index }))),
      );
  const index = virtualPorts.find((one) => one.port === port && one.protocol === protocol)?.index;
  const routeTo = ({
    networks,
    ipAddress,
    ports: own,
  }: ServiceEndpoint): Pick<Backend, "address" | "port" | "listenPort"> | undefined => {
    const declared = index === undefined ? undefined : own[index];
    const listenPort = declared?.containerPort ?? port;
    if (networks?.length) return { address: ipAddress, port: listenPort, listenPort };
    if (virtualPorts.length > 0 && !declared) return undefined;
    const { hostPort, containerPort } = declared ?? own.find((one) => one.hostPort === port) ?? {};
    if (hostPort !== undefined) return { address: undefined, port: hostPort, listenPort: containerPort ?? hostPort };
    if (isOnHost(app)) return { address: undefined, port, listenPort };
    return declared || addresses.includes(ipAddress ?? "") ? { address: ipAddress, port: listenPort, listenPort } : undefined;
  };
  const running = (serving.length > 0 ? serving : endpoints).flatMap((endpoint) => {
    const task = probedTaskOf(state.instances.get(endpoint.instanceId)!);
    return task ? [{ endpoint, task }] : [];
  });
  // Without a virtual IP, a host port belongs to one instance.
  const owners =
    virtualPorts.length > 0 ? [] : running.filter(({ endpoint }) => !endpoint.networks && hasHostPort(endpoint, port));
  const sampled = sample(owners.length > 0 ? owners : running);
  const backends = sampled.flatMap(({ endpoint, task }): Backend[] => {
    const { networks = [], ipAddress = "" } = endpoint;
    const machines = networks.length > 0 ? state.config.network?.machines : undefined;
    const route = routeTo(endpoint);
    return route ? [{ ...task, ...route, networks, machine: machines?.find(({ subnet }) => contains(subnet, ipAddress)) }] : [];
  });
  const hostPorts = sampled.flatMap(({ endpoint }) => endpoint.ports.flatMap(({ hostPort }) => hostPort?.toString() ?? []));
  const openPorts = virtualPorts.length > 0 ? virtualPorts.map(portText) : hostPorts;
  return {
    kind: "service",
    ...partyOf(state, app),
    dnsName,
    isInternal: isInternal(state.config, app),
    states: statesOf(endpoints),
    backends,
    onlyPorts: running.length > 0 && backends.length === 0 ? [...new Set(openPorts)].slice(0, 10) : undefined,
  };
}

function hasHostPort({ ports }: ServiceEndpoint, port: number): boolean {
  return ports.some(({ hostPort }) => hostPort === port);
}

/** Covers as many machines as possible. One address of a probe is that of the name. */
function sample<T extends { readonly endpoint: ServiceEndpoint }>(all: readonly T[]): readonly T[] {
  const onePerAgent = new Map(all.map((one) => [one.endpoint.agentId, one])).values();
  return [...new Set([...onePerAgent, ...all.slice(0, maxProbedAddresses)])].slice(0, maxProbedAddresses - 1);
}

function statesOf(endpoints: readonly ServiceEndpoint[]): ServiceTarget["states"] {
  const states: Partial<Record<ServiceEndpoint["state"], number>> = {};
  for (const { state } of endpoints) states[state] = (states[state] ?? 0) + 1;
  return states;
}
