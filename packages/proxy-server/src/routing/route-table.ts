/** Maps hosts, paths and dedicated ports to the services that claim them. An update touches only the routes of one service. */
import { hasAccessRule, listenersOf, listenText, proxyGroupRank, type ServiceEndpoint, type ServiceRoute } from "@mesolite/api";
import type { FollowedService } from "@mesolite/service/discovery";
import type { Backend } from "../backends/backend.ts";
import { backendOf, Balancer, type Claim, instanceAt, modeOf, type Rule, type ServiceEntry, type SourceFor } from "./balancer.ts";
import { barePrefix } from "./request-target.ts";

export interface RouteTableObserver {
  /** Called when the first service claims a port, and when the last one releases it. */
  onPortClaimed(listen: string): void;
  onPortReleased(listen: string): void;
  onClaimRemoved(claim: Claim): void;
}

interface HostRoutes {
  /** The keys are bare prefixes. */
  readonly byPrefix: Map<string, Balancer>;
  /** No prefix is longer than this. It limits the work for a path with thousands of segments. */
  maxPrefixLength: number;
}

/** The interval and the timeout of the checks whether a new instance listens, and the number of instances that are checked. */
const listeningCheckMs = 500;
const maxCheckedInstances = 3;

export class RouteTable {
  readonly #groups: readonly string[];
  readonly #observer: RouteTableObserver;
  readonly #sourceFor: SourceFor;
  readonly #services = new Map<string, ServiceEntry>();
  readonly #followed = new Map<string, FollowedService>();
  readonly #hosts = new Map<string, HostRoutes>();
  readonly #ports = new Map<string, Balancer>();

  constructor(groups: readonly string[], observer: RouteTableObserver, sourceFor: SourceFor) {
    this.#sourceFor = sourceFor;
    this.#groups = groups;
    this.#observer = observer;
  }

  /** The services that have a route or a port on this proxy, or that had one and still have connections. */
  get services(): ReadonlyMap<string, ServiceEntry> {
    return this.#services;
  }

