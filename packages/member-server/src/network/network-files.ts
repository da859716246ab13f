/** The files in the `--cluster_network` flags of the daemons. */
import type { MachineNetwork } from "@mesolite/base";
import type { LinkPeer, MachineView } from "@mesolite/membership";
import { readMachineNetwork } from "@mesolite/service";
import { adoptedAgent } from "../machine/adopted-agent.ts";
import { sha256 } from "../machine/certificates.ts";
import type { Identity } from "../machine/identity.ts";
import { defaultMachineDir, type Layout } from "../machine/layout.ts";
import { writeJson } from "../machine/machine-files.ts";

export type ConnectedPeer = LinkPeer & { readonly subnet: string };

/** Matches the devices of {@link networkNames}. */
export const clusterDevicePattern = /^mesolite-(br|wg)([\da-f]{4})?$/;

/** Machines in other directories may share /run, where wireguard-go has a socket with the name of its device. */
export function networkNames(layout: Layout): { readonly bridge: string; readonly link: string; readonly leaseSocket: string } {
  const suffix = layout.dir === defaultMachineDir ? "" : sha256(layout.dir).slice(0, 4);
  const bridge = adoptedAgent(layout)?.bridge ?? `mesolite-br${suffix}`;
  return { bridge, link: `mesolite-wg${suffix}`, leaseSocket: `/run/mesolite-leases${suffix}.sock` };
}

/** Returns the machines that have a subnet, including this one. */
export function connectedPeers({ network }: MachineView): ConnectedPeer[] {
  return network?.peers.filter((peer): peer is ConnectedPeer => peer.subnet !== undefined) ?? [];
}

export async function writeNetworkFiles(
  { layout, config }: Pick<Identity, "layout" | "config">,
  view: MachineView,
): Promise<void> {
  const peers = connectedPeers(view);
  const own = peers.find(({ name }) => name === config.name);
  const { range, isolation = false, isReady = false } = view.network ?? {};
  const { subnet, mtu } = own ?? peers[0] ?? {};
  const machines = peers.map(({ key: _key, mtu: _mtu, ...machine }) => machine);
  const { agent, master, marathon } = config.ports;
  const apiPorts = config.role === "master" ? [agent, master, marathon] : [agent];
  const network: MachineNetwork | null =
    range && subnet && mtu ? { range, subnet, mtu, ...networkNames(layout), apiPorts, isolation, isReady, machines } : null;
  // A machine that the cluster no longer lists keeps its file, because `leave` needs it to clean up.
  if (own || !isIntact(layout.network)) await writeJson(layout.network, own ? network : null);
  if (config.role === "master") await writeJson(layout.networkOfMarathon, network);
}

function isIntact(path: string): boolean {
  try {
    readMachineNetwork(path);
    return true;
  } catch {
    return false;
  }
}
