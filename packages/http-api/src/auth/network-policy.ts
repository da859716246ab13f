/** Decides which networks of the cluster network a policy allows, and what a name without a leading slash may mean. */
import { networkIdOf, networkLabels } from "@mesolite/base";
import type { NetworkInfo, TaskInfo } from "@mesolite/wire";
import type { AppPolicy } from "./decide.ts";
import { type HostAccess, isListed } from "./host-access.ts";
import { networkAccess } from "./launch-access.ts";

type Launch = Pick<TaskInfo, "container">;

/** @param name the ID of a network, or the name of a Docker network */
export function listsNetwork(policy: AppPolicy, name: string): boolean {
  return isListed(policy, { rule: "networks", value: name });
}

/** The root group owns only its direct networks, because all others belong to a top-level group. */
export function isNetworkOf(group: string, id: string): boolean {
  return group === "/" ? id.lastIndexOf("/") === 0 : id.startsWith(`${group}/`);
}

/**
 * Makes the network names of a team's task or executor absolute, so that the agent cannot take one for a Docker network that the
 * policy does not list. It also removes the label with the network's ID, which the agent would trust.
 */
export function withTeamNetworks<T extends Launch>(policy: AppPolicy, role: string, launch: T): T {
  const { container } = launch;
  if (!container?.network_infos?.length) return launch;
  const isUserNetwork = container.type === "DOCKER" ? container.docker?.network === "USER" : container.network_infos.length > 1;
  const network_infos = container.network_infos.map((info): NetworkInfo => {
    const { name = "default", labels } = info;
    const isBridge = !isUserNetwork && (info.name === undefined || name === "mesos-bridge");
    return {
      ...info,
      ...(!isBridge && !listsNetwork(policy, name) && { name: networkIdOf(name, `/${role}`) ?? name }),
      ...(labels?.labels && { labels: { labels: labels.labels.filter(({ key }) => key !== networkLabels.id) } }),
    };
  });
  return { ...launch, container: { ...container, network_infos } };
}

/**
 * Returns the networks that a team's policy must list.
 * @param parts results of `withTeamNetworks`. The first one has the network that the others share.
 */
export function teamNetworkAccess(team: string, parts: readonly Launch[]): readonly HostAccess[] {
  // Every ID counts, even in a place where the agent ignores it.
  const ids = parts
    .flatMap(({ container }) => container?.network_infos ?? [])
    .flatMap(({ name }): HostAccess[] =>
      name?.startsWith("/") ? [{ rule: "networks", field: "network_infos", value: name }] : [],
    );
  return [...networkAccess(parts[0] ?? {}), ...ids].filter(
    ({ value }) => networkIdOf(value, "/") !== value || !isNetworkOf(`/${team}`, value),
  );
}
