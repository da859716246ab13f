import type { MarathonConfig } from "../config.ts";
import type { Mismatch } from "../model/mismatch.ts";
import { networkMachineAt } from "../model/network-machine.ts";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import type { App } from "../runspec/app/app.ts";

const noNetwork: Mismatch = {
  reason: "UnfulfilledConstraint",
  constraint: ["mesolite_network", "UNLIKE", "unsupported"],
  found: "unsupported",
  needsNetwork: true,
};

/** If the agent's address or the list of machines is unknown, the agent itself rejects a task that it cannot attach. */
export function networkMismatches(config: MarathonConfig, app: App, agentIp: string | undefined): readonly Mismatch[] {
  if (!config.network || agentIp === undefined || networkMachineAt(config.network, agentIp)) return [];
  return needsClusterNetwork(config, app) ? [noNetwork] : [];
}

export function needsClusterNetwork(config: MarathonConfig, app: App): boolean {
  const networks = joinedNetworks(config, app);
  return networks.length > 1 || networks.some(({ mayBeDocker }) => !mayBeDocker);
}
