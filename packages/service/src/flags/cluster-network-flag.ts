import { readFileSync } from "node:fs";
import { daemonAddress, errorMessage, type MachineNetwork, parseRange, rangeContains } from "@mesolite/base";
import { type Log, StartError } from "@mesolite/runtime";
import { derivedFrom, type Reloading, reloadingFile } from "../auth/reloading.ts";

/** `current` is undefined while the machine has no cluster network. */
export interface ClusterNetworkFile extends Reloading<MachineNetwork | undefined> {
  /** Returns the `localAddress` of a health check or a proxied connection, or undefined if the host is not on the cluster network. */
  readonly sourceFor: (host: string) => string | undefined;
}

/** Follows the file in `--cluster_network`. It contains `null` until the machine has a subnet. @throws StartError */
export function clusterNetworkFile(path: string | undefined, log: Log): ClusterNetworkFile {
  const file = path ? reloadingFile(path, () => readMachineNetwork(path), log) : { current: undefined };
  const parsed = derivedFrom(file, (network) => ({
    range: network && parseRange(network.range),
    subnet: network && parseRange(network.subnet),
  }));
  return {
    file: path,
    get current() {
      return file.current;
    },
    sourceFor(host) {
      const { range, subnet } = parsed.current;
      return range && subnet && rangeContains(range, host) ? daemonAddress(subnet) : undefined;
    },
  };
}

/** @throws StartError */
export function readMachineNetwork(path: string): MachineNetwork | undefined {
  try {
    const network = JSON.parse(readFileSync(path, "utf8")) as MachineNetwork | null;
    if (network === null) return undefined;
    const invalid = invalidField(network);
    if (invalid !== undefined) throw new Error(`"${invalid}" is missing or invalid`);
    return network;
  } catch (error) {
    throw new StartError(`--cluster_network: cannot read ${path}: ${errorMessage(error)}`);
  }
}

/** Ranges and device names end up in nftables scripts. */
function invalidField(network: MachineNetwork): string | undefined {
  const isDevice = (name: unknown): boolean => typeof name === "string" && /^\w[\w-]{0,14}$/.test(name);
  const checks: Record<keyof MachineNetwork, unknown> = {
    range: parseRange(network.range),
    subnet: parseRange(network.subnet),
    mtu: Number.isInteger(network.mtu),
    bridge: isDevice(network.bridge),
    link: network.link === undefined || isDevice(network.link),
    leaseSocket: typeof network.leaseSocket === "string",
    apiPorts: network.apiPorts === undefined || (Array.isArray(network.apiPorts) && network.apiPorts.every(Number.isInteger)),
    isolation: typeof network.isolation === "boolean",
    isReady: typeof network.isReady === "boolean",
    machines: Array.isArray(network.machines) && network.machines.every(({ subnet }: { subnet: string }) => parseRange(subnet)),
  };
  return Object.entries(checks).find(([, isValid]) => !isValid)?.[0];
}
