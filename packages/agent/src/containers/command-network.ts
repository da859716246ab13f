import { type CommandNetwork, err, ok, type Result } from "@mesolite/base";
import type { Launchable } from "../state/task-run.ts";
import { checkedPortMappings } from "./docker-spec.ts";
import { bridgeName } from "./engine-container.ts";
import { requestedNetworks } from "./requested-networks.ts";

/**
 * Returns the networks of a container without an image, or undefined if it names none.
 * @param canJoin false for a nested container, and for one from the agent API
 */
export function commandNetwork(task: Launchable, canJoin: boolean): Result<CommandNetwork | undefined> {
  const { network_infos: infos = [], hostname } = task.container ?? {};
  if (infos.every(({ name }) => name === undefined))
    return hostname === undefined
      ? ok(undefined)
      : err("The container sets hostname, but on the host network it has the host's name");
  if (!canJoin) return err("The container joins a network, which only a task or an executor that is not nested can do");
  if (infos.some(({ name }) => name === bridgeName))
    return err("The container joins Docker's bridge network, which requires an image. Use a container network");
  if (hostname !== undefined && !/^\w[\w.-]*$/.test(hostname)) return err("The container's hostname is not a valid host name");
  const networks = requestedNetworks(task);
  if (!networks.ok) return networks;
  const portMappings = checkedPortMappings(
    task,
    infos.flatMap(({ port_mappings = [] }) => port_mappings),
  );
  return portMappings.ok ? ok({ networks: networks.value, portMappings: portMappings.value, hostname }) : portMappings;
}
