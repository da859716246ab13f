/**
 * Reads the `HAPROXY_` labels of marathon-lb. Labels are free text that may have been stored without any check, so this module
 * never rejects a definition. It skips what it cannot use, and reports an issue.
 */
import type { LabelIssue, ServiceListener, ServiceRoute } from "@mesolite/api";
import type { AppPort } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { isTcp } from "./exposures.ts";
import { HaproxyTemplates } from "./haproxy-templates.ts";
import {
  isValidHost,
  isValidProxyGroup,
  isValidRoutePath,
  normaliseHost,
  normaliseRoutePath,
  parsePort,
} from "./route-syntax.ts";

/** A route or listener, with the path of the field that defines it. */
export interface Sourced<T> {
  readonly value: T;
  readonly field: string;
  /** Set for a virtual host with a port. Routes ignore the port, so a claim of the host without one takes precedence. */
  readonly yields?: true;
}

export interface LabelRouting {
  readonly routes: Sourced<ServiceRoute>[];
  readonly listeners: Sourced<ServiceListener>[];
  /** The indexes of the ports that must not be served, because a label restricts access in a way that the proxy cannot enforce. */
  readonly restrictedPorts: Set<number>;
}

const prefix = "HAPROXY_";
const labelsPath = "/labels/";

/** The limit for one definition. The routes of a port are the product of hosts and paths, so labels could define millions. */
const maxRoutes = 1_000;
/** Every proxy opens a socket for each listener. The limit equals that of the entries in `expose`. */
const maxListeners = 100;

const supported: ReadonlySet<string> = new Set([
  "GROUP",
  "VHOST",
  "PATH",
  "PORT",
  "MODE",
  "ENABLED",
  "STICKY",
  "REDIRECT_TO_HTTPS",
  "USE_HSTS",
  "HTTP_BACKEND_PROXYPASS_PATH",
]);

/** These labels hold a plain value, although their names resemble those of templates. */
const valueLabels: ReadonlySet<string> = new Set([
  "BACKEND_WEIGHT",
  "BACKEND_HEALTHCHECK_PORT_INDEX",
  "HTTP_BACKEND_REVPROXY_PATH",
  "HTTP_BACKEND_REDIR",
]);

const templateName = /FRONTEND|BACKEND|USERLIST|HEAD$/;
const accessLabel = /^AUTH$|NETWORK_ALLOWED_ACL$|ACL_ALLOW_DENY$/;
/** The options of `bind` that change neither who can connect nor the protocol. */
const tuningOptions = /^(\s*(tfo|defer-accept|v4v6|(maxconn|backlog|mss|tcp-ut) \d+[a-z]*)\b){1,10}\s*$/;

export function hasHaproxyLabels({ labels }: App): boolean {
  return Object.keys(labels).some((label) => label.startsWith(prefix));
}

/** Apps with the same deployment group are the two colours of a blue-green deployment. */
export function deploymentGroupOf({ labels }: App): string | undefined {
  return labels["HAPROXY_DEPLOYMENT_GROUP"] || undefined;
}

/** Returns the routes and listeners that the labels define, and adds the labels that have no effect to `issues`. */
export function labelRoutingOf(app: App, ports: readonly AppPort[], issues: LabelIssue[]): LabelRouting {
  const routing: LabelRouting = { routes: [], listeners: [], restrictedPorts: new Set() };
  if (!hasHaproxyLabels(app)) return routing;
  const templates = new HaproxyTemplates();
  const restrictedListeners = new Set<number>();
  for (const [label, value] of Object.entries(app.labels)) {
    if (!label.startsWith(prefix) || label === "HAPROXY_GROUP" || label.startsWith("HAPROXY_DEPLOYMENT_")) continue;
    const [, index, name] = /^HAPROXY_(0|[1-9]\d*)_(.+)$/.exec(label) ?? [];
    const port = ports[Number(index)];
    const reason = name === undefined ? "unsupported" : port && isTcp(port) ? issueOf(name, value, templates) : "noSuchPort";
    if (reason) issues.push({ label, reason });
    if (reason === "restrictsPort") routing.restrictedPorts.add(Number(index));
    if (reason === "restrictsListener") restrictedListeners.add(Number(index));
  }
  const appGroups = parseGroups(app.labels["HAPROXY_GROUP"] ?? "");
  if (!appGroups) issues.push({ label: "HAPROXY_GROUP", reason: "invalidValue" });
  for (const port of ports.filter(isTcp)) {
    const labels = new PortLabels(app, port.index, issues);
    const groups = labels.has("GROUP") ? labels.read("GROUP", parseGroups) : appGroups;
    if (labels.has("ENABLED") && !labels.read("ENABLED", parseBoolean)) continue;
    if (groups?.length === 0) labels.reportFirst(["VHOST", "PORT", "ENABLED"], "noGroup");
    if (!groups?.length) continue;
    const options = httpOptionsOf(labels, port.index, groups);
    const listeners = listenersOf(app, port, labels, options);
    routing.routes.push(...routesOf(labels, options, listeners[0]?.value.port, maxRoutes - routing.routes.length));
    if (!restrictedListeners.has(port.index)) routing.listeners.push(...listeners);
  }
  routing.routes.sort((a, b) => Number(a.yields ?? false) - Number(b.yields ?? false));
  const [surplus] = routing.listeners.splice(maxListeners);
  if (surplus) issues.push({ label: surplus.field.slice(labelsPath.length), reason: "tooManyRoutes" });
  return routing;
}

