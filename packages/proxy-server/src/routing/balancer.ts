/** Chooses an instance for each request of one route or dedicated port. Nothing is computed for a route until it gets traffic. */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { accessRuleNames, isWholePort, type ServiceEndpoint, type ServiceListener, type ServiceRoute } from "@mesolite/api";
import { Backend } from "../backends/backend.ts";

export type Rule = ServiceRoute | ServiceListener;

/** Returns the address from which the proxy reaches a host on the cluster network, and undefined for any other host. */
export type SourceFor = (host: string) => string | undefined;

export interface ServiceEntry {
  readonly id: string;
  readonly sourceFor: SourceFor;
  endpoints: ReadonlyMap<string, ServiceEndpoint>;
  claims: readonly Claim[];
  /** The claims of routes with an access rule, longest path first. */
  restricted?: readonly (Claim & { readonly rule: { readonly path: string } })[] | undefined;
  /** By port index, the claims through which the proxy sends the requests of `forwardAuth`. */
  authClaims?: Map<number, Claim>;
  /** By endpoint ID, one backend for each port that has received traffic. */
  backends: Map<string, Backend[]> | undefined;
  /** Only with `awaitsListening`: for each draining endpoint, whether it still takes the traffic that the serving ones refuse. */
  standby?: Map<string, boolean> | undefined;
}

/** One service's part in a route or port. Several services can claim the same one, as in a blue-green deployment. */
export interface Claim {
  readonly service: ServiceEntry;
  readonly balancer: Balancer;
  rule: Rule;
  /** See `proxyGroupRank`. Only the claims with the first rank receive traffic. */
  rank: string;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** An endpoint that may receive new traffic. */
export interface Instance extends Address {
  readonly claim: Claim;
  readonly endpoint: ServiceEndpoint;
  /** The sum of the weights up to and including this instance. */
  readonly weightSum: number;
}

interface Rotation {
  readonly instances: readonly Instance[];
  readonly hasEqualWeights: boolean;
  byEndpointId?: Map<string, Instance>;
  byCookie?: Map<string, Instance>;
}

/** Multiples of this number, modulo 1, are spread evenly at every length. Weights therefore hold even for a few requests. */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

/** After this many picks of unusable instances, the balancer searches the list instead. */
const maxPicks = 8;

export class Balancer {
  /** `HOST/PATH` or `:PORT`. */
  readonly name: string;
  /** The requests in flight, without long-lived connections. */
  requests = 0;
  /** Sorted by rank and service ID, so that all proxies agree on the primary claim. */
  #claims: readonly Claim[] = [];
  #rotation: Rotation | undefined;
  #turn = 0;
  #cookieName: string | undefined;

  constructor(name: string) {
    this.name = name;
  }

  /** The claim whose options apply before an instance is chosen: the mode, access, limits, redirects and stickiness. */
  get primary(): Claim | undefined {
    return this.#claims[0];
  }

  get hasInstances(): boolean {
    return this.#current().instances.length > 0;
  }

  get instances(): readonly Instance[] {
    return this.#current().instances;
  }

  get isRange(): boolean {
    return this.primary !== undefined && "lastPort" in this.primary.rule;
  }

  /** Returns the position of a port of the proxy in the range of this listener. */
  offsetOf(localPort: number): number {
    return this.isRange ? localPort - (this.primary!.rule as ServiceListener).port : 0;
  }

  /** Returns a cookie for `pick` that sends a client to the same instance on all ports of a range. */
  affinityOf(clientAddress: string): string | undefined {
    const { instances } = this;
    if (!this.isRange || instances.length < 2) return undefined;
    return cookieValue(instances[parseInt(digest(clientAddress).slice(0, 8), 16) % instances.length]!.endpoint);
  }

  /** Whether an instance that was picked earlier may still receive new traffic. */
  serves({ endpoint, port }: Instance): boolean {
    const rotation = this.#current();
    rotation.byEndpointId ??= new Map(rotation.instances.map((instance) => [instance.endpoint.id, instance]));
    return rotation.byEndpointId.get(endpoint.id)?.port === port;
  }

