/**
 * The port mappings of a service. On the cluster network, services reach all of each other's ports without them. Otherwise they
 * reach only the ports that are mapped to a host port and a virtual IP, so ports that the file does not declare are inferred.
 */
import type { Exposure } from "@mesolite/api";
import { declaredPortsOf, maxPorts, type Port, portName } from "./declared-ports.ts";
import { isOfferedPort } from "./host-ports.ts";
import { imagePortsOf } from "./image-ports.ts";
import { field } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import type { PortUse } from "./port-uses.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { exposedPortsOf, exposureOf, usualPlanOf } from "./published-ports.ts";
import type { References } from "./references.ts";

interface ServicePorts {
  readonly portMappings: readonly object[];
  readonly expose: readonly Exposure[];
}

interface PortSources {
  readonly image: string;
  readonly references: References;
  /** The TCP ports that Traefik's labels and `forwardAuth` name. */
  readonly routed: readonly number[];
  /** Present if the service is on the cluster network. */
  readonly onNetwork: { readonly uses: readonly PortUse[] } | undefined;
}

/** The ports of a service that other services use, if nothing indicates which ports it has. */
const commonPorts = [80, 3000, 3306, 5000, 5432, 6379, 8000, 8080, 9000, 27017];

/** @throws InvalidValue */
export function servicePortsOf(service: Node, sources: PortSources, problems: Problems): ServicePorts {
  const { onNetwork } = sources;
  const published = declaredPortsOf(service, "ports", onNetwork !== undefined, problems);
  const declared = [...published, ...declaredPortsOf(service, "expose", onNetwork !== undefined, problems)];
  const routed = sources.routed.toSorted((a, b) => a - b).map((target) => ({ target, protocol: "tcp" }));
  const wanted = [...declared, ...inferredPorts(service, declared, sources, problems), ...routed];
  const protocols = protocolsByPort(wanted);
  if (protocols.size > maxPorts) throw new InvalidValue(service, `has ${protocols.size} ports, but the limit is ${maxPorts}`);

  const hostPorts = new Map<number, number>();
  const hostProtocols = new Map<number, Set<string>>();
  for (const { target, protocol, listen } of published.filter(isOfferedPort)) {
    hostPorts.set(target, listen.port);
    hostProtocols.set(target, (hostProtocols.get(target) ?? new Set<string>()).add(protocol));
  }
  return {
    portMappings: [...protocols].map(([port, used]) => ({
      name: portName(port),
      containerPort: port,
      hostPort: hostPorts.get(port) ?? (onNetwork ? undefined : 0),
      clusterPort: port,
      ...(used.has("udp") && { protocol: used.has("tcp") ? "udp,tcp" : "udp" }),
      ...(used.size > 1 && hostProtocols.get(port)?.size === 1 && { hostProtocol: [...hostProtocols.get(port)!].join() }),
    })),
    expose: exposedPortsOf(published, problems).flatMap((port) =>
      port.anyPort ? [] : exposureOf(port.listen, port.target, usualPlanOf(port)),
    ),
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
