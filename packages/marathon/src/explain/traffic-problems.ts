/** Finds the reasons why a service receives no traffic, or only a part of it. */
import {
  isWholePort,
  listenersOf,
  listenText,
  proxyGroupRank,
  type ServiceAddress,
  type ServiceDefinition,
  type ServiceProblem,
  type ServiceStatus,
  type WithoutText,
} from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { endpointStateOf, isFallback } from "../endpoints/endpoint-state.ts";
import { hasLiveTask, isNew } from "../model/instance.ts";
import { isInternal, joinedNetworks, withdrawnNetworks } from "../permissions/joined-networks.ts";
import type { CanView } from "../permissions/permissions.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { claimedGroups, claimsOf, lostClaimsOf, servedDefinitionOf } from "../runspec/service/claims.ts";
import { tlsCatchAlls } from "../runspec/service/rival-claimants.ts";
import { derivedServiceOf } from "../runspec/service/service-definition.ts";
import { maxPerRoute } from "../services/port-status.ts";
import { addressesOf, type Watchers, watchersOf } from "../services/service-addresses.ts";
import { certificateId } from "../state/certificate-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { routeProblems } from "./route-problems.ts";
import { renderFailedRequests, renderServiceProblem } from "./traffic-messages.ts";

type Problem = WithoutText<ServiceProblem>;

/** A definition can have a thousand routes with the same problem. */
const maxPerCode = 20;

export function diagnoseTraffic(
  state: MarathonState,
  app: App,
  canView: CanView,
  watchers = watchersOf(state.services),
): Pick<ServiceStatus, "addresses" | "problems" | "failedRequests"> {
  const service = servedDefinitionOf(state.root, app);
  const published = state.services.published.get(app.id);
  const isPublished = published && isSameJson(listenersOf(published.definition), listenersOf(service));
  const revision = isPublished ? published.listenersRevision : Infinity;
  const conflicts = [...holdersOf(state, app, watchers)].map(([claim, holder]): Problem => ({
    code: "conflict",
    claim,
    ...(canView(holder) && { holder }),
  }));
  const onNetwork = isOnClusterNetwork(state, app)
    ? { isolated: state.config.network?.isolation === true || isInternal(state.config, app) }
    : undefined;
  const problems = [
    conflicts,
    withdrawnNetworks(state.config, app).map(({ id, reason }): Problem => ({ code: "withdrawnNetwork", network: id, reason })),
    closedPorts(service, revision, watchers),
    missingWatchers(service, watchers),
    missingInstances(state, app, service),
    routeProblems(state, service),
    certificateProblems(state, service),
    onNetwork ? [] : unmappedPorts(app, service),
    derivedServiceOf(app).labelIssues.map((issue): Problem => ({ code: "ignoredLabel", ...issue })),
  ];
  const failures = watchers.failuresOf(app.id);
  return {
    ...(failures && { failedRequests: renderFailedRequests(failures) }),
    addresses: [
      ...agentAddresses(state, app, service),
      ...addressesOf(service, revision, watchers, state.config.frameworkName, onNetwork),
    ],
    problems: problems.flatMap((list) => list.slice(0, maxPerCode)).map(renderServiceProblem),
  };
}

/** Returns the addresses of the ports that bypass the proxies. A container runs only if its engine has opened them. */
function agentAddresses({ instances }: MarathonState, app: App, service: ServiceDefinition): ServiceAddress[] {
  const ports = service.directListeners ?? [];
  if (ports.length === 0) return [];
  const running = instances.ofApp(app.id).filter((instance) => instance.condition === "Running" && isNew(app, instance));
  const hosts = running
    .flatMap(({ agent }) => agent?.host ?? [])
    .sort()
    .slice(0, maxPerRoute);
  return ports.flatMap((listen) =>
    hosts.map((address): ServiceAddress => ({
      kind: listen.mode === "udp" ? "udp" : "tcp",
      address: listenText({ ...listen, address }),
      portIndex: listen.portIndex,
    })),
  );
}

/** Only a running task shows whether a bare name has selected a Docker network of its agent instead. */
function isOnClusterNetwork({ config, instances }: MarathonState, app: App): boolean {
  if (!config.network || joinedNetworks(config, app).length === 0) return false;
  const running = instances.ofApp(app.id).filter((instance) => instance.condition === "Running" && isNew(app, instance));
  return running.length === 0 || running.some(({ task }) => task?.networks?.length);
}

