import { err, maxNetworksPerContainer, networkIdOf, networkLabels, ok, type RequestedNetwork, type Result } from "@mesolite/base";
import type { Launchable } from "../state/task-run.ts";

/** Returns the networks of a container in the mode USER. Only the containerizer knows which names are Docker networks. */
export function requestedNetworks({ container, resources }: Launchable): Result<readonly RequestedNetwork[]> {
  const infos = container?.network_infos ?? [];
  if (infos.length > maxNetworksPerContainer)
    return err(`The container joins ${infos.length} networks, but the limit is ${maxNetworksPerContainer}`);
  const role = resources?.find((resource) => resource.allocation_info)?.allocation_info?.role ?? "*";
  const networks: RequestedNetwork[] = [];
  for (const { name, labels, ip_addresses } of infos) {
    if (name === undefined) return err("The USER network requires network_infos with a name");
    const all = labels?.labels ?? [];
    const labelled = name.startsWith("/") ? undefined : all.find(({ key }) => key === networkLabels.id)?.value;
    networks.push({
      name,
      id: networkIdOf(labelled ?? name, role === "*" ? "/" : `/${role}`),
      labels: all.filter(({ key }) => key !== networkLabels.id),
      ...(ip_addresses?.some(({ ip_address }) => ip_address) && { hasFixedAddress: true }),
    });
  }
  return ok(networks);
}
