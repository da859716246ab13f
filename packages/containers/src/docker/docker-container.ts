/** The Docker containerizer's in-memory state for one container. */
import { type ContainerNetwork, type ContainerSpec, dockerContainerName } from "@mesolite/base";
import type { ContainerSignal } from "../containerizer.ts";
import type { InspectResponse } from "./engine.ts";

export interface DockerContainer {
  readonly containerId: string;
  /** The container's name in the engine. Older agents used a different format. */
  readonly name: string;
  /**
   * The identifier of the container in engine requests. The container's name is used only until its engine id is known, because
   * operators can rename containers.
   */
  engineId: string;
  readonly sandboxDir: string;
  /** The parent of a nested container. The two share a network, and the nested one is stopped when the parent exits. */
  readonly parent: DockerContainer | undefined;
  /**
   * Whether the container is a "holder": a container that has no command and exists only as the parent of nested containers. It
   * exits after all of them have exited.
   */
  readonly isHolder: boolean;
  /** For a holder, the signal of the most recent kill request. */
  requestedSignal?: ContainerSignal;
  cpus: number;
  memMiB: number;
  cpuLimit: number | undefined;
  phase: "launching" | "running" | "ended";
  /** The signal for a graceful stop. The image may specify one other than SIGTERM. */
  stopSignal: string;
  readonly stopsChildrenFirst: boolean;
  /**
   * "own" means a separate network namespace, which may have no addresses. The value is "unknown" until the container has been
   * inspected.
   */
  network: "unknown" | "host" | "own";
  addresses: readonly string[];
  /** The addresses from the launch plan and the cluster network, which the engine may not know about. */
  plannedAddresses: readonly string[];
  /** The pid of the main process, in the host's pid namespace. */
  pid?: number;
  startedAtMs?: number;
  imageId?: string | undefined;
  /** How many checks in a row got a response only from inside the container's network namespace. */
  insideOnlyChecks?: number;
  readonly cancel: AbortController;
  /** Whether the container's output goes to a terminal. */
  isTerminal: boolean;
  readonly exited: Promise<void>;
  readonly reportExit: () => void;
}

export function newDockerContainer(
  spec: Pick<ContainerSpec, "containerId" | "sandboxDir" | "command" | "cpus" | "cpuLimit" | "memMiB" | "stopsChildrenFirst">,
  parent?: DockerContainer,
  name = dockerContainerName(spec.containerId),
): DockerContainer {
  let reportExit = () => {};
  const exited = new Promise<void>((resolve) => (reportExit = resolve));
  const { containerId, sandboxDir, command, cpus, cpuLimit, memMiB } = spec;
  return {
    containerId,
    name,
    engineId: name,
    sandboxDir,
    parent,
    isHolder: command.kind === "none",
    cpus,
    cpuLimit,
    memMiB,
    phase: "launching",
    stopSignal: "SIGTERM",
    stopsChildrenFirst: spec.stopsChildrenFirst === true,
    network: "unknown",
    addresses: [],
    plannedAddresses: [],
    isTerminal: false,
    cancel: new AbortController(),
    exited,
    reportExit,
  };
}

/** Updates the container from the engine's inspect response. */
export function updateFromInspect(container: DockerContainer, response: InspectResponse): void {
  container.engineId = response.Id || container.name;
  container.imageId = response.Image;
  container.stopSignal = response.Config.StopSignal || "SIGTERM";
  container.network = response.HostConfig.NetworkMode === "host" ? "host" : "own";
  const isShared = response.HostConfig.NetworkMode?.startsWith("container:") === true;
  const assigned = isShared ? (container.parent?.addresses ?? []) : addressesOf(response);
  container.addresses = [...new Set([...container.plannedAddresses, ...assigned])];
  container.isTerminal = response.Config.Tty === true;
  container.startedAtMs = Date.parse(response.State.StartedAt ?? "") || Date.now();
  if (response.State.Pid > 0) container.pid = response.State.Pid;
}

/** Docker derives a default host name from its own ID, and the agent one for Podman from the Mesos ID. */
export function generatedHostNameIn(
  { Id, Config: { Hostname } }: InspectResponse,
  containerId: string,
): { readonly generatedHostName: string } | undefined {
  return Hostname && [Id.slice(0, 12), containerId.slice(-12)].includes(Hostname) ? { generatedHostName: Hostname } : undefined;
}

export function reportedNetwork(ipAddresses: readonly string[]): ContainerNetwork {
  return { ipAddresses, labels: ipAddresses.slice(0, 1).map((value) => ({ key: "Docker.NetworkSettings.IPAddress", value })) };
}

function addressesOf(response: InspectResponse): readonly string[] {
  const networks = Object.values(response.NetworkSettings.Networks ?? {});
  const found = [
    response.NetworkSettings.IPAddress,
    ...networks.flatMap((network) => [network.IPAddress, network.GlobalIPv6Address]),
  ];
  return [...new Set(found.filter((address): address is string => address !== undefined && address !== ""))];
}
