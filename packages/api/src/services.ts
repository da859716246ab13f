/**
 * Services: how each app and pod is reached, and which of its instances may receive traffic. Marathon derives them from the
 * definitions and the instances. DNS servers and proxies follow them through a stream (ADR 25).
 */
import { defaultProxyGroup } from "./expose.ts";
import { hasAccessRule, routeSettings } from "./route-settings.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, record, string, union } from "./schema.ts";

export * from "./listen-ports.ts";
export { accessRuleNames, hasAccessRule, routeSettingNames, type RouteSettings } from "./route-settings.ts";

/** The DNS domain of services. The app `/shop/db` is `db.shop.mesolite.internal`. */
export const serviceDomain = "mesolite.internal";

/** The DNS domain of the virtual IPs that `VIP_n` labels name, as in DC/OS. */
export const vipDomain = "l4lb.thisdcos.directory";

/** The timing and limits of the watch protocol, on which Marathon and the watchers must agree. */
export const watchProtocol = {
  /** A Marathon of `oldestVersion` refuses new access rules, among other changes, while a proxy does not send this. */
  level: 1,
  heartbeatIntervalMs: 1_000,
  /** A watcher reconnects after this long without data. */
  idleTimeoutMs: 4_000,
  /** A watcher sends a report at least this often, even if nothing has changed. */
  reportIntervalMs: 5_000,
  /** Marathon closes the stream of a watcher that has sent no report for this long. */
  reportTimeoutMs: 15_000,
  /** The maximum length of `busyEndpoints`. It keeps the time to process one report at a few milliseconds. */
  maxBusyEndpoints: 10_000,
  /** The maximum number of `requestRates` in a report. Marathon treats the rates of further services as missing. */
  maxRequestRates: 2_000,
  /** The maximum number of `reservedPorts` that a proxy reports. A master machine has 13. */
  maxReservedPorts: 100,
  /** The maximum number of port failures in a report. A report with that many confirms no port. */
  maxPortFailures: 1_000,
  /** The maximum number of addresses in a report. */
  maxAddresses: 100,
  /** The maximum number of `failedRequests` in a report. */
  maxFailedRequests: 200,
} as const;

/**
 * Returns undefined if a proxy serves none of the groups of a route or listener. If services claim one host or port in different groups,
 * a proxy that serves both prefers the rank that sorts first: the order of its `--group` flag, and within `*`, `external` and then the name.
 */
export function proxyGroupRank(served: readonly string[], claimed: readonly string[]): string | undefined {
  const index = served.findIndex((group) => group === "*" || claimed.includes(group) || claimed.includes("*"));
  if (index < 0) return undefined;
  const name = served[index] === "*" && !claimed.includes(defaultProxyGroup) ? claimed.toSorted()[0] : "";
  return `${String(index).padStart(4, "0")} ${name}`;
}

const portIndex = integer("The index in the service's `ports`.");
const groups = array(string(), "The proxy groups that serve it. A proxy serves the groups in its `--group` flag.");

const virtualIp = object(
  {
    name: string("The name in a `VIP_n` label, such as `/shop/db`.").optional(),
    address: string("The IP address in a `VIP_n` label.").optional(),
    port: integer("The port that clients connect to."),
  },
  "A fixed port on a virtual IP address. It is always reachable at the service's own name, and also at `name` or `address`.",
);

const servicePort = object(
  {
    name: string("The name of the port.").optional(),
    protocols: array(enumOf(["tcp", "udp"]), "The transport protocols."),
    vips: array(virtualIp, "One entry for `clusterPort` and for each `VIP_n` label."),
  },
  "A port of a service.",
).named("ServicePort");

const httpOptions = {
  stripPrefix: string("A prefix that the proxy removes from the path.").optional(),
  sticky: boolean("Whether a cookie keeps a client on one instance."),
  redirectToHttps: boolean("Whether plain HTTP requests are redirected to HTTPS."),
  hsts: boolean("Whether HTTPS responses have a `Strict-Transport-Security` header."),
  hostHeader: string("The `Host` header that instances receive instead of the client's.").optional(),
  ...routeSettings,
  guardedPortIndex: integer(
    "In the watch stream, the port of a rule with an access rule, `maintenance` or `redirectToHost`. `portIndex` is then -1, so that a watcher that ignores these fields finds no instance.",
  ).optional(),
};

