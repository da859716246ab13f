/** Translates each Traefik router on its own. `traefik-routes.ts` decides which of the results are served together. */
import { type App, type Exposure, isIpv4Address } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { declaredPortsOf, portName, portOfName } from "./declared-ports.ts";
import { imagePortsOf } from "./image-ports.ts";
import { appSegmentOf, type Project } from "./load-project.ts";
import { field } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { type Position, Problems } from "./problems.ts";
import type { ProjectSecret } from "./service-mounts.ts";
import type { NetworkMode } from "./service-networks.ts";
import {
  isTrue,
  type LabelledService,
  listOf,
  type Section,
  sectionsNamed,
  type TraefikConfig,
  warnOfIgnored,
} from "./traefik-labels.ts";
import { type Effects, effectsOf } from "./traefik-middlewares.ts";
import { matchesOfRule, type RuleMatch } from "./traefik-rule.ts";

export interface RoutedService extends LabelledService {
  readonly node: Node;
  readonly image: string;
  readonly mode: NetworkMode;
}

/** One alternative of a router's rule. */
export interface Candidate extends RuleMatch {
  readonly router: Section;
  readonly position: Position;
  /** The name of the Compose service that receives the requests. */
  readonly target: string;
  readonly priority: number;
  /** `redirect` is a router for plain HTTP that only redirects to HTTPS. */
  readonly scheme: "http" | "https" | "any" | "redirect";
  /** Whether its entry points exclude HTTPS. Otherwise Traefik's own configuration may enable TLS for it. */
  readonly isPlainOnly: boolean;
  /** The access rules in a comparable form, `unknown` if they cannot be translated, or undefined if there are none. */
  readonly protection: string | undefined;
  /** The error says why it cannot be served. */
  readonly exposure: Result<Exposure>;
  readonly users: ProjectSecret | undefined;
}

/** Traefik's own configuration defines the entry points. One with an unusual name may listen on a private address. */
const plainEntryPoint = /^(web|http|(web[-_]?)?(in|un)secure)$/i;
const secureEntryPoint = /^(https|(web[-_]?)?secured?)$/i;

const routerOption = /^(rule|rulesyntax|entrypoints|middlewares|service|priority|tls|tls\.certresolver)$/;

export function candidatesOf(
  router: Section,
  config: TraefikConfig,
  services: ReadonlyMap<string, RoutedService>,
  project: Project,
): Candidate[] {
  const { options } = router;
  const { text: rule = "", position = router.position } = options.get("rule") ?? {};
  const balancer = balancerOf(router, config);
  const target = (balancer.ok && balancer.value?.owner) || router.owner;
  const backend = balancer.ok ? backendOf(balancer.value, services.get(target)!, project) : balancer;
  const effects = routerEffectsOf(router, config, project);
  const { prefixes = [], users, redirectToHttps = false, ...settings }: Effects = effects.ok ? effects.value : {};
  const scheme = schemeOf(router, redirectToHttps);
  const entryPoints = listOf(options.get("entrypoints"));

  function exposureOf({ host, path, unsupported }: RuleMatch): Result<Exposure> {
    if (!effects.ok) return effects;
    if (!backend.ok) return backend;
    if (unsupported !== undefined) return err(`a route has only a host and a path prefix, and cannot express ${unsupported}`);
    if (entryPoints.length > 0 && !entryPoints.some((name) => plainEntryPoint.test(name) || secureEntryPoint.test(name)))
      return err(`the entry point "${entryPoints[0]}" may be private, unlike "web" and "websecure"`);
    const stripped = prefixes.find((prefix) => prefix !== "/" && (prefix.startsWith(path) || path.startsWith(prefix)));
    if (stripped !== undefined && stripped !== path) return err(`a route can strip only its own path, not ${stripped}`);
    const route = { host, ...(path !== "/" && { path }), ...(stripped && { stripPrefix: true }) };
    return ok({ ...route, ...backend.value, ...(scheme === "https" && tlsOf(host)), ...settings });
  }

  const access = [settings.allow, settings.basicAuth, settings.forwardAuth];
  // A router to a service such as `noop@internal` can exist to hide a path.
  const protection = !effects.ok || !balancer.ok ? "unknown" : access.some(Boolean) ? JSON.stringify(access) : undefined;
  const priority = Number(options.get("priority")?.text) || rule.length;
  return matchesOfRule(rule).map((match) => ({
    ...match,
    router,
    position,
    target,
    priority,
    scheme,
    isPlainOnly: scheme !== "https" && arePlain(entryPoints),
    protection,
    users,
    exposure: exposureOf(match),
  }));
}

