import type { VipBackend, VipPort } from "./virtual-ips.ts";

/** The ports of a VIP with their backends by endpoint, so that the cost of a change does not depend on the number of backends. */
export class PortTable {
  readonly #ports: readonly (Omit<VipPort, "backends"> & { readonly byEndpoint: Map<string, readonly VipBackend[]> })[];

  constructor(ports: readonly VipPort[]) {
    this.#ports = ports.map(({ protocol, port }) => ({ protocol, port, byEndpoint: new Map() }));
    this.replace([], ports);
  }

  /** Replaces the backends of some endpoints with those in `ports`. */
  replace(endpointIds: readonly string[], ports: readonly VipPort[]): void {
    const byName = new Map(ports.map((port) => [portName(port), port.backends]));
    for (const port of this.#ports) {
      const { byEndpoint } = port;
      for (const id of endpointIds) byEndpoint.delete(id);
      for (const backend of byName.get(portName(port)) ?? [])
        byEndpoint.set(backend.endpointId, byEndpoint.get(backend.endpointId)?.concat(backend) ?? [backend]);
    }
  }

  readonly read: ReadPorts = (endpointIds) =>
    this.#ports.map(({ protocol, port, byEndpoint }) => ({
      protocol,
      port,
      backends: endpointIds?.flatMap((id) => byEndpoint.get(id) ?? []) ?? [...byEndpoint.values()].flat(),
    }));
}

/** Returns all ports of a VIP, with the current backends of the given endpoints or of all. */
export type ReadPorts = (endpointIds?: readonly string[]) => readonly VipPort[];

export function portName({ protocol, port }: Omit<VipPort, "backends">): string {
  return `${protocol} ${port}`;
}