const route = object(
  {
    host: string("A lowercase host name. `*.example.com` matches its direct subdomains, and `*` matches every host."),
    path: string("A path prefix, which matches whole segments. `/` matches every path."),
    portIndex,
    groups,
    ...httpOptions,
    redirectToHost: string("The host to which the proxy redirects all requests of this route.").optional(),
    tls: object(
      {
        secret: string("The secret that contains the certificate and its key.").optional(),
        acme: boolean("Whether Marathon orders the certificate by ACME.").optional(),
      },
      "The source of the host's certificate.",
    ).optional(),
  },
  "An HTTP route. The most specific host wins, and then the longest path.",
).named("ServiceRoute");

const listener = object(
  {
    port: integer("The port that the proxies listen on."),
    lastPort: integer("The last port of a range.").optional(),
    address: string("The only address that the proxies listen on.").optional(),
    mode: enumOf(["http", "tcp", "udp"], "Whether the proxy balances requests, connections or UDP sessions."),
    direct: boolean("Set in `directListeners`.").optional(),
    passesTls: boolean(
      "If the port is a proxy's HTTPS port, the service gets the connections for hosts without a route.",
    ).optional(),
    portIndex,
    groups,
    ...httpOptions,
  },
  "A port of the proxies that belongs to this service alone.",
).named("ServiceListener");

export const endpointStates = ["starting", "unhealthy", "notReady", "serving", "draining", "unreachable"] as const;

const endpoint = object(
  {
    id: string("The task ID, or for a pod the executor ID. It changes when the instance is restarted."),
    instanceId: string("The ID of the instance."),
    taskIds: array(string(), "The IDs of a pod's Mesos tasks. Only for pods.").optional(),
    number: integer("The instance number. Only for `instanceNumbers`.").optional(),
    names: array(
      string(),
      "The names of a Compose replica on its networks: `PROJECT-SERVICE-N`, and the host name that it keeps if that differs.",
    ).optional(),
    state: enumOf(
      endpointStates,
      "Only a `serving` instance receives new traffic. `starting`: it is not running, or has not passed its health checks yet. `notReady`: it has not passed its readiness checks. `draining`: it is about to be stopped.",
    ),
    isFallback: boolean(
      "Set for a running Compose replica that is not healthy. Its published ports use it while no instance is `serving`.",
    ).optional(),
    weight: number("The relative share of new traffic. It is 1 unless a canary weight applies, and 0 means no traffic."),
    agentId: string("The ID of the agent."),
    host: string("The host name of the agent."),
    ipAddress: string("The IP address of the task, which is the container's address on a container network.").optional(),
    networks: array(string(), "The IDs of the instance's networks, if `ipAddress` is on the cluster network.").optional(),
    ports: array(
      object({
        hostPort: integer("The port on `host`. Clients use this port if it is present.").optional(),
        containerPort: integer("The port on `ipAddress`.").optional(),
      }),
      "One entry for each of the service's `ports`.",
    ),
  },
  "An instance that has a task on an agent.",
).named("ServiceEndpoint");

const serviceFields = {
  id: string("The ID of the app or pod."),
  dnsName: string("The name of the service, such as `db.shop.mesolite.internal`."),
  ports: array(servicePort, "The ports, in the order of the definition."),
  routes: array(route, "The HTTP routes."),
  listeners: array(listener, "The single TCP ports on all addresses of the proxies."),
  extendedListeners: array(
    listener,
    "The listeners with UDP, a range or an address. They are apart, so that a watcher that ignores addresses never opens a loopback port publicly.",
  ).optional(),
  directListeners: array(listener, "The ports that open on the agents of the instances. Proxies ignore them.").optional(),
  awaitsListening: boolean(
    "Whether the proxies keep using a draining instance until another one listens on its ports.",
  ).optional(),
  networks: array(
    object({
      id: string("The ID of the network, such as `/shop/default`."),
      aliases: array(string(), "The lowercase names of the service on this network, including the last segment of its ID."),
    }),
    "The named networks of the definition. On a cluster network, the service has a virtual IP for all ports.",
  ).optional(),
  replicaAlias: string("The alias that stands only for the endpoint with this name.").optional(),
  restrictedPorts: array(
    integer("An index in `ports`."),
    "The ports whose access rules belong to routes that another service holds.",
  ).optional(),
  publishedPorts: array(
    string(),
    "The host ports that a Compose service publishes on its agents, such as `31053/udp`.",
  ).optional(),
  countsRequests: boolean(
    "Whether the proxies report the request rate of this service, because it is autoscaled by it.",
  ).optional(),
};

