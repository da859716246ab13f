/** Translates a route or a dedicated port to the dynamic configuration of Traefik 3. */
import { createHash } from "node:crypto";
import { isGuarded, isPlainPort, routeSettingNames, type ServiceRoute } from "@mesolite/api";
import { hstsSeconds } from "../http/response-rules.ts";
import { type Address, addressOf, type Claim, modeOf, type Rule, usesHttp2 } from "../routing/balancer.ts";

/** The names that Traefik's static configuration defines. */
export interface TraefikNames {
  readonly httpEntryPoint: string;
  readonly httpsEntryPoint: string;
  /** The certificate resolver for routes with `"tls": "acme"`. */
  readonly certResolver: string | undefined;
}

export type Section = "http.routers" | "http.services" | "http.middlewares" | "tcp.routers" | "tcp.services";
export type ConfigItem = readonly [section: Section, name: string, value: object];

interface Server {
  readonly address: string;
  readonly weight: number;
}

/** Traefik's weights are integers. The heaviest instance gets this one. */
const maxWeight = 10_000;

/** @param claims all claims of one route or port. The options of the first one apply */
export function traefikItems(claims: readonly [Claim, ...Claim[]], names: TraefikNames, proxy: Address): ConfigItem[] {
  const [{ rule, balancer }] = claims;
  if ("port" in rule && !isPlainPort(rule)) return []; // An entry point could make a loopback port public.
  if (modeOf(rule) === "tcp" && rule.allow) return []; // The proxy would check Traefik's address instead of the client's.
  const name = nameOf(balancer.name);
  const active = claims.filter((claim) => modeOf(claim.rule) === modeOf(rule));
  const isRelayed = active.some(needsRelay);
  const relay = { address: hostPortOf({ host: proxy.host, port: "port" in rule ? rule.port : proxy.port }), weight: 1 };
  const servers = isRelayed ? [relay] : serversOf(active);
  if ("port" in rule && rule.mode === "tcp") return tcpItems(name, `port-${rule.port}`, servers);
  const loadBalancer = {
    passHostHeader: true,
    servers: servers.map(({ address, weight }) => ({ url: `${usesHttp2(rule) ? "h2c" : "http"}://${address}`, weight })),
    ...(rule.sticky && !isRelayed && { sticky: { cookie: { name: balancer.cookieName, httpOnly: true } } }),
  };
  return [
    ["http.services", name, { loadBalancer }],
    ...httpRouters(name, isRelayed ? { ...rule, stripPrefix: undefined } : rule, names),
  ];
}

/** Only the proxy can reach an isolated port and apply a route's settings. It then also balances and removes the prefix. */
function needsRelay({ service, rule }: Claim): boolean {
  if (isGuarded(rule) || rule.hostHeader || routeSettingNames.some((name) => rule[name])) return true;
  return [...service.endpoints.values()].some(({ networks, ports }) => networks && !ports[rule.portIndex]?.hostPort);
}

/** Traefik logs these names and uses them in metrics. The hash keeps `a.b` and `a-b` apart. */
function nameOf(route: string): string {
  const readable = route.replace(/[^a-z0-9]+/gi, "-").replace(/^-|-$/g, "") || "any";
  return `${readable.slice(0, 100)}-${createHash("sha256").update(route).digest("hex").slice(0, 8)}`;
}

function serversOf(claims: readonly Claim[]): Server[] {
  const servers = claims.flatMap(({ service, rule }) =>
    [...service.endpoints.values()].flatMap((endpoint) => {
      const address = endpoint.state === "serving" && endpoint.weight > 0 && addressOf(endpoint, rule.portIndex);
      return address ? [{ address: hostPortOf(address), weight: endpoint.weight }] : [];
    }),
  );
  const heaviest = servers.reduce((max, { weight }) => Math.max(max, weight), 0);
  const scale = servers.every(({ weight }) => weight === heaviest) ? 1 : maxWeight;
  return servers.map(({ address, weight }) => ({ address, weight: Math.max(1, Math.round((weight / heaviest) * scale)) }));
}