function routerEffectsOf({ options }: Section, config: TraefikConfig, project: Project): Result<Effects> {
  for (const [key, option] of options) {
    if (/^(tls\.domains|observability\.)/.test(key)) warnOfIgnored(option, project.problems);
    // TLS options can require client certificates, and a misspelled key can be that of the middlewares.
    else if (!routerOption.test(key)) return err(`its option "${key}" cannot be translated, and may restrict access`);
  }
  return effectsOf(listOf(options.get("middlewares")), config, project);
}

function arePlain(entryPoints: readonly string[]): boolean {
  return entryPoints.length > 0 && entryPoints.every((name) => plainEntryPoint.test(name));
}

function schemeOf({ options }: Section, redirects: boolean): Candidate["scheme"] {
  if (isTrue(options.get("tls")) || [...options.keys()].some((key) => key.startsWith("tls."))) return "https";
  const entryPoints = listOf(options.get("entrypoints"));
  if (arePlain(entryPoints)) return redirects ? "redirect" : "http";
  if (entryPoints.some((name) => secureEntryPoint.test(name))) return "https";
  return redirects ? "redirect" : "any";
}

/** Without a certificate, only requests that stay on the client's machine may use plain HTTP instead. */
function tlsOf(host: string): Exposure {
  if (/(^|\.)localhost$/.test(host)) return {};
  return host.startsWith("*") || isIpv4Address(host) ? { redirectToHttps: true } : { tls: "acme" };
}

/** Returns the Traefik service of a router, or undefined for the default one of its container. */
function balancerOf({ owner, options }: Section, { services }: TraefikConfig): Result<Section | undefined> {
  const reference = options.get("service")?.text;
  const named = reference ? sectionsNamed(reference, services) : [...services.values()].flat();
  const own = named.filter((section) => section.owner === owner);
  if (!reference) return own.length > 1 ? err('it has no "service" label, and the labels define several') : ok(own[0]);
  return named.length > 0
    ? ok(own[0] ?? named[0])
    : err(`its service "${reference}" is not defined in the labels of this project`);
}

function backendOf(balancer: Section | undefined, service: RoutedService, project: Project): Result<Exposure> {
  if (field(field(service.node, "x-mesolite"), "expose"))
    return err(`x-mesolite.expose replaces the routers of "${service.name}"`);
  if (service.mode !== "cluster" && service.mode !== "bridge")
    return err(`the network_mode of "${service.name}" gives it no ports of its own`);
  let [portText, protocol, sticky] = ["", "http", false];
  for (const [key, option] of balancer?.options ?? []) {
    project.problems.budget.spend(option.position, key.length);
    if (key === "loadbalancer.server.port") portText = option.text;
    else if (key === "loadbalancer.server.scheme") protocol = option.text.toLowerCase();
    else if (/^loadbalancer\.sticky(\.cookie)?$/.test(key)) sticky ||= isTrue(option);
    else if (key.startsWith("loadbalancer.server.") || !key.startsWith("loadbalancer."))
      return err(`${option.label} cannot be translated`);
    else if (key !== "loadbalancer.passhostheader" || !isTrue(option)) warnOfIgnored(option, project.problems);
    sticky ||= key.startsWith("loadbalancer.sticky.cookie.");
  }
  const port = portText === "" ? defaultPortOf(service, project) : portOfName(portName(Number(portText)));
  if (port === undefined)
    return err(portText === "" ? 'no port is known; list it in "expose"' : `"${portText}" is not a valid port`);
  if (protocol !== "http" && protocol !== "https" && protocol !== "h2c") return err(`the scheme "${protocol}" is not supported`);
  return ok({ port: portName(port), ...(protocol !== "http" && { protocol }), ...(sticky && { sticky }) });
}

/** Traefik uses the lowest port of the container. If the inspection of the image has failed, a deployed route keeps its port. */
function defaultPortOf({ name, node, image }: RoutedService, { id, cluster, network }: Project): number | undefined {
  const appId = `${id}/${appSegmentOf(name)}`;
  const inspected = cluster?.images
    .get(appId)
    ?.image?.ports.flatMap((port) => (port.endsWith("/udp") ? [] : Number.parseInt(port)));
  const deployed: Partial<App> | undefined = cluster?.apps.get(appId);
  const routed = [deployed?.expose ?? []].flat().flatMap(({ host, port }) => (host && portOfName(port)) || []);
  const declared = (["ports", "expose"] as const)
    .flatMap((key) => declaredPortsOf(node, key, network !== undefined, new Problems()))
    .flatMap(({ target, protocol }) => (protocol === "tcp" ? target : []));
  return [...declared, ...(inspected ?? routed)].toSorted((a, b) => a - b)[0] ?? imagePortsOf(image)[0];
}