function issueOf(name: string, value: string, templates: HaproxyTemplates): LabelIssue["reason"] | undefined {
  if (supported.has(name) || value.trim() === "") return undefined;
  if (accessLabel.test(name)) return "restrictsPort";
  if (name === "BALANCE" && value === "roundrobin") return undefined;
  if (name === "BIND_ADDR") return ["*", "0.0.0.0", "::", "[::]"].includes(value.trim()) ? undefined : "restrictsListener";
  if (name === "BIND_OPTIONS" && tuningOptions.test(value)) return "unsupported";
  if (name === "SSL_CERT" || name === "BIND_OPTIONS") return "restrictsListener";
  if (valueLabels.has(name) || !templateName.test(name)) return "unsupported";
  return templates.restrictsAccess(value) ? "restrictsPort" : "rawTemplate";
}

/** The labels `HAPROXY_n_NAME` of one port. An empty label counts as absent, because package templates leave unused ones empty. */
class PortLabels {
  private readonly app: App;
  private readonly index: number;
  private readonly issues: LabelIssue[];

  constructor(app: App, index: number, issues: LabelIssue[]) {
    this.app = app;
    this.index = index;
    this.issues = issues;
  }

  has(name: string): boolean {
    return this.text(name) !== "";
  }

  /** Returns undefined if the label is absent or invalid. */
  read<T>(name: string, parse: (text: string) => T | undefined): T | undefined {
    if (!this.has(name)) return undefined;
    const value = parse(this.text(name));
    if (value === undefined) this.reportFirst([name], "invalidValue");
    return value;
  }

  items(name: string, separator: RegExp): string[] {
    return splitList(this.text(name), separator);
  }

  /** Returns the distinct valid items of a label. */
  parseItems(name: string, items: readonly string[], parse: (item: string) => string | undefined): string[] {
    const parsed = items.map(parse);
    if (parsed.includes(undefined)) this.reportFirst([name], "invalidValue");
    return [...new Set(parsed.filter((item) => item !== undefined))];
  }

  /** Reports an issue for the first of these labels that is present. */
  reportFirst(names: readonly string[], reason: LabelIssue["reason"]): void {
    const name = names.find((one) => this.has(one));
    if (name !== undefined) this.issues.push({ label: this.label(name), reason });
  }

  field(name: string): string {
    return labelsPath + (this.has(name) ? this.label(name) : "HAPROXY_GROUP");
  }

  private label(name: string): string {
    return `${prefix}${this.index}_${name}`;
  }

  text(name: string): string {
    return this.app.labels[this.label(name)]?.trim() ?? "";
  }
}

type HttpOptions = Omit<ServiceListener, "port" | "mode">;

function httpOptionsOf(labels: PortLabels, portIndex: number, groups: readonly string[]): HttpOptions {
  const stripPrefix = labels.read("HTTP_BACKEND_PROXYPASS_PATH", parsePath);
  return {
    portIndex,
    groups,
    ...(stripPrefix === undefined || stripPrefix === "/" ? {} : { stripPrefix }),
    sticky: labels.read("STICKY", parseBoolean) ?? false,
    redirectToHttps: labels.read("REDIRECT_TO_HTTPS", parseBoolean) ?? false,
    hsts: labels.read("USE_HSTS", parseBoolean) ?? false,
  };
}

