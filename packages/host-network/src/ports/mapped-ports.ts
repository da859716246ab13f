/** Maps host ports to a container on the cluster network whose engine does not do that. */
import type { Result } from "@mesolite/base";
import { NftTable } from "../nft-table.ts";
import { priorities, tables } from "../rule-set.ts";

export interface PortMapping {
  /** Without it, the port is mapped on all addresses of the machine except loopback. */
  readonly hostAddress?: string | undefined;
  readonly hostPort: number;
  readonly containerPort: number;
  readonly protocol: string;
}

export function mapPorts(containerId: string, address: string, mappings: readonly PortMapping[]): Promise<Result<unknown>> {
  const table = new NftTable(tables.mappedPorts(containerId));
  const rules = mappings.map(({ hostAddress, hostPort, containerPort, protocol }) => {
    const host = hostAddress ? `ip daddr ${hostAddress}` : "fib daddr type local";
    return `ip daddr != 127.0.0.0/8 ${host} ${protocol} dport ${hostPort} dnat to ${address}:${containerPort}\n`;
  });
  const chains = ["prerouting", "output"].map(
    (hook) => `chain ${hook} {\ntype nat hook ${hook} priority ${priorities.mappedPorts};\n${rules.join("")}}\n`,
  );
  return table.load([`table ip ${table.name} {\n${chains.join("")}}\n`]);
}

export function unmapPorts(containerId: string): Promise<Result<unknown>> {
  return new NftTable(tables.mappedPorts(containerId)).remove();
}