  /** Returns a draining instance that the proxy has not released yet, for traffic that the serving ones have refused. */
  pickStandby(excluded: readonly Backend[]): Instance | undefined {
    const claim = this.primary;
    if (!claim?.service.standby || !this.hasInstances) return undefined;
    for (const [id, isHeld] of claim.service.standby) {
      const endpoint = isHeld && claim.service.endpoints.get(id);
      const instance = endpoint && instanceAt(claim, endpoint);
      if (instance && isUsable(instance, Infinity, excluded)) return instance;
    }
    return undefined;
  }

  /** Each route has its own cookie, because browsers share cookies between the ports and the paths of a host. */
  get cookieName(): string {
    return (this.#cookieName ??= `mesolite_${digest(this.name).slice(0, 8)}`);
  }

  /** Adds a claim, or notes that its rule or its endpoints have changed. */
  put(claim: Claim): void {
    this.#rotation = undefined;
    const claims = this.#claims.includes(claim) ? this.#claims : [...this.#claims, claim];
    this.#claims = claims.toSorted((a, b) => ((a.rank === b.rank ? a.service.id < b.service.id : a.rank < b.rank) ? -1 : 1));
  }

  remove(claim: Claim): void {
    this.#rotation = undefined;
    this.#claims = this.#claims.filter((other) => other !== claim);
  }

  /**
   * Returns the next instance. An instance that failed recently is returned only if there is no other.
   * @param excluded the backends that this request has already tried
   * @param cookie the value of the sticky cookie
   */
  pick(nowMs: number, excluded: readonly Backend[], cookie?: string): Instance | undefined {
    const rotation = this.#current();
    const { instances } = rotation;
    if (instances.length === 0) return undefined;
    if (cookie !== undefined) {
      rotation.byCookie ??= new Map(instances.map((instance) => [cookieValue(instance.endpoint), instance]));
      const sticky = rotation.byCookie.get(cookie);
      if (sticky && isUsable(sticky, nowMs, excluded)) return sticky;
    }
    for (let i = 0; i < maxPicks; i++) {
      const instance = this.#next(rotation);
      if (isUsable(instance, nowMs, excluded)) return instance;
    }
    return (
      instances.find((instance) => isUsable(instance, nowMs, excluded)) ??
      instances.find((instance) => isUsable(instance, Infinity, excluded))
    );
  }

  /** Returns undefined if the backend may not receive new traffic of this route. */
  instanceOf(backend: Backend): Instance | undefined {
    return this.#current().instances.find(
      (one) => one.port === backend.port && findBackend(one.claim.service, one.endpoint.id, one) === backend,
    );
  }

  /** Whether a request could go to another backend that has not failed recently. */
  hasAlternativeTo(backend: Backend, nowMs: number): boolean {
    const excluded = [backend];
    return this.#current().instances.some((instance) => isUsable(instance, nowMs, excluded));
  }

  #next({ instances, hasEqualWeights }: Rotation): Instance {
    const turn = this.#turn;
    this.#turn = (turn + 1) % 2 ** 30;
    if (hasEqualWeights) return instances[turn % instances.length]!;
    const point = ((turn * goldenRatio) % 1) * instances.at(-1)!.weightSum;
    let low = 0;
    for (let high = instances.length - 1; low < high;) {
      const middle = (low + high) >>> 1;
      if (instances[middle]!.weightSum > point) high = middle;
      else low = middle + 1;
    }
    return instances[low]!;
  }

