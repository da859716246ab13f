/** What the Docker containerizer keeps in memory about one container. */
import { type ContainerSpec, dockerContainerName } from "@mesolite/base";
import type { ContainerSignal } from "../port.ts";
import type { InspectAnswer } from "./engine.ts";

export interface DockerContainer {
  readonly containerId: string;
  /** How the engine calls it; an older agent's name differs. */
  readonly name: string;
  /** What the engine is asked for: the id as soon as it is known, because people rename containers. */
  engineId: string;
  readonly sandboxDir: string;
  /** The container in which this one is nested: they share a network, and end together. */
  readonly around: DockerContainer | undefined;
  /** It runs nothing of its own, and ends when all that is nested in it has. */
  readonly isHolder: boolean;
  /** What a holder was last asked to end by. */
  wish?: ContainerSignal;
  cpus: number;
  memMiB: number;
  cpuLimit: number | undefined;
  phase: "launching" | "running" | "ended";
  /** What ends it politely: the image may ask for another signal than SIGTERM. */
  stopSignal: string;
  /** "own" has addresses, or none where Docker was told so; "unknown" until the engine has described the container. */
  network: "unknown" | "host" | "own";
  addresses: readonly string[];
  /** The addresses of its launch plan, which the engine does not know. */
  plannedAddresses: readonly string[];
  /** Of its main process, as this machine sees it. */
  pid?: number;
  /** Checks were answered only in the container's own network lately. */
  answersInside?: boolean;
  readonly cancel: AbortController;
  /** Its output goes to a terminal. */
  isTerminal: boolean;
  readonly exited: Promise<void>;
  readonly reportExit: () => void;
}

export function newDockerContainer(
  spec: Pick<ContainerSpec, "containerId" | "sandboxDir" | "command" | "cpus" | "cpuLimit" | "memMiB">,
  around?: DockerContainer,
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
    around,
    isHolder: command.kind === "none",
    cpus,
    cpuLimit,
    memMiB,
    phase: "launching",
    stopSignal: "SIGTERM",
    network: "unknown",
    addresses: [],
    plannedAddresses: [],
    isTerminal: false,
    cancel: new AbortController(),
    exited,
    reportExit,
  };
}

/** Takes over what the engine says about it. */
export function learnFrom(container: DockerContainer, answer: InspectAnswer): void {
  container.engineId = answer.Id || container.name;
  container.stopSignal = answer.Config.StopSignal || "SIGTERM";
  container.network = answer.HostConfig.NetworkMode === "host" ? "host" : "own";
  const isShared = answer.HostConfig.NetworkMode?.startsWith("container:") === true;
  const assigned = isShared ? (container.around?.addresses ?? []) : addressesOf(answer);
  container.addresses = [...new Set([...container.plannedAddresses, ...assigned])];
  container.isTerminal = answer.Config.Tty === true;
  if (answer.State.Pid > 0) container.pid = answer.State.Pid;
}

function addressesOf(answer: InspectAnswer): readonly string[] {
  const networks = Object.values(answer.NetworkSettings.Networks ?? {});
  const found = [
    answer.NetworkSettings.IPAddress,
    ...networks.flatMap((network) => [network.IPAddress, network.GlobalIPv6Address]),
  ];
  return [...new Set(found.filter((address): address is string => address !== undefined && address !== ""))];
}
