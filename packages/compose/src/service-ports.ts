/**
 * The port mappings of a service. On the cluster network, services reach all of each other's ports without them. Otherwise they
 * reach only the ports that are mapped to a host port and a virtual IP, so ports that the file does not declare are inferred.
 */
import { publishedProtocolLabel } from "@mesolite/api";
import { imagePortsOf } from "./image-ports.ts";
import type { DeployedApp } from "./load-project.ts";
import { field, itemsOf, optionalField, requiredField, textOf, warnOfOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import type { PortUse } from "./port-uses.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import type { References } from "./references.ts";

interface ServicePorts {
  readonly portMappings: readonly object[];
  readonly expose: readonly object[];
}

interface PortSources {
  readonly appId: string;
  readonly image: string;
  readonly references: References;
  /** Present if the service is on the cluster network. */
  readonly onNetwork:
    | { readonly uses: readonly PortUse[]; readonly deployed: DeployedApp | undefined; readonly keepsHostPorts: boolean }
    | undefined;
}

interface Port {
  readonly target: number;
  readonly protocol: string;
}

interface DeclaredPort extends Port {
  readonly node: Node;
  readonly published?: number | undefined;
  readonly hostIp?: string | undefined;
  /** Whether the port is published on the instance's own agent, instead of the proxies. */
  readonly isOnHost?: boolean;
}

/** Each port takes a host port, of which an agent has 1,001 by default, and firewall rules on every machine. */
const maxPorts = 100;

/** The ports of a service that other services use, if nothing indicates which ports it has. */
const commonPorts = [80, 3000, 3306, 5000, 5432, 6379, 8000, 8080, 9000, 27017];

/** Marks a mapping that the file does not ask for, and that the service had when it moved to the cluster network. */
const keptLabel = "MESOLITE_COMPOSE_KEPT";

const daemonPorts: Readonly<Record<number, string>> = {
  53: "the DNS server",
  5050: "the master",
  5051: "the agent",
  8000: 'the proxy of "mesolite up"',
  8080: "Marathon",
  9090: "the proxy's admin endpoint",
};

/** @throws InvalidValue */
export function servicePortsOf(service: Node, sources: PortSources, problems: Problems): ServicePorts {
  const { onNetwork } = sources;
  const read = (key: string): DeclaredPort[] =>
    itemsOf(field(service, key)).flatMap(
      (item) => problems.attempt(() => declaredPorts(item, key === "expose" && onNetwork !== undefined, problems)) ?? [],
    );
  const published = read("ports");
  const declared = [...published, ...read("expose")];
  const wanted = [...declared, ...inferredPorts(service, declared, sources, problems)];
  const ofFile = protocolsByPort(wanted);
  if (ofFile.size > maxPorts) throw new InvalidValue(service, `has ${ofFile.size} ports, but the limit is ${maxPorts}`);
  const protocols = protocolsByPort([...wanted, ...keptPorts(onNetwork?.deployed)]);

  const hostPorts = new Map<number, number>();
  const hostProtocols = new Map<number, Set<string>>();
  const expose = new Map<number, object>();
  for (const port of published) {
    const problem = publishingProblem(port, sources.appId);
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
    portMappings: [...protocols].map(([port, used]) => {
      const labels = {
        ...(used.size > 1 &&
          hostProtocols.get(port)?.size === 1 && { [publishedProtocolLabel]: [...hostProtocols.get(port)!].join() }),
        ...(used.size !== ofFile.get(port)?.size && { [keptLabel]: "true" }),
      };
      return {
        name: portName(port),
        containerPort: port,
        hostPort: hostPorts.get(port) ?? (!onNetwork || onNetwork.keepsHostPorts ? 0 : undefined),
        clusterPort: port,
        ...(used.has("udp") && { protocol: used.has("tcp") ? "udp,tcp" : "udp" }),
        ...(Object.keys(labels).length > 0 && { labels }),
      };
    }),
    expose: [...expose.values()],
  };
}

function protocolsByPort(ports: readonly Port[]): Map<number, Set<string>> {
  const protocols = new Map<number, Set<string>>();
  for (const { target, protocol } of ports) protocols.set(target, (protocols.get(target) ?? new Set<string>()).add(protocol));
  return protocols;
}

/** On the cluster network, ports are inferred only for a route or a check that the declared ports do not cover. */
function inferredPorts(service: Node, declared: readonly Port[], sources: PortSources, problems: Problems): Port[] {
  const { image, references, onNetwork } = sources;
  const known = [...imagePortsOf(image), ...references.ports].toSorted((a, b) => a - b);
  const isUnknown = declared.length + known.length === 0 && references.isUsed && !field(service, "expose");
  const inferred = (isUnknown ? commonPorts : known).map((target) => ({ target, protocol: "tcp" }));
  if (!onNetwork) {
    const advice = 'List its ports in "expose", or write "expose: []" if it has none';
    if (isUnknown)
      problems.warn(service, `no port is known, so other services can reach only the ports ${commonPorts.join(", ")}. ${advice}`);
    return inferred;
  }
  const all = [...protocolsByPort([...declared, ...inferred])];
  const indexOf = (use: PortUse): number =>
    all.findIndex(([port, protocols], i) => (use === undefined ? protocols.has("tcp") : use === i || use === portName(port)));
  // The ports before the last one in use are needed too, because they determine its index.
  const needed = all.slice(0, Math.max(-1, ...onNetwork.uses.map(indexOf)) + 1).map(([port]) => port);
  if (isUnknown && needed.length > 0)
    problems.warn(service, `no port is known, so its routes and checks assume ${needed.join(", ")}. List its port in "expose"`);
  return inferred.filter(({ target }) => needed.includes(target));
}

/**
 * Instances on Docker's bridge get traffic only on the ports of the current definition, so a move keeps all ports. They stay
 * afterwards, because removing them would restart the service again.
 */
function keptPorts(deployed: DeployedApp | undefined): Port[] {
  const isMoving = deployed?.networks?.[0]?.mode === "container/bridge";
  return (deployed?.container?.portMappings ?? []).flatMap(({ name, containerPort: target, protocol, labels }) =>
    name === portName(target) && (isMoving || labels?.[keptLabel])
      ? protocol.split(",").map((one) => ({ target, protocol: one }))
      : [],
  );
}

function portName(port: number): string {
  return `port-${port}`;
}

function publishingProblem(
  { target, published, hostIp = "", protocol, isOnHost }: DeclaredPort,
  appId: string,
): string | undefined {
  if (published === undefined) return undefined;
  const prefix = "not published, because";
  if (/^(127\.|::1$|localhost$)/.test(hostIp) && protocol === "tcp")
    return `${prefix} a port cannot be restricted to the address ${hostIp}; to reach it from your computer, run "mesolite port-forward ${appId} ${published}:${target}"`;
  if (!["", "0.0.0.0", "::"].includes(hostIp))
    return `${prefix} a port cannot be restricted to the address ${hostIp}; remove the address to publish it on the proxies`;
  if (isOnHost) return undefined;
  if (protocol === "udp") return `${prefix} the proxies forward only TCP; use "mode: host" to publish it on the agent`;
  if (published === 443)
    return `${prefix} 443 is the HTTPS port of the proxies; choose another port, or set x-mesolite.expose with "tls"`;
  return undefined;
}

/** @param isOptional whether the ports are reachable without mappings */
function declaredPorts(node: Node, isOptional: boolean, problems: Problems): DeclaredPort[] {
  const {
    target,
    published = "",
    protocol = "tcp",
    ...rest
  } = node.kind === "map" ? longSyntax(node, problems) : shortSyntax(node);
  if (!/^(tcp|udp)$/i.test(protocol)) throw new InvalidValue(node, `the protocol must be tcp or udp, not "${protocol}"`);
  const targets = rangeOf(node, target);
  const hostPorts = published === "" || published === "0" ? [] : rangeOf(node, published);
  if (targets.length > maxPorts && isOptional) return [];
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