  #current(): Rotation {
    if (this.#rotation) return this.#rotation;
    const serving = this.#rotationOf(({ state }) => state === "serving");
    const fallsBack = serving.instances.length === 0 && this.primary !== undefined && isWholePort(this.primary.rule);
    return (this.#rotation = fallsBack ? this.#rotationOf(({ isFallback }) => isFallback === true) : serving);
  }

  #rotationOf(isWanted: (endpoint: ServiceEndpoint) => boolean): Rotation {
    const instances: Instance[] = [];
    let weightSum = 0;
    for (const claim of this.#claims) {
      if (!sharesTraffic(claim, this.#claims[0]!)) continue;
      for (const endpoint of claim.service.endpoints.values()) {
        const instance = isWanted(endpoint) && endpoint.weight > 0 && instanceAt(claim, endpoint, weightSum + endpoint.weight);
        if (!instance) continue;
        weightSum = instance.weightSum;
        instances.push(instance);
      }
    }
    const hasEqualWeights = instances.every(({ endpoint }) => endpoint.weight === instances[0]!.endpoint.weight);
    // An array that grew by `push` reserves room for 17 entries. The copy has the exact size.
    return { instances: instances.slice(), hasEqualWeights };
  }
}

/** Returns undefined if the endpoint lacks the port. A range needs the container's own address, because the next host port is another task's. */
export function instanceAt(claim: Claim, endpoint: ServiceEndpoint, weightSum = 0): Instance | undefined {
  const { rule, service } = claim;
  const address = addressOf(endpoint, rule.portIndex, service.sourceFor);
  if (!address) return undefined;
  const morePorts = "port" in rule ? (rule.lastPort ?? rule.port) - rule.port : 0;
  if (morePorts > 0 && (!endpoint.networks || address.host !== endpoint.ipAddress || address.port + morePorts > 65_535))
    return undefined;
  return { host: address.host, port: address.port, claim, endpoint, weightSum };
}

/** Only the primary claim's access rules are checked, so a claim with other rules must get no traffic. */
function sharesTraffic(claim: Claim, primary: Claim): boolean {
  const termsOf = ({ rank, rule }: Claim): unknown[] => [rank, modeOf(rule), usesHttp2(rule), "redirectToHost" in rule];
  const isChecked = (field: (typeof accessRuleNames)[number]): boolean =>
    !claim.rule[field] || isDeepStrictEqual(claim.rule[field], primary.rule[field]);
  return claim === primary || (isDeepStrictEqual(termsOf(claim), termsOf(primary)) && accessRuleNames.every(isChecked));
}

export function usesHttp2({ protocol }: Rule): boolean {
  return protocol === "grpc" || protocol === "h2c" || protocol === "h2";
}

export function timeoutMsOf(rule: Rule | undefined): number | undefined {
  return rule?.timeoutSeconds === undefined ? undefined : rule.timeoutSeconds * 1_000;
}

export function modeOf(rule: Rule): ServiceListener["mode"] {
  return "mode" in rule ? rule.mode : "http";
}

/** Prefers the cluster network, which is encrypted, and then the host port. */
export function addressOf(
  { host, ipAddress, networks, ports }: ServiceEndpoint,
  portIndex: number,
  sourceFor?: SourceFor,
): Address | undefined {
  const { hostPort, containerPort } = ports[portIndex] ?? {};
  const isDirect = !hostPort || (containerPort && networks && ipAddress && sourceFor?.(ipAddress));
  const port = isDirect ? containerPort : hostPort;
  if (!port || port < 0 || port > 65_535) return undefined;
  if (!isDirect) return { host, port };
  return ipAddress === undefined ? undefined : { host: ipAddress, port };
}

/** Returns undefined if the address has received no traffic yet. */
export function findBackend(service: ServiceEntry, endpointId: string, { host, port }: Address): Backend | undefined {
  return service.backends?.get(endpointId)?.find((backend) => backend.port === port && backend.host === host);
}

export function backendOf(instance: Instance): Backend {
  const { service } = instance.claim;
  const { id, networks } = instance.endpoint;
  const known = findBackend(service, id, instance);
  if (known) return known;
  // Isolation lets this source through, so it is only for an address that the agent has leased to the instance.
  const backend = new Backend(instance.host, instance.port, networks && service.sourceFor(instance.host));
  service.backends ??= new Map();
  service.backends.set(id, service.backends.get(id)?.concat(backend) ?? [backend]);
  return backend;
}

function isUsable(instance: Instance, nowMs: number, excluded: readonly Backend[]): boolean {
  const backend = findBackend(instance.claim.service, instance.endpoint.id, instance);
  return !backend || (!backend.isAvoided(nowMs) && !excluded.includes(backend));
}

const cookieValues = new WeakMap<ServiceEndpoint, string>();

/** The value is the same on every proxy, and reveals neither the address nor the ID of the instance. */
export function cookieValue(endpoint: ServiceEndpoint): string {
  let value = cookieValues.get(endpoint);
  if (value === undefined) cookieValues.set(endpoint, (value = digest(endpoint.id)));
  return value;
}

function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
