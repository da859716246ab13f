/**
 * The ports of a service. In Compose, a service reaches every port of another one. Across machines, it reaches only the ports that
 * are mapped to a host port and a virtual IP, so ports that the file does not declare are inferred.
 */
import { publishedProtocolLabel } from "@mesolite/api";
import { imagePortsOf } from "./image-ports.ts";
import { field, itemsOf, optionalField, requiredField, textOf, warnOfOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import type { References } from "./references.ts";

export interface ServicePorts {
  readonly portMappings: readonly object[];
  readonly expose: readonly object[];
}

interface DeclaredPort {
  readonly node: Node;
  readonly target: number;
  readonly protocol: string;
  readonly published?: number | undefined;
  readonly hostIp?: string | undefined;
  /** Whether the port is published on the instance's own agent, instead of the proxies. */
  readonly isOnHost?: boolean;
}

/** Each port takes a host port, of which an agent has 1,001 by default, and firewall rules on every machine. */
const maxPorts = 100;

/** The ports of a service that other services use, if nothing indicates which ports it has. */
const commonPorts = [80, 3000, 3306, 5000, 5432, 6379, 8000, 8080, 9000, 27017];

const daemonPorts: Readonly<Record<number, string>> = {
  53: "the DNS server",
  5050: "the master",
  5051: "the agent",
  8000: 'the proxy of "mesolite up"',
  8080: "Marathon",
  9090: "the proxy's admin endpoint",
};

/** @throws InvalidValue */
export function servicePortsOf(service: Node, image: string, references: References, problems: Problems): ServicePorts {
  const read = (key: string): DeclaredPort[] =>
    itemsOf(field(service, key)).flatMap((item) => problems.attempt(() => declaredPorts(item, problems)) ?? []);
  const published = read("ports");
  const inferred = [...imagePortsOf(image), ...references.ports].toSorted((a, b) => a - b);
  const all = [...published, ...read("expose"), ...inferred.map((target) => ({ target, protocol: "tcp" }))];
  if (all.length === 0 && references.isUsed && !field(service, "expose")) {
    const advice = 'List its ports in "expose", or write "expose: []" if it has none';
    problems.warn(service, `no port is known, so other services can reach only the ports ${commonPorts.join(", ")}. ${advice}`);
    all.push(...commonPorts.map((target) => ({ target, protocol: "tcp" })));
  }
  const protocols = new Map<number, Set<string>>();
  for (const { target, protocol } of all) protocols.set(target, (protocols.get(target) ?? new Set<string>()).add(protocol));
  if (protocols.size > maxPorts) throw new InvalidValue(service, `has ${protocols.size} ports, but the limit is ${maxPorts}`);

  const hostPorts = new Map<number, number>();
  const hostProtocols = new Map<number, Set<string>>();
  const expose = new Map<number, object>();
  for (const port of published) {
    const problem = publishingProblem(port);
    if (problem !== undefined) problems.warn(port.node, problem);
    if (problem !== undefined || port.published === undefined) continue;
    if (port.isOnHost) {
      hostPorts.set(port.target, port.published);
      hostProtocols.set(port.target, (hostProtocols.get(port.target) ?? new Set<string>()).add(port.protocol));
      if (port.published < 31_000 || port.published > 32_000)
        problems.warn(port.node, `the service starts only on an agent whose "ports" resource includes ${port.published}`);
      continue;
    }
    const daemon = daemonPorts[port.published];
    if (daemon !== undefined && !field(field(service, "x-mesolite"), "expose"))
      problems.warn(
        port.node,
        `${port.published} is the default port of ${daemon}; a proxy on the same machine cannot open it, so choose another port`,
      );
    // Port 80 is the proxies' own HTTP port, so the service gets the route that matches every host.
    const entry = port.published === 80 ? { host: "*" } : { listenPort: port.published };
    expose.set(port.published, { ...entry, port: portName(port.target) });
  }
  return {
    portMappings: [...protocols].map(([port, used]) => ({
      name: portName(port),
      containerPort: port,
      hostPort: hostPorts.get(port) ?? 0,
      clusterPort: port,
      ...(used.has("udp") && { protocol: used.has("tcp") ? "udp,tcp" : "udp" }),
      ...(used.size > 1 &&
        hostProtocols.get(port)?.size === 1 && { labels: { [publishedProtocolLabel]: [...hostProtocols.get(port)!].join() } }),
    })),
    expose: [...expose.values()],
  };
}

function portName(port: number): string {
  return `port-${port}`;
}

function publishingProblem({ published, hostIp = "", protocol, isOnHost }: DeclaredPort): string | undefined {
  if (published === undefined) return undefined;
  const prefix = "not published, because";
  if (!["", "0.0.0.0", "::"].includes(hostIp))
    return `${prefix} a port cannot be restricted to the address ${hostIp}; remove the address to publish it on the proxies`;
  if (isOnHost) return undefined;
  if (protocol === "udp") return `${prefix} the proxies forward only TCP; use "mode: host" to publish it on the agent`;
  if (published === 443)
    return `${prefix} 443 is the HTTPS port of the proxies; choose another port, or set x-mesolite.expose with "tls"`;
  return undefined;
}

function declaredPorts(node: Node, problems: Problems): DeclaredPort[] {
  const {
    target,
    published = "",
    protocol = "tcp",
    ...rest
  } = node.kind === "map" ? longSyntax(node, problems) : shortSyntax(node);
  if (!/^(tcp|udp)$/i.test(protocol)) throw new InvalidValue(node, `the protocol must be tcp or udp, not "${protocol}"`);
  const targets = rangeOf(node, target);
  const hostPorts = published === "" || published === "0" ? [] : rangeOf(node, published);
  if (targets.length > maxPorts)
    throw new InvalidValue(node, `the range has ${targets.length} ports, but the limit is ${maxPorts}`);
  if (hostPorts.length > 0 && targets.length > 1 && hostPorts.length !== targets.length)
    throw new InvalidValue(node, "the two port ranges must have the same length");
  return targets.map((port, i) => ({ ...rest, node, target: port, published: hostPorts[i], protocol: protocol.toLowerCase() }));
}

interface PortText {
  readonly target: string;
  readonly published: string | undefined;
  readonly protocol: string | undefined;
  readonly hostIp: string | undefined;
  readonly isOnHost: boolean;
}

/** `[[IP:]PUBLISHED:]TARGET[/PROTOCOL]` */
function shortSyntax(node: Node): PortText {
  const [ports = "", protocol] = textOf(node).split("/");
  const [target = "", published, ...address] = ports.split(":").toReversed();
  return {
    target,
    published,
    protocol,
    hostIp: address
      .toReversed()
      .join(":")
      .replace(/^\[|\]$/g, ""),
    isOnHost: false,
  };
}

function longSyntax(node: Node, problems: Problems): PortText {
  warnOfOtherKeys(node, ["target", "published", "protocol", "host_ip", "mode", "name", "app_protocol"], problems);
  const [published, protocol, hostIp, mode] = ["published", "protocol", "host_ip", "mode"].map((key) =>
    optionalField(node, key, textOf),
  );
  return { target: textOf(requiredField(node, "target")), published, protocol, hostIp, isOnHost: mode === "host" };
}

function rangeOf(node: Node, text: string): number[] {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  if (!(first >= 1 && first <= last && last <= 65_535))
    throw new InvalidValue(node, `expected a port from 1 to 65535 or a range of ports, got "${text}"`);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}
