import { serviceDomain } from "@mesolite/api";
import { networkLabels } from "@mesolite/base";
import type { NetworkInfo, NetworkInfo_PortMapping } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import { groupOf } from "../runspec/app/app-networks.ts";
import type { App, Labels } from "../runspec/app/app.ts";
import { hostnameOf } from "../runspec/path-id.ts";

/** Returns the ports that are mapped to the host, for one network or for all networks. */
export type PortsOn = (network?: string) => readonly NetworkInfo_PortMapping[];

/** Returns the networks of a task, or of the executor of a pod. */
export function networkInfos(app: App, ports: PortsOn, config: MarathonConfig): readonly NetworkInfo[] {
  const joined = joinedNetworks(config, app);
  if (joined.length > 0)
    return joined.map(({ id, name, index, mayBeDocker, isInternal }, i) => {
      const { [networkLabels.internal]: _, ...given } = app.networks[index]?.labels ?? {};
      const labels = {
        ...given,
        [networkLabels.id]: id,
        [networkLabels.searchDomain]: searchDomainOf(app),
        ...(isInternal && { [networkLabels.internal]: "true" }),
      };
      // The container has one address, so each port is mapped once.
      return networkInfo(mayBeDocker ? name : id, labels, i === 0 ? ports() : []);
    });
  return app.networks
    .filter(({ mode }) => mode !== "host")
    .map(({ mode, name, labels }) => {
      const { [networkLabels.id]: _, ...given } = labels ?? {};
      return networkInfo(mode === "container" ? name : config.mesosBridgeName, labels && given, ports(name));
    });
}

function networkInfo(name: string | undefined, labels: Labels | undefined, port_mappings: ReturnType<PortsOn>): NetworkInfo {
  const pairs = labels && Object.entries(labels).map(([key, value]) => ({ key, value }));
  return { ip_addresses: [{}], name, labels: pairs && { labels: pairs }, port_mappings };
}

/** Returns the domain in which the other apps of the group have their bare names. */
export function searchDomainOf(app: App): string {
  return [hostnameOf(groupOf(app)), serviceDomain].filter((part) => part !== "").join(".");
}