export const serviceDefinitionSchema = object(serviceFields, "How an app or pod is reached.").named("ServiceDefinition");

export const appServiceSchema = object(
  { ...serviceFields, endpoints: array(endpoint, "The instances.") },
  "An app or pod as a target of traffic.",
).named("Service");

/** A line of the watch stream. No event is large: Marathon splits a long list into several `update` events. */
export const serviceWatchEventSchema = union(
  [
    object(
      {
        type: literal("subscribed"),
        watchId: string("Identifies this stream in reports."),
        frameworkId: string("The framework ID of Marathon.").optional(),
      },
      "The first event. The `update` events up to `synced` contain all services, and replace the watcher's previous state.",
    ),
    object(
      {
        type: literal("update"),
        revision: integer("Increases with each change. The updates of a snapshot have the same revision."),
        services: array(
          object({
            id: string("The ID of the service."),
            definition: serviceDefinitionSchema.describe("Present if the service is new or has changed.").optional(),
            endpoints: array(endpoint, "New and changed endpoints."),
            removedEndpoints: array(string(), "The IDs of endpoints that no longer exist."),
          }),
          "New and changed services.",
        ),
        removedServices: array(string(), "The IDs of services that no longer exist."),
      },
      "Changes to services.",
    ),
    object({ type: literal("synced") }, "The watcher has received all services."),
    object({ type: literal("heartbeat") }, "Sent when the stream is otherwise idle."),
  ],
  "An event of the service watch stream.",
).named("ServiceWatchEvent");

/** The fields are the query parameters of the watch stream. */
export const serviceWatcherSchema = object(
  {
    kind: enumOf(["dns", "proxy"], "The kind of daemon."),
    host: string("The host name or IP address at which clients reach the daemon."),
    port: integer("The daemon's DNS or HTTP port.").optional(),
    httpsPort: integer("The HTTPS port of a proxy.").optional(),
    groups: array(string(), "The groups that a proxy serves.").optional(),
    reservedPorts: array(
      integer(),
      "The ports of SSH and of the daemons on a proxy's machine, which it does not open.",
    ).optional(),
    daemonAddresses: array(string(), "The `ADDRESS:PORT` of each reserved port that is reserved only there.").optional(),
    ip: string("The address that a proxy listens on. A proxy that sends it also reports its ports.").optional(),
    minPort: integer("The lowest port that a proxy may open, if it is unprivileged.").optional(),
    adminHost: string("The address that `adminPort` is bound to, such as `127.0.0.1` or `0.0.0.0`.").optional(),
    adminPort: integer("The port of a DNS server's HTTP API, or the admin port of a proxy.").optional(),
    level: integer("The level of the watch protocol that the watcher has sent.").optional(),
  },
  "A DNS server or proxy that follows the services.",
).named("ServiceWatcher");

export const serviceWatcherListSchema = object(
  { watchers: array(serviceWatcherSchema, "The watchers, including those that have disconnected in the last few seconds.") },
  "A list of DNS servers and proxies.",
).named("ServiceWatcherList");

export const drainWaitFields = {
  watchers: array(serviceWatcherSchema, "Up to five of the watchers that have not released the instance."),
  untilMs: number("When Marathon kills the instance even if it has not been released, in milliseconds since the epoch."),
};

export const portFailureReasons = ["inUse", "notPermitted", "noSuchAddress", "limit", "firewall", "failed"] as const;

const portFailure = object({
  listen: string("The listener, in the notation of `listen`."),
  port: integer("The first port that is affected."),
  reason: enumOf(portFailureReasons, "Why clients cannot reach it."),
});

