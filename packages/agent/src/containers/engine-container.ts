import type { ContainerInfo, Image } from "@mesolite/wire";
import type { Launchable } from "../state/task-run.ts";

/** Marathon's default name for Docker's bridge network. */
export const bridgeName = "mesos-bridge";

/**
 * Converts a container of type MESOS that has an image into an equivalent container of type DOCKER. Apache Mesos unpacks such
 * images itself, but Mesolite lets the Docker Engine store and run them.
 */
export function asDockerContainer(launchable: Launchable): Launchable {
  const { container } = launchable;
  const image = container?.mesos?.image;
  if (!container || container.type === "DOCKER" || !image) return launchable;
  return { ...launchable, container: engineContainer(container, image) };
}

/**
 * Converts a container of type MESOS to type DOCKER.
 * @param image omitted if the container only holds nested containers
 */
export function engineContainer(container: ContainerInfo, image?: Image): ContainerInfo {
  const [network, ...others] = container.network_infos ?? [];
  const isBridge = others.length === 0 && (network?.name === undefined || network.name === bridgeName);
  return {
    ...container,
    type: "DOCKER",
    docker: {
      image: image?.docker?.name ?? "",
      network: network === undefined ? "HOST" : isBridge ? "BRIDGE" : "USER",
      port_mappings:
        others.length === 0 ? network?.port_mappings : container.network_infos?.flatMap((one) => one.port_mappings ?? []),
      force_pull_image: image?.cached === false,
    },
  };
}
