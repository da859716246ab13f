import type { Endpoint } from "@mesolite/api";
import { endpointsOf } from "../pod/pod.ts";
import type { App, Labels, PortMapping, Protocol } from "./app.ts";

/** One port of an app, regardless of how it was declared. `index` is the number in PORT0, PORT1 and so on. */
export interface AppPort {
  readonly index: number;
  readonly name?: string;
  readonly protocol: Protocol;
  readonly labels: Labels;
  readonly servicePort: number;
  /** The port in the container. 0 means that it equals the host port. Absent with host networking. */
  readonly containerPort?: number;
  /** The required host port, or 0 for any offered port. Absent if the port is not mapped to the host. */
  readonly hostPort?: number;
  readonly networkNames?: readonly string[];
  readonly clusterPort?: number;
  readonly hostProtocol?: string;
}

export function portsOf(app: App): readonly AppPort[] {
  if (app.pod) return endpointsOf(app.pod).map(({ endpoint }, index) => portOf(endpoint, index));
  if (app.portDefinitions) {
    return app.portDefinitions.map((port, index) => ({
      index,
      name: port.name,
      protocol: port.protocol,
      labels: port.labels,
      servicePort: port.port,
      hostPort: app.requirePorts ? port.port : 0,
      clusterPort: port.clusterPort,
    }));
  }
  return (app.container?.portMappings ?? []).map((mapping: PortMapping, index) => ({ ...mapping, index }));
}

/** Pods have no service ports, so `servicePort` is always 0. */
function portOf(endpoint: Endpoint, index: number): AppPort {
  const { name, labels, containerPort, hostPort, networkNames, clusterPort, protocol: each } = endpoint;
  const protocol = each.includes("udp") ? (each.length > 1 ? "udp,tcp" : "udp") : "tcp";
  return { index, name, protocol, labels, containerPort, hostPort, networkNames, clusterPort, servicePort: 0 };
}

export function servicePortsOf(app: App): readonly number[] {
  return app.pod ? [] : portsOf(app).map((port) => port.servicePort);
}

/** Returns a copy of the app with these service ports, in the order of {@link portsOf}. */
export function withServicePorts(app: App, ports: readonly number[]): App {
  if (app.portDefinitions) {
    return { ...app, portDefinitions: app.portDefinitions.map((port, i) => ({ ...port, port: ports[i] ?? port.port })) };
  }
  const container = app.container;
  if (!container?.portMappings) return app;
  const portMappings = container.portMappings.map((mapping, i) => ({ ...mapping, servicePort: ports[i] ?? mapping.servicePort }));
  return { ...app, container: { ...container, portMappings } };
}

/** Below the ephemeral ports of Linux and the default ports of an agent. */
const firstNetworkPort = 20_000;

/**
 * Returns the container ports on the cluster network, where a port without a host port needs a number that clients can know. So 0
 * becomes the same number in every task.
 */
export function networkPortsOf(app: App): readonly number[] {
  const given = portsOf(app).map(({ containerPort = 0 }) => containerPort);
  const taken = new Set(given);
  let next = firstNetworkPort;
  return given.map((port) => {
    while (taken.has(next)) next++;
    return port || next++;
  });
}