/** Returns the app that receives the traffic of each claim instead, within a group or on a proxy that serves several groups. */
function holdersOf({ root }: MarathonState, app: App, { combinedGroups }: Watchers): ReadonlyMap<string, string> {
  const holders = new Map<string, string>();
  for (const served of combinedGroups) {
    for (const key of claimsOf(app).keys()) {
      const own = proxyGroupRank(served, claimedGroups(app, key));
      if (own === undefined) continue;
      const holder = root.tally.claims
        .get(key)
        ?.find((id) => (proxyGroupRank(served, claimedGroups(root.apps.get(id)!, key)) ?? own) < own);
      if (holder !== undefined) holders.set(key, holder);
    }
  }
  for (const [key, byGroup] of lostClaimsOf(root, app)) for (const holder of byGroup.values()) holders.set(key, holder);
  for (const { value } of claimsOf(app).get(":443") ?? [])
    if ("passesTls" in value) for (const holder of tlsCatchAlls(root, value.groups)) holders.set(":443", holder);
  return holders;
}

function closedPorts(service: ServiceDefinition, revision: number, watchers: Watchers): Problem[] {
  return listenersOf(service).flatMap((listener) => {
    const { failures } = watchers.proxiesOf(listener.groups).statusOf(listener, revision);
    return failures.map(({ reason, port, hosts }): Problem =>
      reason === "reserved"
        ? { code: "reservedPort", port, hosts }
        : { code: "portNotOpen", listen: listenText(listener), port, reason, hosts },
    );
  });
}

function missingWatchers(service: ServiceDefinition, watchers: Watchers): Problem[] {
  const { routes, ports } = service;
  const found = new Map<string, Problem>();
  for (const rule of [...routes, ...listenersOf(service)]) {
    const { all, https } = watchers.proxiesOf(rule.groups);
    if (all.length === 0) found.set(`groups ${rule.groups.join()}`, { code: "noProxy", groups: rule.groups });
    else if ("host" in rule && rule.tls && https.length === 0) found.set(rule.host, { code: "noHttpsPort", host: rule.host });
  }
  const lacksDns = !watchers.hasDnsServer && ports.some(({ vips }) => vips.length > 0);
  return [...(lacksDns ? [{ code: "noDnsServer" } as const] : []), ...found.values()];
}

/** Returns the indexes of the ports that a route, a listener or a virtual IP leads to. */
function targetPorts(service: ServiceDefinition): ReadonlySet<number> {
  const { routes, ports } = service;
  const virtual = ports.flatMap(({ vips }, index) => (vips.length > 0 ? [index] : []));
  return new Set([...[...routes, ...listenersOf(service)].map(({ portIndex }) => portIndex), ...virtual]);
}

function missingInstances(state: MarathonState, app: App, service: ServiceDefinition): Problem[] {
  if (targetPorts(service).size === 0) return [];
  const states: Record<string, number> = {};
  let awaitingHealthCheck = 0;
  let usesFallback = false;
  const hasPort = [...service.routes, ...listenersOf(service)].some(isWholePort);
  for (const instance of state.instances.ofApp(app.id)) {
    if (!hasLiveTask(instance)) continue;
    const name = endpointStateOf(state, app, instance);
    if (name === "serving") return [];
    states[name] = (states[name] ?? 0) + 1;
    if (name === "starting" && instance.condition === "Running") awaitingHealthCheck++;
    usesFallback ||= hasPort && isFallback(app, instance, name);
  }
  return [
    {
      code: "noServingInstance",
      states,
      ...(awaitingHealthCheck > 0 && { awaitingHealthCheck }),
      ...(usesFallback && { usesFallback }),
    },
  ];
}

function certificateProblems({ certificates }: MarathonState, { routes }: ServiceDefinition): Problem[] {
  const ids = new Set(routes.flatMap(({ host, tls }) => (tls ? [certificateId({ host, secret: tls.secret })] : [])));
  return [...ids].flatMap((id): Problem[] => {
    const certificate = certificates.statuses.get(id);
    if (!certificate || (certificate.status === "valid" && certificate.problem === undefined)) return [];
    const { host, status, problem } = certificate;
    return [{ code: "certificate", host, status, problem }];
  });
}

function unmappedPorts(app: App, service: ServiceDefinition): Problem[] {
  const targets = targetPorts(service);
  return portsOf(app)
    .filter(({ index, hostPort }) => targets.has(index) && hostPort === undefined)
    .map(({ name, index }) => ({ code: "noHostPort", port: name ?? String(index) }));
}
