import type { Container, Network, PortDefinition, PortMapping, Volume, RawApp, RawContainer, RawPortMapping } from "./app.ts";
import { withStoredSize } from "./unlimited-size.ts";

export interface NetworkDefaults {
  readonly defaultNetworkName?: string;
  /** An `ipAddress.networkName` with this value selects bridge networking. */
  readonly mesosBridgeName?: string;
}

const defaultPortDefinitions: readonly PortDefinition[] = [{ port: 0, protocol: "tcp", name: "default", labels: {} }];
const defaultPortMapping: RawPortMapping = { name: "default" };

/**
 * Returns the networks of an app: either `networks`, or the equivalent of `ipAddress` and `container.docker.network`, which were
 * used before Marathon 1.5.
 */
export function normaliseNetworks(raw: RawApp, defaults: NetworkDefaults): readonly Network[] {
  const networks = raw.networks?.length
    ? raw.networks.map((n) => ({ ...n, mode: n.mode ?? ("container" as const) }))
    : fromDeprecatedFields(raw, defaults);
  return networks.map((network) => {
    if (network.mode !== "container" || network.name !== undefined) return network;
    return { ...network, name: defaults.defaultNetworkName };
  });
}

function fromDeprecatedFields(raw: RawApp, { mesosBridgeName }: NetworkDefaults): readonly Network[] {
  const old = raw.container?.docker?.network;
  const labels = raw.ipAddress?.labels;
  const isBridgeByName = old === undefined && mesosBridgeName !== undefined && raw.ipAddress?.networkName === mesosBridgeName;
  if (old === "BRIDGE" || isBridgeByName) return [{ mode: "container/bridge", labels }];
  if (old === "USER") return [{ mode: "container", name: raw.ipAddress?.networkName, labels }];
  if (raw.ipAddress && old === undefined) return [{ mode: "container", name: raw.ipAddress.networkName, labels }];
  return [{ mode: "host" }];
}

export function isHostNetworking(networks: readonly Network[]): boolean {
  return networks.every((network) => network.mode === "host");
}

/** Returns the port definitions of an app with host networking, and undefined for other apps. */
export function normalisePortDefinitions(raw: RawApp, networks: readonly Network[]): readonly PortDefinition[] | undefined {
  if (!isHostNetworking(networks)) return undefined;
  const given = raw.portDefinitions ?? raw.ports?.map((port) => ({ port }));
  return given?.map(toPortDefinition) ?? defaultPortDefinitions;
}

function toPortDefinition(raw: NonNullable<RawApp["portDefinitions"]>[number]): PortDefinition {
  return {
    port: raw.port ?? 0,
    protocol: raw.protocol ?? "tcp",
    name: raw.name,
    labels: raw.labels ?? {},
    clusterPort: raw.clusterPort,
  };
}

/**
 * Converts the container to the current format. An app that has no container but uses container networking gets an empty Mesos
 * container.
 */
export function normaliseContainer(raw: RawApp, networks: readonly Network[]): Container | undefined {
  if (!raw.container && isHostNetworking(networks)) return undefined;
  const given: RawContainer = raw.container ?? { type: "MESOS" };
  const type = given.type ?? "DOCKER";
  return {
    type,
    docker: given.docker && normaliseDocker(given.docker, type),
    linuxInfo: given.linuxInfo,
    volumes: (given.volumes ?? []).map(normaliseVolume),
    portMappings: isHostNetworking(networks) ? undefined : portMappings(raw, given, networks),
  };
}

/** Persistent volumes default to the mode `RW`. Other volumes are returned unchanged. */
function normaliseVolume({ persistent, ...volume }: NonNullable<RawContainer["volumes"]>[number]): Volume {
  if (persistent === undefined) return volume;
  const { type = "root", constraints = [], ...rest } = persistent;
  return withStoredSize({ ...volume, mode: volume.mode ?? "RW", persistent: { type, ...rest, constraints } });
}

function normaliseDocker(docker: NonNullable<RawContainer["docker"]>, type: Container["type"]): Container["docker"] {
  const { image, credential, pullConfig } = docker;
  const forcePullImage = docker.forcePullImage ?? false;
  if (type === "MESOS") return { image, forcePullImage, credential, pullConfig };
  return {
    image,
    forcePullImage,
    privileged: docker.privileged ?? false,
    parameters: docker.parameters ?? [],
    credential,
    pullConfig,
  };
}

function portMappings(raw: RawApp, container: RawContainer, networks: readonly Network[]): readonly PortMapping[] {
  const given = container.portMappings ?? container.docker?.portMappings ?? discoveredPorts(raw) ?? [defaultPortMapping];
  const ports = raw.portDefinitions ?? raw.ports?.map((port) => ({ port, labels: undefined, name: undefined })) ?? [];
  const all = [...given, ...ports.slice(given.length).map((): RawPortMapping => ({}))];
  const isBridge = networks.some((network) => network.mode === "container/bridge");
  return all.map((mapping, index) => toPortMapping(mapping, isBridge, ports[index]?.port ?? 0));
}

function discoveredPorts(raw: RawApp): readonly RawPortMapping[] | undefined {
  const ports = raw.ipAddress?.discovery?.ports;
  return ports?.map((port) => ({
    containerPort: port.number ?? 0,
    name: port.name,
    protocol: port.protocol,
    labels: port.labels,
  }));
}

/**
 * On a bridge network every port is mapped, and host port 0 means any offered port. If `ports` is set in addition to port
 * mappings, it supplies the service ports.
 */
function toPortMapping(raw: RawPortMapping, isBridge: boolean, servicePort: number): PortMapping {
  return {
    containerPort: raw.containerPort ?? 0,
    hostPort: raw.hostPort ?? (isBridge ? 0 : undefined),
    servicePort: raw.servicePort ?? servicePort,
    protocol: raw.protocol ?? "tcp",
    name: raw.name,
    labels: raw.labels ?? {},
    networkNames: raw.networkNames,
    clusterPort: raw.clusterPort,
    hostProtocol: raw.hostProtocol,
    isKept: raw.isKept,
  };
}
