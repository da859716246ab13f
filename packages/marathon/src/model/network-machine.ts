import type { MachineNetwork, NetworkMachine } from "@mesolite/base";

/** Cached because every offer and every check needs one of up to 1,500 machines. */
const indexes = new WeakMap<MachineNetwork, ReadonlyMap<string, NetworkMachine>>();

/** Returns the machine of the agent at this address, or undefined if that agent is not on the cluster network. */
export function networkMachineAt(network: MachineNetwork, agentIp: string): NetworkMachine | undefined {
  const byIp = indexes.get(network) ?? new Map(network.machines.map((machine) => [machine.ip, machine]));
  indexes.set(network, byIp);
  return byIp.get(agentIp);
}
