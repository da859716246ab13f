import { rm } from "node:fs/promises";
import { type AddressLease, err, type MachineNetwork, type Result } from "@mesolite/base";
import { NftTable } from "../nft-table.ts";
import { tables } from "../rule-set.ts";
import { tryLock } from "../vips/range-state.ts";
import { closeHostFirewall } from "./host-firewall.ts";
import { networkLayout } from "./network-layout.ts";
import { removeRouting } from "./routing.ts";

/** This machine's view of the cluster network. */
export interface LocalNetwork {
  /** The same object until the network changes. */
  readonly current: MachineNetwork | undefined;
  /** Returns the lease of a container on this machine. */
  leaseAt(address: string): AddressLease | undefined;
  /** Returns the network IDs of a container on any machine. */
  networksAt(address: string): readonly string[] | undefined;
}

/** Removes the bridge, the routes and the firewall rules. Containers that still run lose their connections. */
export async function removeMachineNetwork(network: MachineNetwork, keepsBridge = false): Promise<Result<void>> {
  const layout = networkLayout(network);
  const lock = await tryLock("daemon", layout.subnet);
  if (!lock) return err(`a DNS server is still using the subnet ${network.subnet}: stop it first`);
  try {
    const unrouted = await removeRouting(layout, keepsBridge);
    if (!unrouted.ok) return unrouted;
    await rm(network.leaseSocket, { force: true }).catch(() => {});
    const closed = await closeHostFirewall(network);
    const deleted = await new NftTable(tables.network(layout.range)).remove();
    return deleted.ok ? closed : deleted;
  } finally {
    await lock.release();
  }
}