/** The errors of the proxy that the owner of a service can act on. */
export const requestFailureReasons = [
  "connect_failed",
  "instance_closed",
  "invalid_response",
  "instance_tls",
  "instance_timeout",
  "auth_unavailable",
  "overloaded",
  "address_denied",
  "rate_limited",
  "body_too_large",
] as const;

export const requestFailureFields = {
  reason: enumOf(requestFailureReasons, "The reason in the `Mesolite-Proxy-Error` header."),
  count: integer("The number of requests. It starts again after five minutes without one, and when the routes change."),
};

export const watchReportSchema = object(
  {
    revision: integer("The last update that the watcher has applied."),
    busyEndpoints: array(string(), "The IDs of `draining` endpoints that still have traffic from this watcher."),
    ports: object(
      {
        addresses: array(string(), "The addresses that the proxy can listen on."),
        failures: array(portFailure, "All other listeners up to `revision` are open, unless they are reserved."),
      },
      "The state of a proxy's ports. Absent if it is the same as in the previous report of the stream.",
    ).optional(),
    failedRequests: array(
      object({ service: string("The ID of the service."), ...requestFailureFields }),
      "The recent errors of a proxy. Absent if they are the same as in the previous report of the stream.",
    ).optional(),
    requestRates: record(
      number(),
      "The recent HTTP requests per second of services with `countsRequests`, by service ID. Only proxies send this field, about every five seconds.",
    ).optional(),
  },
  "A report from a DNS server or proxy. Marathon stops a draining instance when no report lists it as busy.",
).named("WatchReport");

export type ServiceDefinition = Infer<typeof serviceDefinitionSchema>;
export type AppService = Infer<typeof appServiceSchema>;
export type ServicePort = Infer<typeof servicePort>;
export type ServiceRoute = Infer<typeof route>;
export type ServiceListener = Infer<typeof listener>;
export type ServiceEndpoint = Infer<typeof endpoint>;
export type ServiceWatchEvent = Infer<typeof serviceWatchEventSchema>;
export type ServiceWatcher = Infer<typeof serviceWatcherSchema>;
export type ServiceWatcherList = Infer<typeof serviceWatcherListSchema>;
export type WatchReport = Infer<typeof watchReportSchema>;
export type PortReport = NonNullable<Infer<typeof watchReportSchema>["ports"]>;
export type PortFailure = Infer<typeof portFailure>;
export type RequestFailure = NonNullable<WatchReport["failedRequests"]>[number];

export function listenersOf({ listeners, extendedListeners }: ServiceDefinition): readonly ServiceListener[] {
  return extendedListeners ? [...listeners, ...extendedListeners] : listeners;
}

/** Whether a rule stands for a whole port. A published port 80 is the route for all hosts. */
export function isWholePort(rule: ServiceRoute | ServiceListener): boolean {
  return "port" in rule || rule.host === "*";
}

/** Whether a proxy must not serve a rule unless it knows the settings of routes. */
export function isGuarded(rule: ServiceRoute | ServiceListener): boolean {
  return hasAccessRule(rule) || Boolean(rule.maintenance) || "redirectToHost" in rule;
}

/** Returns the indexes of the ports that are behind an access rule. */
export function restrictedIndexesOf(service: ServiceDefinition): readonly number[] {
  const rules = [...service.routes, ...listenersOf(service)].filter(hasAccessRule);
  return [...new Set([...rules.map((rule) => rule.guardedPortIndex ?? rule.portIndex), ...(service.restrictedPorts ?? [])])];
}

/** Returns an endpoint's host ports that only the cluster may reach because of an access rule, such as `31080/tcp`. */
export function restrictedHostPortsOf(service: ServiceDefinition, ports: ServiceEndpoint["ports"]): readonly string[] {
  return restrictedIndexesOf(service)
    .flatMap((index) => {
      const hostPort = ports[index]?.hostPort;
      return hostPort ? (service.ports[index]?.protocols.map((protocol) => `${hostPort}/${protocol}`) ?? []) : [];
    })
    .filter((port) => !service.publishedPorts?.includes(port));
}