  /** Returns the matching route with the most specific host, and then with the longest path. */
  match(host: string, path: string): Balancer | undefined {
    const exact = this.#matchPath(host, path);
    if (exact) return exact;
    const dot = host.indexOf(".");
    return (dot > 0 ? this.#matchPath(`*${host.slice(dot)}`, path) : undefined) ?? this.#matchPath("*", path);
  }

  /** Returns the restricted route to the same port whose path is a longer prefix of `lowerPath`, as `/admin` is of `/admin.php`. */
  restrictedBelow({ service, rule }: Claim, host: string, lowerPath: string): Claim | undefined {
    if (!service.restricted || !("path" in rule)) return undefined;
    return service.restricted.find(
      ({ balancer, rule: { path, portIndex } }) =>
        portIndex === rule.portIndex &&
        path.length > rule.path.length &&
        lowerPath.startsWith(path.toLowerCase()) &&
        this.match(host, path) === balancer,
    );
  }

  /** @param listen a listener in the notation of that field */
  atPort(listen: string): Balancer | undefined {
    return this.#ports.get(listen);
  }

  /** Returns the balancer for the app of a `forwardAuth`, which needs no route. Returns undefined if the app or its port is missing. */
  authBalancer({ app, port = 0 }: NonNullable<Rule["forwardAuth"]>): Balancer | undefined {
    const service = this.#followed.get(app);
    const portIndex = service?.ports.findIndex(({ name }, index) => port === name || port === index) ?? -1;
    if (!service || portIndex < 0) return undefined;
    const entry = this.#services.get(app) ?? this.#add(app, service);
    const known = entry.authClaims?.get(portIndex);
    if (known) return known.balancer;
    const rule = { host: "*", path: "/", portIndex, groups: [], sticky: false, redirectToHttps: false, hsts: false };
    const claim = { service: entry, balancer: new Balancer(app), rule, rank: "" };
    (entry.authClaims ??= new Map()).set(portIndex, claim);
    claim.balancer.put(claim);
    return claim.balancer;
  }

  /** Whether the proxy must terminate TLS for a host, although the service `passedTo` takes the other TLS connections. */
  terminatesTls(host: string, passedTo: ServiceEntry): boolean {
    const claimsOf = (name: string): Claim[] =>
      [...(this.#hosts.get(name)?.byPrefix.values() ?? [])].flatMap(({ primary }) => primary ?? []);
    const hasTls = ({ rule }: Claim): boolean => "tls" in rule && rule.tls !== undefined;
    const named = [host, host.replace(/^[^.]+(?=\.)/, "*")].flatMap(claimsOf);
    return named.some((claim) => claim.service !== passedTo || hasTls(claim)) || claimsOf("*").some(hasTls);
  }

  /**
   * Applies a new, changed or removed service. When this returns, no new request goes to an endpoint that is draining.
   * @param endpointIds if present, only these endpoints have changed
   */
  update(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void {
    const rules = service
      ? [...service.routes, ...listenersOf(service)].filter((rule) => this.#serves(rule)).map(withRealPort)
      : [];
    if (service) this.#followed.set(id, service);
    else this.#followed.delete(id);
    const entry = this.#services.get(id) ?? (service && rules.length > 0 ? this.#add(id, service) : undefined);
    if (!entry) return;
    const isUsed = rules.length > 0 || entry.authClaims !== undefined;
    for (const claim of entry.authClaims?.values() ?? []) claim.balancer.put(claim);
    entry.endpoints = service?.endpoints ?? new Map();
    this.#updateClaims(entry, rules);
    const standby = (entry.standby = service?.awaitsListening ? (entry.standby ?? new Map<string, boolean>()) : undefined);
    if (standby)
      for (const one of endpointIds ?? [...standby.keys(), ...entry.endpoints.keys()]) {
        if (entry.endpoints.get(one)?.state === "draining") standby.set(one, standby.get(one) ?? true);
        else standby.delete(one);
      }
    for (const endpointId of endpointIds ?? entry.backends?.keys() ?? []) {
      const state = entry.endpoints.get(endpointId)?.state;
      for (const backend of entry.backends?.get(endpointId) ?? []) backend.setPooling(state === "serving" && isUsed);
      if (state === undefined) entry.backends?.delete(endpointId);
    }
    if (!service || (!isUsed && !entry.backends?.size)) this.#services.delete(id);
  }

  /**
   * Whether Marathon should wait before it stops a draining endpoint. Long-lived connections count only if their clients can
   * reconnect to another instance, because otherwise waiting only lengthens the outage.
   */
  isBusy(id: string, endpoint: ServiceEndpoint): boolean {
    const entry = this.#services.get(id);
    if (!entry) return false;
    const isStandby = entry.standby?.get(endpoint.id) === true;
    if (isStandby && entry.claims.filter((claim) => lacksSuccessor(claim, endpoint)).length > 0) return true;
    if (isStandby) entry.standby?.set(endpoint.id, false);
    const backends: readonly Backend[] = entry.backends?.get(endpoint.id) ?? [];
    if (backends.some((backend) => backend.requests > 0)) return true;
    if (!backends.some((backend) => backend.longLived > 0)) return false;
    return entry.claims.some((claim) => claim.balancer.hasInstances);
  }

  closeIdleConnections(): void {
    for (const { backends } of this.#services.values())
      for (const ofEndpoint of backends?.values() ?? []) for (const backend of ofEndpoint) backend.setPooling(false);
  }

  #add(id: string, { endpoints }: FollowedService): ServiceEntry {
    const entry = { id, sourceFor: this.#sourceFor, endpoints, claims: [], backends: undefined };
    this.#services.set(id, entry);
    return entry;
  }

  #serves(rule: Rule): boolean {
    return proxyGroupRank(this.#groups, rule.groups) !== undefined;
  }

  #matchPath(host: string, path: string): Balancer | undefined {
    const routes = this.#hosts.get(host);
    if (!routes) return undefined;
    let end = path.length <= routes.maxPrefixLength ? path.length : path.lastIndexOf("/", routes.maxPrefixLength);
    for (; end > 0; end = path.lastIndexOf("/", end - 1)) {
      const balancer = routes.byPrefix.get(path.slice(0, end));
      if (balancer) return balancer;
    }
    return routes.byPrefix.get("");
  }

  #updateClaims(entry: ServiceEntry, rules: readonly Rule[]): void {
    const previous = new Map(entry.claims.map((claim) => [claim.balancer, claim]));
    const current = new Map<Balancer, Claim>();
    for (const rule of rules) {
      const balancer = this.#balancerFor(rule);
      const rank = proxyGroupRank(this.#groups, rule.groups)!;
      const earlier = current.get(balancer);
      if (earlier && earlier.rank <= rank) continue;
      const claim = earlier ?? previous.get(balancer) ?? { service: entry, balancer, rule, rank };
      claim.rank = rank;
      claim.rule = rule;
      balancer.put(claim);
      current.set(balancer, claim);
    }
    entry.claims = [...current.values()];
    const restricted = entry.claims.filter(
      (one): one is Claim & { rule: ServiceRoute } => "path" in one.rule && hasAccessRule(one.rule),
    );
    entry.restricted = restricted.length > 0 ? restricted.sort((a, b) => b.rule.path.length - a.rule.path.length) : undefined;
    for (const [balancer, claim] of previous) if (!current.has(balancer)) this.#removeClaim(claim);
  }

  #balancerFor(rule: Rule): Balancer {
    if ("port" in rule) {
      const listen = listenText(rule);
      let balancer = this.#ports.get(listen);
      if (!balancer) {
        this.#ports.set(listen, (balancer = new Balancer(rule.address ? listen : `:${listen}`)));
        this.#observer.onPortClaimed(listen);
      }
      return balancer;
    }
    let routes = this.#hosts.get(rule.host);
    if (!routes) this.#hosts.set(rule.host, (routes = { byPrefix: new Map(), maxPrefixLength: 0 }));
    const prefix = barePrefix(rule.path);
    routes.maxPrefixLength = Math.max(routes.maxPrefixLength, prefix.length);
    let balancer = routes.byPrefix.get(prefix);
    if (!balancer) routes.byPrefix.set(prefix, (balancer = new Balancer(`${rule.host}${prefix || "/"}`)));
    return balancer;
  }

  #removeClaim(claim: Claim): void {
    const { balancer, rule } = claim;
    balancer.remove(claim);
    this.#observer.onClaimRemoved(claim);
    if (balancer.primary) return;
    if ("port" in rule) {
      this.#ports.delete(listenText(rule));
      return this.#observer.onPortReleased(listenText(rule));
    }
    const routes = this.#hosts.get(rule.host);
    routes?.byPrefix.delete(barePrefix(rule.path));
    if (routes?.byPrefix.size === 0) this.#hosts.delete(rule.host);
  }
}

function withRealPort(rule: Rule): Rule {
  return rule.guardedPortIndex === undefined ? rule : { ...rule, portIndex: rule.guardedPortIndex };
}

/** Whether a draining endpoint may be the only one that listens on a TCP port. Starts the checks that find out. */
function lacksSuccessor(claim: Claim, draining: ServiceEndpoint): boolean {
  const { balancer, rule } = claim;
  const old = modeOf(rule) !== "udp" && !balancer.isRange && balancer.hasInstances && instanceAt(claim, draining);
  if (!old) return false;
  const [previous, successors] = [backendOf(old), balancer.instances.slice(0, maxCheckedInstances).map(backendOf)];
  // A published port that the service does not use must not delay its updates.
  if (previous.lastError !== undefined || successors.some(({ isListening }) => isListening)) return false;
  for (const backend of [previous, ...successors]) if (!backend.isListening) backend.probe(performance.now(), listeningCheckMs);
  return true;
}