function hostPortOf({ host, port }: Address): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** Traefik's TCP servers have no weights, so each weight gets its own service. */
function tcpItems(name: string, entryPoint: string, servers: readonly Server[]): ConfigItem[] {
  if (servers.length === 0) return [];
  const pools = [...new Set(servers.map(({ weight }) => weight))].map((weight, i) => {
    const members = servers.filter((server) => server.weight === weight).map(({ address }) => ({ address }));
    return { name: `${name}-${i}`, weight: weight * members.length, members };
  });
  return [
    ["tcp.routers", name, { entryPoints: [entryPoint], rule: "HostSNI(`*`)", service: name }],
    ["tcp.services", name, { weighted: { services: pools.map((pool) => ({ name: pool.name, weight: pool.weight })) } }],
    ...pools.map((pool): ConfigItem => ["tcp.services", pool.name, { loadBalancer: { servers: pool.members } }]),
  ];
}

function httpRouters(name: string, rule: Rule, names: TraefikNames): ConfigItem[] {
  const items: ConfigItem[] = [];
  const middleware = (kind: string, value: object): string => {
    items.push(["http.middlewares", `${name}-${kind}`, value]);
    return `${name}-${kind}`;
  };
  const forwarding = [
    // Without `--trusted_proxies`, the proxy sees only Traefik's address, which may be on the list.
    ...(rule.allow?.length ? [middleware("allow", { ipAllowList: { sourceRange: rule.allow } })] : []),
    ...(rule.stripPrefix === undefined ? [] : [middleware("strip", { stripPrefix: { prefixes: [rule.stripPrefix] } })]),
    middleware("retry", { retry: { attempts: 3 } }),
  ];
  const match = "port" in rule ? { rule: "PathPrefix(`/`)" } : { rule: ruleOf(rule), priority: priorityOf(rule) };
  const plain = rule.redirectToHttps ? [middleware("redirect", { redirectScheme: { scheme: "https", permanent: true } })] : [];
  const entryPoints = ["port" in rule ? `port-${rule.port}` : names.httpEntryPoint];
  items.push(["http.routers", name, { entryPoints, ...match, service: name, middlewares: [...plain, ...forwarding] }]);
  if ("port" in rule || !(rule.tls ?? (rule.redirectToHttps || rule.hsts))) return items;
  const hsts = rule.hsts ? [middleware("hsts", { headers: { stsSeconds: hstsSeconds } })] : [];
  const tls = rule.tls?.acme && names.certResolver !== undefined ? { certResolver: names.certResolver } : {};
  const secure = { entryPoints: [names.httpsEntryPoint], ...match, service: name, middlewares: [...hsts, ...forwarding], tls };
  return [...items, ["http.routers", `${name}-https`, secure]];
}

/** Traefik's `PathPrefix` also matches a part of a segment, so it gets a trailing slash. */
function ruleOf({ host, path }: ServiceRoute): string {
  const quote = (text: string): string => (text.includes("`") ? JSON.stringify(text) : `\`${text}\``);
  const prefix = path.replace(/\/$/, "");
  const paths = prefix === "" ? [] : [`(Path(${quote(prefix)}) || PathPrefix(${quote(`${prefix}/`)}))`];
  if (host === "*") return paths[0] ?? "PathPrefix(`/`)";
  const hosts = host.startsWith("*.")
    ? `HostRegexp(${quote(`^[^.]+${host.slice(1).replaceAll(".", "\\.")}$`)})`
    : `Host(${quote(host)})`;
  return [hosts, ...paths].join(" && ");
}

/** The most specific host wins, and then the longest path. */
function priorityOf({ host, path }: ServiceRoute): number {
  return (host === "*" ? 0 : host.startsWith("*.") ? 100_000 : 200_000) + path.length;
}
