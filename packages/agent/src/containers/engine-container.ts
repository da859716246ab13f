import type { ContainerInfo, Image } from "@mesolite/wire";
import type { Launchable } from "../state/task-run.ts";

/** What Marathon calls Docker's own bridge, where nobody has given it another name. */
const bridgeName = "mesos-bridge";

/**
 * The original unpacks images itself for containers of type MESOS. Here the Docker Engine has them, and runs these containers, too: this is what
 * one asks for, in the words of type DOCKER.
 */
export function onEngine(what: Launchable): Launchable {
  const { container } = what;
  const image = container?.mesos?.image;
  if (!container || container.type === "DOCKER" || !image) return what;
  return { ...what, container: engineContainer(container, image) };
}

/** @param image none for a container that only holds others */
export function engineContainer(container: ContainerInfo, image?: Image): ContainerInfo {
  const [network, ...others] = container.network_infos ?? [];
  const isBridge = others.length === 0 && (network?.name === undefined || network.name === bridgeName);
  return {
    ...container,
    type: "DOCKER",
    docker: {
      image: image?.docker?.name ?? "",
      network: network === undefined ? "HOST" : isBridge ? "BRIDGE" : "USER",
      port_mappings: network?.port_mappings,
      force_pull_image: image?.cached === false,
    },
  };
}
