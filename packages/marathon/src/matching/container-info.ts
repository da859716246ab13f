import { isLoopbackAddress } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { ContainerInfo, ContainerInfo_DockerInfo, Image, Secret, Volume as WireVolume } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { App, Container, DockerImage, Volume } from "../runspec/app/app.ts";
import { isHostNetworking } from "../runspec/app/normalise-networks.ts";
import { wireLinuxInfo } from "../runspec/linux-info.ts";
import { wireExternal } from "../runspec/app/external-volumes.ts";
import { isLocalVolume } from "../runspec/app/resident.ts";
import { secretName } from "../runspec/secret-uses.ts";
import { serviceDefinitionOf } from "../runspec/service/service-definition.ts";
import { secretReference } from "../secrets/secret-values.ts";
import type { TaskPlacement } from "./environment.ts";
import { networkInfos, searchDomainOf } from "./network-infos.ts";
import { namedMount, uploadSource } from "./volume-mounts.ts";

interface BoundPort {
  readonly host_port: number;
  readonly container_port: number;
  readonly protocol: string;
}

/** Returns the ContainerInfo of a task, or undefined if the app defines no container. */
export function containerInfo(app: App, place: TaskPlacement, config: MarathonConfig): ContainerInfo | undefined {
  const container = app.container;
  if (!container) return undefined;
  const tty_info = app.tty ? {} : undefined;
  // Persistent volumes are passed in the task's resources instead.
  const volumes = container.volumes
    .filter((volume) => !isLocalVolume(volume))
    .map((volume) => ({ ...wireVolume(volume, app), ...(volume.bindOptions && { bind_options: volume.bindOptions }) }));
  const linux_info = container.linuxInfo && wireLinuxInfo(container.linuxInfo);
  const ports = (network?: string): readonly BoundPort[] => boundPorts(container, place, network);
  if (container.type === "DOCKER") {
    const network_infos = networkInfos(app, () => [], config).filter((info) => info.name !== config.mesosBridgeName);
    const docker = dockerInfo(app, container, ports(), place, config);
    // DockerInfo has no field for the pull config.
    const mesos = container.docker?.pullConfig && { image: imageOf(container.docker, app.secrets) };
    return { type: "DOCKER", volumes, docker, mesos, linux_info, network_infos, tty_info };
  }
  const image = container.docker && imageOf(container.docker, app.secrets);
  const network_infos = networkInfos(app, ports, config);
  return { type: "MESOS", volumes, mesos: { image }, linux_info, network_infos, tty_info };
}

function imageOf({ image, forcePullImage, pullConfig }: DockerImage, secrets: App["secrets"]): Image {
  return {
    type: "DOCKER",
    docker: { name: image, config: pullConfig && secretOf(secrets, pullConfig.secret) },
    cached: !forcePullImage,
  };
}

/** @param key a key in the definition's `secrets` */
export function secretOf(secrets: App["secrets"], key: string): Secret {
  return secretReference(secretName(secrets, key) ?? key);
}

function dockerInfo(
  app: App,
  container: Container,
  ports: readonly BoundPort[],
  place: TaskPlacement,
  config: MarathonConfig,
): ContainerInfo_DockerInfo {
  const docker = container.docker;
  return {
    image: docker?.image ?? "",
    network: dockerNetwork(app),
    port_mappings: ports,
    privileged: docker?.privileged ?? false,
    parameters: [
      ...searchDomain(app),
      ...directPorts(app, place, config),
      ...(docker?.parameters ?? []),
      // An agent that cannot run them rejects the parameter, whereas it would skip an unknown field.
      ...(app.afterStart ?? []).flatMap(({ user, ...command }) => [
        ...(user === undefined ? [] : [{ key: "exec-user", value: user }]),
        { key: "after-start", value: JSON.stringify(command) },
      ]),
      { key: "label", value: `MESOS_TASK_ID=${place.taskId}` },
    ],
    force_pull_image: docker?.forcePullImage ?? false,
  };
}

/** These are parameters, because an agent accepts a port mapping only for a port that it has offered. */
function directPorts(
  app: App,
  { agentIp }: TaskPlacement,
  { daemonPorts }: MarathonConfig,
): readonly { readonly key: string; readonly value: string }[] {
  return (serviceDefinitionOf(app).directListeners ?? []).map(({ address, port, mode, portIndex }) => {
    // The resolver of the tasks, or a daemon, has the port on another address. A local cluster stays private.
    const needsOneAddress = port === 53 || daemonPorts.includes(port) || isLoopbackAddress(agentIp);
    const host = address ?? (needsOneAddress ? agentIp : undefined) ?? "0.0.0.0";
    return { key: "publish", value: `${host}:${port}:${app.container?.portMappings?.[portIndex]?.containerPort}/${mode}` };
  });
}

/** Lets a container in a Compose project resolve the apps of its group by their bare names, also outside the cluster network. */
function searchDomain(app: App): readonly { readonly key: string; readonly value: string }[] {
  const isWanted = app.isInProject ?? isComposeService(app);
  return isWanted ? [{ key: "dns-search", value: searchDomainOf(app) }] : [];
}

function dockerNetwork(app: App): ContainerInfo_DockerInfo["network"] {
  if (isHostNetworking(app.networks)) return "HOST";
  return app.networks.some((network) => network.mode === "container/bridge") ? "BRIDGE" : "USER";
}

/**
 * Returns the port mappings with their actual ports. A mapping for both UDP and TCP is split into two mappings. A container port
 * of 0 is replaced by the host port.
 */
function boundPorts(container: Container, place: TaskPlacement, network: string | undefined): readonly BoundPort[] {
  return (container.portMappings ?? []).flatMap((mapping, i) => {
    const hostPort = place.hostPorts[i];
    const isHere = network === undefined || !mapping.networkNames?.length || mapping.networkNames.includes(network);
    if (hostPort === undefined || !isHere) return [];
    const containerPort = mapping.containerPort || hostPort;
    return mapping.protocol.split(",").map((protocol) => ({ host_port: hostPort, container_port: containerPort, protocol }));
  });
}

function wireVolume(volume: Volume, { id, secrets, container }: App): WireVolume {
  if (volume.secret !== undefined) return secretVolume(volume.containerPath, secretOf(secrets, volume.secret), volume.secretFile);
  if (volume.external) return wireExternal(volume);
  const mount = { mode: volume.mode ?? "RW", container_path: volume.containerPath };
  if (volume.files) return { ...mount, source: uploadSource };
  if (!volume.named)
    return { ...mount, host_path: volume.hostPath, ...(volume.createHostPath === false && { must_exist: true }) };
  // Without an image, a mount is a link, which has no mode. The mode of the volume among the task's resources applies.
  return namedMount(id, volume.named, container?.docker ? mount : { ...mount, mode: "RW" }, false);
}

/** A volume that mounts the value of a secret as a file. */
export function secretVolume(container_path: string, secret: Secret, file?: Volume["secretFile"]): WireVolume {
  const access = file && { secret_file: { mode: file.mode, uid: file.uid, gid: file.gid, follows_user: file.followsUser } };
  return { mode: "RO", container_path, source: { type: "SECRET", secret }, ...access };
}