function routesOf(
  labels: PortLabels,
  options: HttpOptions,
  listenPort: number | undefined,
  limit: number,
): Sourced<ServiceRoute>[] {
  if (!labels.has("VHOST")) {
    labels.reportFirst(["PATH", "REDIRECT_TO_HTTPS", "USE_HSTS"], "noHost");
    return [];
  }
  const [hostItems, pathItems] = [labels.items("VHOST", /,+/), labels.has("PATH") ? labels.items("PATH", /\s+/) : ["/"]];
  if (hostItems.length * pathItems.length > limit) {
    labels.reportFirst(["VHOST"], "tooManyRoutes");
    return [];
  }
  const hosts = labels.parseItems("VHOST", hostItems, parseVirtualHost);
  // An invalid path gives no route. Falling back to `/` would publish more than the definition intends.
  const paths = labels.parseItems("PATH", pathItems, parsePath);
  const field = labels.field("VHOST");
  const setsHost = rewritesHost(labels);
  return hosts.flatMap((virtualHost) => {
    const [host = "", port] = virtualHost.split(":");
    // The listener serves these requests. A route would also publish the service on ports 80 and 443.
    if (Number(port) === listenPort && port !== "80" && port !== "443") return [];
    const route = { host, ...options, ...(setsHost && hostHeaderOf(virtualHost)) };
    return paths.map((path) => ({ value: { ...route, path }, field, ...(port !== undefined && { yields: true as const }) }));
  });
}

/** The default glue template of `PROXYPASS_PATH` sets `Host` to the virtual host. */
function rewritesHost(labels: PortLabels): boolean {
  const glue = labels.text("HTTP_BACKEND_PROXYPASS_GLUE");
  return labels.has("HTTP_BACKEND_PROXYPASS_PATH") && (glue === "" || /set-header\s+host\s+\{hostname\}/i.test(glue));
}

function hostHeaderOf(virtualHost: string | undefined): Pick<HttpOptions, "hostHeader"> {
  return virtualHost === undefined || virtualHost.startsWith("*") ? {} : { hostHeader: virtualHost };
}

function listenersOf(app: App, port: AppPort, labels: PortLabels, options: HttpOptions): Sourced<ServiceListener>[] {
  const mode = labels.read("MODE", parseMode) ?? (labels.has("VHOST") || hasHttpCheck(app, port) ? "http" : "tcp");
  const listenPort = labels.has("PORT") ? labels.read("PORT", parsePort) : port.servicePort;
  if (!listenPort) return [];
  const [firstHost = ""] = labels.text("VHOST").split(",", 1);
  const header = mode === "http" && rewritesHost(labels) && hostHeaderOf(parseVirtualHost(firstHost));
  // The redirect and HSTS labels apply to the virtual hosts. A dedicated port has no HTTPS counterpart.
  return [
    {
      value: { port: listenPort, mode, ...options, ...header, redirectToHttps: false, hsts: false },
      field: labels.field("PORT"),
    },
  ];
}

function hasHttpCheck({ pod, healthChecks }: App, { index, name }: AppPort): boolean {
  if (pod)
    return pod.containers.some(({ healthCheck }) => healthCheck?.http?.endpoint === name && healthCheck?.http?.scheme === "HTTP");
  return healthChecks.some(
    ({ protocol, portIndex }) => portIndex === index && (protocol === "HTTP" || protocol === "MESOS_HTTP"),
  );
}

/** Stops a little after the largest limit, so that a very long label costs little and still exceeds that limit. */
function splitList(text: string, separator: RegExp): string[] {
  return text
    .split(separator, 2 * maxRoutes)
    .map((item) => item.trim())
    .filter((item) => item !== "");
}

function parseGroups(text: string): readonly string[] | undefined {
  const groups = [...new Set(splitList(text, /,+/))];
  return groups.length <= maxGroups && groups.every(isValidProxyGroup) ? groups : undefined;
}

/** Each route repeats the list of groups in the watch stream. */
const maxGroups = 16;

/** Returns the normalized `HOST` or `HOST:PORT` of an item in `VHOST`. */
export function parseVirtualHost(text: string): string | undefined {
  const [name = "", port, surplus] = text.trim().split(":", 3);
  const host = normaliseHost(name);
  if (!isValidHost(host) || surplus !== undefined) return undefined;
  if (port === undefined) return host;
  return parsePort(port) === undefined ? undefined : `${host}:${port}`;
}

function parsePath(text: string): string | undefined {
  return isValidRoutePath(text) ? normaliseRoutePath(text) : undefined;
}

function parseMode(text: string): ServiceListener["mode"] | undefined {
  const mode = text.toLowerCase();
  return mode === "http" || mode === "tcp" ? mode : undefined;
}

function parseBoolean(text: string): boolean | undefined {
  if (/^(true|t|yes|y)$/i.test(text)) return true;
  return /^(false|f|no|n)$/i.test(text) ? false : undefined;
}
