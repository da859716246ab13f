/** Derives how an app or pod is reached from its `expose` field, its ports and its labels. */
import {
  defaultProxyGroup,
  type Exposure,
  hasAccessRule,
  isPlainPort,
  type LabelIssue,
  type ListenPorts,
  listenText,
  type ServiceDefinition,
  serviceDomain,
  type ServiceListener,
  type ServicePort,
  type ServiceRoute,
} from "@mesolite/api";
import { isComposeService, isSameJson } from "@mesolite/base";
import { namedNetworksOf } from "../app/app-networks.ts";
import { type AppPort, portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { hostnameOf } from "../path-id.ts";
import { certificateSecretOf, exposedPort, exposurePath, exposuresOf, listenOf, redirectsOf, settingsOf } from "./exposures.ts";
import { labelRoutingOf, type Sourced } from "./haproxy-labels.ts";
import { normaliseHost, normaliseRoutePath } from "./route-syntax.ts";
import { virtualIpsOf } from "./vip-labels.ts";

/** A route or listener, with the path of the field that defines it. */
export type Claim = Sourced<ServiceRoute | ServiceListener>;

export interface DerivedService {
  readonly definition: ServiceDefinition;
  /** By claim key. The claims of one key have no proxy group in common. */
  readonly claims: ReadonlyMap<string, readonly Claim[]>;
  readonly labelIssues: readonly LabelIssue[];
}

const maxLabelIssues = 20;

const derived = new WeakMap<App, DerivedService>();

/**
 * Returns the service that a definition asks for. The result is cached, so the same definition object gives the same result
 * object. Proxies receive `servedDefinitionOf` instead, which omits the routes that another app holds.
 */
export function serviceDefinitionOf(app: App): ServiceDefinition {
  return derivedServiceOf(app).definition;
}

export function derivedServiceOf(app: App): DerivedService {
  const service = derived.get(app) ?? derive(app);
  derived.set(app, service);
  return service;
}

/** Returns the label issues to warn about when `app` replaces `before`. Scaling and route changes do not repeat the warnings. */
export function newLabelIssuesOf(before: App | null, app: App): readonly LabelIssue[] {
  return before?.versionInfo.lastConfigChangeAt === app.versionInfo.lastConfigChangeAt ? [] : derivedServiceOf(app).labelIssues;
}

/** Returns the text that identifies a claim: `shop.example.com/api` for a route, and `:8080` for a listener. */
export function claimKeyOf(claim: Pick<ServiceRoute, "host" | "path"> | ListenPorts): string {
  return "host" in claim ? `${claim.host}${claim.path}` : `:${listenText(claim)}`;
}

/** Returns the claim without the proxy groups of `others`, or undefined if it has no other group. */
export function outsideGroupsOf(others: readonly Claim[], claim: Claim): Claim | undefined {
  if (others.length === 0) return claim;
  const taken = new Set(others.flatMap(({ value }) => value.groups));
  const groups = claim.value.groups.filter((group) => !taken.has(group));
  return groups.length === 0 ? undefined : { ...claim, value: { ...claim.value, groups } };
}

function derive(app: App): DerivedService {
  const appPorts = portsOf(app);
  const labelIssues: LabelIssue[] = [];
  const labelled = labelRoutingOf(app, appPorts, labelIssues);
  const claims = new Map<string, readonly Claim[]>();
  // The first definition of a claim in a group wins, so `expose` overrides the labels.
  const exposed = exposedClaims(app, appPorts);
  for (const claim of [...exposed, ...underAccessRules([...labelled.routes, ...labelled.listeners], exposed, labelIssues)]) {
    const key = claimKeyOf(claim.value);
    const earlier = claims.get(key) ?? [];
    const rest = outsideGroupsOf(earlier, claim);
    if (rest && !labelled.restrictedPorts.has(claim.value.portIndex)) claims.set(key, [...earlier, rest]);
  }
  const values = [...claims.values()].flat().map(({ value }) => value);
  const claimedPorts = values.filter((value) => "port" in value);
  const listeners = claimedPorts.filter(({ direct }) => !direct);
  const directListeners = claimedPorts.filter(({ direct }) => direct);
  const extendedListeners = listeners.filter((listener) => !isPlainPort(listener));
  const isCompose = isComposeService(app);
  const hasChecks = app.healthChecks.length + app.readinessChecks.length > 0;
  const publishedPorts = isCompose ? publishedPortsOf(app) : [];
  const networks = namedNetworksOf(app).map(({ id, aliases }) => ({ id, aliases }));
  const definition = {
    id: app.id,
    dnsName: `${hostnameOf(app.id)}.${serviceDomain}`,
    ports: appPorts.map((port) => servicePortOf(port, labelIssues)),
    routes: values.filter((value) => "host" in value),
    listeners: listeners.filter(isPlainPort),
    ...(extendedListeners.length > 0 && { extendedListeners }),
    ...(directListeners.length > 0 && { directListeners }),
    ...(isCompose && !hasChecks && values.length > directListeners.length && { awaitsListening: true }),
    ...(networks.length > 0 && { networks }),
    ...(publishedPorts.length > 0 && { publishedPorts }),
    ...(app.autoscale?.requestsPerSecond !== undefined && { countsRequests: true }),
  };
  // Lists of issues are truncated, so those that stop traffic come first.
  const stopsTraffic = ({ reason }: LabelIssue): number =>
    Number(["restrictsPort", "restrictsListener", "bypassesRule"].includes(reason));
  labelIssues.sort((a, b) => stopsTraffic(b) - stopsTraffic(a));
  return { definition, claims, labelIssues: labelIssues.slice(0, maxLabelIssues) };
}

/**
 * Labels cannot express an access rule, so their other hosts and their service port would lead around those of `expose`. They get its
 * `allow` if that is the only rule and covers the whole port, and are left out otherwise.
 */
function underAccessRules(labelled: readonly Claim[], exposed: readonly Claim[], issues: LabelIssue[]): readonly Claim[] {
  if (!exposed.some(({ value }) => hasAccessRule(value))) return labelled;
  return labelled.flatMap((claim) => {
    const { value, field } = claim;
    const entries = exposed.flatMap((one) =>
      one.value.portIndex === value.portIndex && !("redirectToHost" in one.value) ? one.value : [],
    );
    const restricted = entries.filter(hasAccessRule);
    const sharesHost = (entry: Claim["value"]): boolean => "host" in entry && "host" in value && entry.host === value.host;
    const isBelow = (entry: Claim["value"]): boolean =>
      sharesHost(entry) && claimKeyOf(value).startsWith(claimKeyOf(entry)) && claimKeyOf(value) !== claimKeyOf(entry);
    if (restricted.length === 0 || (entries.some(sharesHost) && !restricted.some(isBelow))) return claim;
    const [{ allow } = {}] = restricted;
    const isPlainList = (entry: Claim["value"]): boolean =>
      !entry.basicAuth && !entry.forwardAuth && isSameJson(entry.allow, allow) && !("path" in entry && entry.path !== "/");
    if (restricted.every(isPlainList)) return { ...claim, value: { ...value, allow } };
    const label = field.slice("/labels/".length);
    if (!issues.some((issue) => issue.label === label && issue.reason === "bypassesRule"))
      issues.push({ label, reason: "bypassesRule" });
    return [];
  });
}

/** A Compose service has a fixed host port only if its file publishes the port on the agent. */
export function publishedPortsOf(app: App): readonly string[] {
  return portsOf(app).flatMap(({ hostPort, protocol, hostProtocol = protocol }) =>
    hostPort ? hostProtocol.split(",").map((one) => `${hostPort}/${one}`) : [],
  );
}

function servicePortOf(port: AppPort, issues: LabelIssue[]): ServicePort {
  const protocols = port.protocol === "udp,tcp" ? (["tcp", "udp"] as const) : [port.protocol];
  return { ...(port.name === undefined ? {} : { name: port.name }), protocols, vips: virtualIpsOf(port, issues) };
}

/** Skips entries without a port or a target. Such an entry exists only in a definition that validation is about to reject. */
function exposedClaims(app: App, ports: readonly AppPort[]): Claim[] {
  return exposuresOf(app).flatMap((exposure, i) => {
    const port = exposedPort(exposure, ports);
    const value = port && claimOf(withSecureLogin(exposure, app), port.index);
    const name = exposure.host !== undefined ? "host" : exposure.listen === undefined ? "listenPort" : "listen";
    if (!value) return [];
    const redirects =
      "host" in value
        ? redirectsOf(exposure).map((one, j) => ({
            value: { ...claimOf(one, port.index)!, redirectToHost: value.host },
            field: `${exposurePath(app, i)}/redirectFrom(${j})`,
          }))
        : [];
    return [{ value: { ...value, ...settingsOf(exposure, app.id) }, field: `${exposurePath(app, i)}/${name}` }, ...redirects];
  });
}

/** A login redirects to HTTPS if another entry has a certificate for its host. */
function withSecureLogin(exposure: Exposure, app: App): Exposure {
  const { host, group, basicAuth, forwardAuth, redirectToHttps } = exposure;
  if (!host || !(basicAuth ?? forwardAuth) || redirectToHttps !== undefined) return exposure;
  const hasTls = (one: Exposure): boolean =>
    one.tls !== undefined && one.group === group && normaliseHost(one.host ?? "") === normaliseHost(host);
  return { ...exposure, redirectToHttps: exposuresOf(app).some(hasTls) };
}

export function claimOf(exposure: Exposure, portIndex: number): ServiceRoute | ServiceListener | undefined {
  const { host, tls, sticky = false, hsts = false, redirectToHttps = tls !== undefined } = exposure;
  const options = { portIndex, groups: [exposure.group ?? defaultProxyGroup], sticky, redirectToHttps, hsts };
  if (host === undefined) {
    const listen = listenOf(exposure);
    if (exposure.direct) return listen && { ...listen, ...options, direct: true };
    const passesTls = listen?.mode === "tcp" && listenText(listen) === "443";
    return listen && { ...listen, ...options, ...(passesTls && { passesTls }) };
  }
  const path = normaliseRoutePath(exposure.path ?? "/");
  return {
    host: normaliseHost(host),
    path,
    ...options,
    ...(exposure.stripPrefix && path !== "/" ? { stripPrefix: path } : {}),
    ...(tls && { tls: tls === "acme" ? { acme: true } : { secret: certificateSecretOf(exposure) } }),
  };
}
