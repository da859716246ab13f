import { daemonAddress, gatewayAddress, type MachineNetwork, parseRange, rangeContains } from "@mesolite/base";
import type { Member } from "./lease-table.ts";

const grants = ["sharedNetwork", "isolationOff", "daemon"] as const;
type Refusal = "noSharedNetwork" | "internal" | "hostProcess" | "unknownSource" | "unknownDestination" | "unconfirmedMachine";

export interface Access {
  readonly isAllowed: boolean;
  readonly reason: (typeof grants)[number] | Refusal | "notInForce";
  readonly message: string;
  readonly fromNetworks?: readonly string[] | undefined;
  readonly toNetworks?: readonly string[] | undefined;
}

/** Returns the decision of this machine's filter about a connection to a container, on a port that is not mapped. */
export function accessOf(
  network: MachineNetwork,
  memberAt: (address: string) => Member | undefined,
  from: string,
  to: string,
): Access {
  const [source, target] = [memberAt(from), memberAt(to)];
  const result = (reason: Access["reason"], message: string): Access => ({
    isAllowed: grants.some((grant) => grant === reason),
    reason,
    message,
    fromNetworks: source?.networks,
    toNetworks: target?.networks,
  });
  const unknownSource = result("unknownSource", `This machine knows no container at ${from}`);
  const unknownTarget = result("unknownDestination", `This machine knows no container at ${to}`);
  if (!target && isIn(network.subnet, to)) return unknownTarget;
  const origin = parseRange([network, ...network.machines].find(({ subnet }) => isIn(subnet, from))?.subnet ?? "");
  if (origin && from === daemonAddress(origin)) return result("daemon", "Health checks and the proxy can reach every container");
  const isHost = origin !== undefined && from === gatewayAddress(origin);
  if (!origin || (!isHost && !source && origin.text === network.subnet)) return unknownSource;
  const internal = [source, target].find((member) => member?.held?.lease.isInternal)?.held?.lease.address;
  if (!network.isolation && internal === undefined) return result("isolationOff", "Network isolation is off");
  if (isHost) return result("hostProcess", `A process on the host network can reach ${to} only through a host port`);
  if (!source) return unknownSource;
  if (!target) return unknownTarget;
  const awaits = ({ held }: Member, peer: string): boolean => held?.awaitedSubnets.some((subnet) => isIn(subnet, peer)) ?? false;
  if (awaits(source, to) || awaits(target, from))
    return result("unconfirmedMachine", "The agent of the other machine has not registered with the current master yet");
  const shared = source.networks.find((id) => target.networks.includes(id));
  if (shared !== undefined) return result("sharedNetwork", `Both containers are on the network ${shared}`);
  if (network.isolation) return result("noSharedNetwork", "The containers have no network in common");
  return result("internal", `The containers have no network in common, and ${internal} is only on internal networks`);
}

function isIn(subnet: string, address: string): boolean {
  const range = parseRange(subnet);
  return range !== undefined && rangeContains(range, address);
}
