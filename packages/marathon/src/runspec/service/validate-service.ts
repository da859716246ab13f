/** Validates the `expose` and `clusterPort` fields of one app or pod. Labels are never rejected: see `haproxy-labels.ts`. */
import { defaultProxyGroup, type Exposure, listensOverlap, listenText, maxRangePorts, portCountOf } from "@mesolite/api";
import { namedNetworksOf } from "../app/app-networks.ts";
import { type AppPort, portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { nested, violation, type Violation } from "../failure.ts";
import { secretNameProblem } from "../secret-uses.ts";
import { canBeDirect } from "./direct-ports.ts";
import { certificateSecretOf, exposedPort, exposurePath, exposuresOf, listenOf, protocolOf, redirectsOf } from "./exposures.ts";
import {
  isIpv4Address,
  isValidHost,
  isValidProxyGroup,
  isValidRoutePath,
  normaliseHost,
  normaliseRoutePath,
} from "./route-syntax.ts";
import { claimKeyOf } from "./service-definition.ts";
import { validateRouteSettings, validateSettingsSize } from "./validate-route-settings.ts";
import { virtualIpsOf } from "./vip-labels.ts";

export function validateService(app: App): readonly Violation[] {
  const ports = portsOf(app);
  const exposures = exposuresOf(app);
  const tooLarge = validateSettingsSize(exposures);
  if (tooLarge.length > 0) return tooLarge;
  const before = (i: number): Exposure[] => exposures.slice(0, i).flatMap((one) => [one, ...redirectsOf(one)]);
  const entries = exposures.flatMap((exposure, i) =>
    nested(exposurePath(app, i), [
      ...validateTarget(exposure),
      ...validatePort(exposure, ports),
      ...validateListen(exposure, app, ports),
      ...validateDirect(exposure, app, ports),
      ...validateTls(exposure),
      ...validateAgainstEarlier(exposure, before(i)),
      ...validateRedirects(exposure, before(i)),
      ...validateRouteSettings(exposure),
    ]),
  );
  return [...entries, ...validateClusterPorts(app, ports)];
}

const hostOnlyFields = ["path", "tls", "stripPrefix", "redirectToHttps", "hsts", "redirectFrom"] as const;

function validateTarget(exposure: Exposure): Violation[] {
  const { host, path, listenPort, listen, mode, sticky, group } = exposure;
  if (listen !== undefined && (host ?? listenPort) !== undefined)
    return [violation("/listen", 'must not be combined with "host" or "listenPort"; use a list with one entry for each')];
  if ((host ?? listenPort ?? listen) === undefined)
    return [violation("/", 'must have a "host", such as "shop.example.com", or a "listenPort"')];
  if (host !== undefined && listenPort !== undefined)
    return [violation("/", 'must not have both "host" and "listenPort"; use a list with one entry for each')];
  const found: Violation[] = [];
  if (host === undefined) {
    for (const name of hostOnlyFields) if (exposure[name]) found.push(violation(`/${name}`, 'requires "host"'));
    if (sticky && mode !== "http") found.push(violation("/sticky", 'requires "mode": "http", because it uses a cookie'));
  } else {
    if (!isValidHost(normaliseHost(host))) found.push(violation("/host", hostError(host)));
    if (path !== undefined && !isValidRoutePath(path)) found.push(violation("/path", pathError));
    if (mode === "tcp") found.push(violation("/mode", '"tcp" requires "listenPort", because only HTTP requests name a host'));
  }
  if (group !== undefined && !isValidProxyGroup(group))
    found.push(violation("/group", "must be one name that consists of letters, digits, underscores, dots and hyphens"));
  return found;
}

function validateListen(exposure: Exposure, app: App, ports: readonly AppPort[]): Violation[] {
  if (exposure.listen === undefined) return [];
  const listen = listenOf(exposure);
  if (!listen)
    return [violation("/listen", 'must be [ADDRESS:]PORT[-PORT][/udp], such as "127.0.0.1:5432" or "10000-10100/udp"')];
  const count = portCountOf(listen);
  if (exposure.mode !== undefined && listen.mode === "udp") return [violation("/mode", "does not apply to UDP")];
  if (count === 1) return [];
  if (listen.mode === "http") return [violation("/mode", '"http" requires a single port')];
  if (count > maxRangePorts) return [violation("/listen", `has ${count} ports, but the limit is ${maxRangePorts}`)];
  const first = exposedPort(exposure, ports)?.containerPort;
  if (!first || namedNetworksOf(app).length === 0)
    return [violation("/listen", 'a range requires a container on the cluster network, and a port with a "containerPort"')];
  return first + count - 1 > 65_535 ? [violation("/listen", `${count} ports from the container port ${first} exceed 65535`)] : [];
}

function validateDirect(exposure: Exposure, app: App, ports: readonly AppPort[]): Violation[] {
  if (!exposure.direct) return [];
  const listen = exposure.listen === undefined ? undefined : listenOf(exposure);
  if (!listen || !canBeDirect(listen) || exposure.group !== undefined)
    return [violation("/direct", 'requires "listen" with one TCP or UDP port, no loopback or IPv6 address, and no "group"')];
  if (app.pod || app.container?.type !== "DOCKER" || !exposedPort(exposure, ports)?.containerPort)
    return [violation("/direct", 'requires an app with a container of type DOCKER, and a port with a "containerPort"')];
  return [];
}

function hostError(host: string): string {
  if (/[:/]/.test(host)) return 'must be a host name without a scheme, port or path, such as "shop.example.com"';
  if (/[, ]/.test(host)) return "must be one host name; for several hosts, use a list with one entry for each";
  return 'must be a host name of at most 253 ASCII characters, such as "shop.example.com", "*.example.com" or "*"';
}

const pathError =
  'must be a path prefix such as "/api/v1". It must start with "/", and must not contain "*", "?", "#", "%", ";", spaces, non-ASCII characters, or an empty, "." or ".." segment';

function validatePort(exposure: Exposure, ports: readonly AppPort[]): Violation[] {
  const port = exposedPort(exposure, ports);
  const wanted = protocolOf(exposure);
  const fits = ({ protocol }: AppPort): boolean => protocol.includes(wanted);
  const mismatch =
    wanted === "tcp" ? 'refers to a UDP port; publish it with "listen": "PORT/udp"' : 'refers to a TCP port, but "listen" is UDP';
  if (port) return fits(port) ? [] : [violation("/port", mismatch)];
  if (!ports.some(fits)) return [violation("/port", `the definition has no ${wanted.toUpperCase()} port to forward to; add one`)];
  const choices = ports.slice(0, maxListedPorts).map(({ index, name }) => (name === undefined ? index : `${index} ("${name}")`));
  const hint = typeof exposure.port === "number" ? "A number is the index of a port, not a port number. " : "";
  return [violation("/port", `does not refer to a port of the definition. ${hint}The ports are: ${choices.join(", ")}`)];
}

const maxListedPorts = 10;

function validateTls(exposure: Exposure): Violation[] {
  const { host = "", tls } = exposure;
  if (tls === "acme" && (normaliseHost(host) === "*" || isIpv4Address(host)))
    return [violation("/tls", 'Marathon cannot order a certificate for the host "*" or an IP address; use {"secret": "NAME"}')];
  if (tls === "acme" && /(^|\.)localhost$/.test(normaliseHost(host)))
    return [violation("/tls", 'a CA cannot validate a name under .localhost; remove tls, or use {"secret": "NAME"}')];
  const secret = certificateSecretOf(exposure);
  const problem = secret === undefined ? undefined : secretNameProblem(secret);
  return problem === undefined ? [] : [violation("/tls/secret", problem)];
}

function validateRedirects(exposure: Exposure, earlier: readonly Exposure[]): Violation[] {
  const redirects = redirectsOf(exposure);
  if (redirects.length > 0 && exposure.host?.startsWith("*"))
    return [violation("/redirectFrom", 'requires a "host" without a wildcard')];
  return redirects.flatMap((one, i) => {
    const [path, host] = [`/redirectFrom(${i})`, one.host!];
    if (!isValidHost(normaliseHost(host))) return [violation(path, hostError(host))];
    const found = [...validateTls(one), ...validateAgainstEarlier(one, [...earlier, exposure, ...redirects.slice(0, i)])];
    return found.map((each) => ({ ...each, path }));
  });
}

function validateAgainstEarlier(exposure: Exposure, all: readonly Exposure[]): Violation[] {
  const { host, listenPort, path = "/", tls, group = defaultProxyGroup } = exposure;
  const earlier = all.filter((other) => (other.group ?? defaultProxyGroup) === group);
  if (host === undefined) {
    const listen = listenOf(exposure);
    const repeated = listen && earlier.map(listenOf).find((other) => other && listensOverlap(listen, other));
    const field = listenPort === undefined ? "/listen" : "/listenPort";
    return repeated ? [violation(field, `an earlier entry already has port ${listenText(repeated)}`)] : [];
  }
  const route = { host: normaliseHost(host), path: normaliseRoutePath(path) };
  const ofHost = earlier.filter((other) => other.host !== undefined && normaliseHost(other.host) === route.host);
  if (ofHost.some((other) => normaliseRoutePath(other.path ?? "/") === route.path))
    return [violation("/host", `an earlier entry already has ${claimKeyOf(route)}`)];
  if (tls && ofHost.some((other) => other.tls && certificateSecretOf(other) !== certificateSecretOf(exposure)))
    return [violation("/tls", "an earlier entry has another certificate for this host")];
  return [];
}

/** All virtual IP ports of a service share one address, so two ports cannot use the same number with the same protocol. */
function validateClusterPorts(app: App, ports: readonly AppPort[]): Violation[] {
  if (ports.every(({ clusterPort }) => clusterPort === undefined)) return [];
  const owners = new Map<string, number>();
  const repeated = new Set<string>();
  const keysOf = ({ protocol }: AppPort, port: number): string[] => protocol.split(",").map((name) => `${port}/${name}`);
  for (const port of ports) {
    for (const key of virtualIpsOf(port, []).flatMap((vip) => keysOf(port, vip.port))) {
      if ((owners.get(key) ?? port.index) !== port.index) repeated.add(key);
      owners.set(key, port.index);
    }
  }
  const claimed = new Set(ports.flatMap((port) => (port.clusterPort === undefined ? [] : keysOf(port, port.clusterPort))));
  const path = app.pod ? "/containers" : app.portDefinitions ? "/portDefinitions" : "/container/portMappings";
  return [...repeated]
    .filter((key) => claimed.has(key))
    .map((key) => violation(path, `two ports use the cluster port ${key}; check "clusterPort" and the VIP labels`));
}
