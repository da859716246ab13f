import { StartError } from "../lifecycle/daemon.ts";
import type { CoordinationBackend, CoordinationOptions, MasterWatch } from "./coordinator.ts";
import { zookeeperBackend } from "./zookeeper/zookeeper-backend.ts";

/** To add a backend, implement it in a directory beside `zookeeper/` and list it here. */
const backends: readonly CoordinationBackend[] = [zookeeperBackend];

function backendByScheme(address: string): CoordinationBackend | undefined {
  return backends.find(({ scheme }) => address.startsWith(`${scheme}://`));
}

/** Whether `--master` is the URL of a coordination backend rather than the address of a single master. */
export function isCoordinationUrl(address: string): boolean {
  return backendByScheme(address) !== undefined;
}

/**
 * Returns the backend for an address. An address without a known scheme goes to the ZooKeeper backend, whose parser then accepts
 * or rejects it.
 */
export function backendFor(address: string): CoordinationBackend {
  return backendByScheme(address) ?? zookeeperBackend;
}

/** Validates the value of a flag such as `--zk`, and returns it. @throws StartError */
export function coordinationAddress(program: string, flag: string, address: string, exitStatus = 1): string {
  const parsed = backendFor(address).parseAddress(address);
  if (!parsed.ok) throw new StartError(`${program}: --${flag}${parsed.error}`, exitStatus);
  return address;
}

/**
 * Returns the host of the first server in an address. A daemon with several IP addresses uses this host to choose which address
 * to advertise: the one from which it can reach the host.
 */
export function firstServer(address: string): string | undefined {
  const parsed = backendFor(address).parseAddress(address);
  return parsed.ok ? parsed.value.firstHost : undefined;
}

/** Follows the leading master without being a candidate. */
export function watchMasters(options: CoordinationOptions, warn: (message: string) => void): MasterWatch {
  return backendFor(options.address).watchMasters(options, warn);
}
