/** The cluster network's part of `--prepare` and `--cleanup`. */
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { MachineNetwork } from "@mesolite/base";
import { ensureRouting, LeaseFile, networkLayout, removeMachineNetwork } from "@mesolite/host-network/network";
import { type Log, StartError } from "@mesolite/runtime";
import { readMachineNetwork } from "@mesolite/service";
import type { DnsFlags } from "../flags.ts";

/** Leases must outlive the server, even if it has no work directory. */
export function networkDir({ work_dir, cluster_network }: DnsFlags): string {
  return `${work_dir ?? dirname(cluster_network ?? "")}/network-state`;
}

/** Adds the routes, so that packets to the range do not take the default route until the server has started. */
export async function prepareNetwork(flags: DnsFlags, log: Log): Promise<void> {
  const network = configuredNetwork(flags);
  const routed = network && (await ensureRouting(networkLayout(network)));
  if (routed?.ok === false) log.warn(`Failed to add the routes of the cluster network: ${routed.error}`);
}

/** @throws StartError */
export async function cleanUpNetwork(flags: DnsFlags): Promise<void> {
  if (!flags.cluster_network || process.getuid?.() !== 0) return;
  const saved = await new LeaseFile(networkDir(flags)).read();
  for (const network of [saved?.network, configuredNetwork(flags)]) {
    const removed = network && (await removeMachineNetwork(network));
    if (removed?.ok === false) throw new StartError(`dns: --cleanup: ${removed.error}`);
  }
  await rm(networkDir(flags), { recursive: true, force: true });
}

/** An unreadable file must not stop the other steps of these commands. */
function configuredNetwork({ cluster_network: path }: DnsFlags): MachineNetwork | undefined {
  try {
    return path ? readMachineNetwork(path) : undefined;
  } catch {
    return undefined;
  }
}
