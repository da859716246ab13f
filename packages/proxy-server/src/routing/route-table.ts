/** Maps hosts, paths and dedicated ports to the services that claim them. An update touches only the routes of one service. */
import { proxyGroupRank, type ServiceEndpoint } from "@mesolite/api";
import type { FollowedService } from "@mesolite/service/discovery";
import type { Backend } from "../backends/backend.ts";
import { Balancer, type Claim, type Rule, type ServiceEntry, type SourceFor } from "./balancer.ts";
import { barePrefix } from "./request-target.ts";

export interface RouteTableObserver {
  /** Called when the first service claims a port, and when the last one releases it. */
  onPortClaimed(port: number): void;
  onPortReleased(port: number): void;
  onClaimRemoved(claim: Claim): void;
}

interface HostRoutes {
  /** The keys are bare prefixes. */
  readonly byPrefix: Map<string, Balancer>;
  /** No prefix is longer than this. It limits the work for a path with thousands of segments. */
  maxPrefixLength: number;
}

export class RouteTable {
  readonly #groups: readonly string[];
  readonly #observer: RouteTableObserver;
  readonly #sourceFor: SourceFor;
  readonly #services = new Map<string, ServiceEntry>();
  readonly #hosts = new Map<string, HostRoutes>();
  readonly #ports = new Map<number, Balancer>();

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

  atPort(port: number): Balancer | undefined {
    return this.#ports.get(port);
  }

  /**
   * Applies a new, changed or removed service. When this returns, no new request goes to an endpoint that is not serving.
   * @param endpointIds if present, only these endpoints have changed
   */
  update(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void {
    const rules = service ? [...service.routes, ...service.listeners].filter((rule) => this.#serves(rule)) : [];
    let entry = this.#services.get(id);
    if (!entry) {
      if (!service || rules.length === 0) return;
      entry = { id, sourceFor: this.#sourceFor, endpoints: service.endpoints, claims: [], backends: undefined };
      this.#services.set(id, entry);
    }
    entry.endpoints = service?.endpoints ?? new Map();
    this.#updateClaims(entry, rules);
    for (const endpointId of endpointIds ?? entry.backends?.keys() ?? []) {
      const state = entry.endpoints.get(endpointId)?.state;
      for (const backend of entry.backends?.get(endpointId) ?? []) backend.setPooling(state === "serving" && rules.length > 0);
      if (state === undefined) entry.backends?.delete(endpointId);
    }
    if (!service || (rules.length === 0 && !entry.backends?.size)) this.#services.delete(id);
  }

  /**
   * Whether Marathon should wait before it stops a draining endpoint. Long-lived connections count only if their clients can
   * reconnect to another instance, because otherwise waiting only lengthens the outage.
   */
  isBusy(id: string, endpoint: ServiceEndpoint): boolean {
    const entry = this.#services.get(id);
    const backends: readonly Backend[] = entry?.backends?.get(endpoint.id) ?? [];
    if (backends.some((backend) => backend.requests > 0)) return true;
    if (!entry || !backends.some((backend) => backend.longLived > 0)) return false;
    return entry.claims.some((claim) => claim.balancer.hasInstances);
  }

  closeIdleConnections(): void {
    for (const { backends } of this.#services.values())
      for (const ofEndpoint of backends?.values() ?? []) for (const backend of ofEndpoint) backend.setPooling(false);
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
    for (const [balancer, claim] of previous) if (!current.has(balancer)) this.#removeClaim(claim);
  }

  #balancerFor(rule: Rule): Balancer {
    if ("port" in rule) {
      let balancer = this.#ports.get(rule.port);
      if (!balancer) {
        this.#ports.set(rule.port, (balancer = new Balancer(`:${rule.port}`)));
        this.#observer.onPortClaimed(rule.port);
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
      this.#ports.delete(rule.port);
      return this.#observer.onPortReleased(rule.port);
    }
    const routes = this.#hosts.get(rule.host);
    routes?.byPrefix.delete(barePrefix(rule.path));
    if (routes?.byPrefix.size === 0) this.#hosts.delete(rule.host);
  }
}
