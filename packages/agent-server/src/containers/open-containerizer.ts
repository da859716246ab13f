import { execFileSync } from "node:child_process";
import { err } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import {
  acquireLink,
  canMountResolver,
  chooseIsolators,
  CommandNetworks,
  composeContainerizers,
  type Containerizer,
  describeEngineMethod,
  DiskWatch,
  type DockerConfig,
  DockerContainerizer,
  EngineError,
  executorsSlice,
  type FetchStatistics,
  isAddressOrRange,
  type Launching,
  LinkShares,
  measuresDisk,
  ownerTag,
  parseDockerConfig,
  PrivatePortsIsolator,
  ProcessContainerizer,
  readEngineGpuSupport,
  releaseLink,
  requiredControllers,
  shareLink,
  sharesLink,
  startLaunching,
} from "@mesolite/containers";
import { type ClusterNetworkFile, clusterNetworkFile, StartError, OptionalParts } from "@mesolite/service";
import type { AgentOptions } from "../agent-options.ts";
import { chooseIsolation } from "./choose-isolation.ts";
import { taskDirectories } from "./task-directories.ts";
import { awaitingDocker, type DockerEvents } from "./awaiting-docker.ts";

export interface OpenedContainerizer {
  readonly containerizer: Containerizer;
  readonly clusterNetwork: ClusterNetworkFile;
  readonly uploads: Launching["uploads"];
  readonly fetches: () => FetchStatistics;
  /** Removes the unused images that this agent has pulled. @throws EngineError */
  readonly pruneImages: (excludedImages: readonly string[]) => Promise<void>;
  readonly inspectImage: DockerContainerizer["inspectImage"];
  /** The isolators in effect. Undefined if the mesos containerizer is disabled. */
  readonly isolation: string | undefined;
  /** A warning that says why command tasks can exceed their resources. Undefined if they cannot. */
  readonly limitsWarning: string | undefined;
  /** A note that says why command tasks cannot resolve cluster names. Undefined if they can. */
  readonly resolverNote: string | undefined;
}

const noResolverNote =
  "Commands cannot resolve cluster names, because the agent does not have root privileges. Run it as root, or forward mesolite.internal to the DNS server in the machine's resolver (see docs/operations/dns.md)";

/**
 * Creates and combines the containerizers that --containerizers lists. This also starts the launch helper process, so call it
 * early, while the agent's heap is still small.
 * @param events without them, the agent never starts without its Docker Engine
 * @throws StartError if the Docker Engine is required but unreachable, or if --isolation requires unavailable cgroups
 */
export async function openContainerizer(options: AgentOptions, events?: DockerEvents): Promise<OpenedContainerizer> {
  const { runtimeDir, core, log } = options;
  const owner = core.workDir;
  const note = (message: string): void => log.warn(message);
  const shared = { runtimeDir, owner, log: note };
  const clusterNetwork = clusterNetworkFile(options.flags?.cluster_network, log);
  const privatePorts = privatePortsOf(options, clusterNetwork);
  const shares = await openLink(options);
  const chosen = core.containerizers.includes("mesos")
    ? await restoreLinkOnError(shares, () => chooseIsolation(options.isolation, log))
    : undefined;
  const names = chosen?.names ?? options.isolation.isolation ?? options.isolation.defaultIsolation;
  const writerCgroups = outlivingCgroups(options);
  const { dns, fetcher, containerLogger: logger } = options;
  const resolverDir = canMountResolver() ? dns?.resolverDir : undefined;
  const resolverNote = chosen && resolverDir !== dns?.resolverDir ? noResolverNote : undefined;
  if (resolverNote !== undefined) log.info(resolverNote);
  const launching = startLaunching({ ...shared, fetcher, logger, writerCgroups, resolverDir });
  const disk = measuresDisk(names) ? new DiskWatch({ ...options.isolation.disk, log: note }) : undefined;
  if (!disk && options.isolation.disk.enforce)
    log.warn(`--enforce_container_disk_quota has no effect without disk/du in --isolation`);
  const { switchUser } = core;
  const { enableCfs, pidsLimit, ioLimit } = options.isolation;
  const gpus = options.isolation.gpus && {
    devices: options.isolation.gpus,
    canDeny: canMountResolver(),
    engineSupport: () => readEngineGpuSupport(options.docker.socket),
  };
  if (chosen && gpus?.canDeny === false)
    log.warn("Commands can open the GPUs of other tasks, because the agent does not have root privileges");
  const loopbackAddress =
    options.flags && !options.flags.cluster_network && options.ip.startsWith("127.") ? options.ip : undefined;
  const networks = new CommandNetworks({ workDir: core.workDir, clusterNetwork, loopbackAddress, resolverDir });
  const backends: { mesos?: Containerizer; docker?: DockerContainerizer } = {};
  const optional = new OptionalParts(core.workDir, log);
  let degraded: Containerizer | undefined;
  try {
    if (chosen) {
      const { cgroups } = chosen;
      const parts = { cgroups, enableCfs, pidsLimit, ioLimit, disk, shares, gpus, runner: launching.runner };
      const isolators = chooseIsolators(names, parts).concat(privatePorts ?? [], networks);
      // To survive an agent restart, a container must be outside the cgroup of the agent's systemd unit. With cgroup v2, the
      // container joins no extra cgroup for this purpose. Its own cgroup is already outside that unit, and a process can be in only
      // one cgroup.
      const outliving = cgroups?.version === 2 ? [] : writerCgroups;
      backends.mesos = new ProcessContainerizer(
        {
          ...shared,
          cgroups,
          isolators,
          switchUser,
          outlivingCgroups: outliving,
          sourceFor: clusterNetwork.sourceFor,
          taskDirectories: canMountResolver() ? taskDirectories(options) : undefined,
        },
        launching,
      );
    }
    if (core.containerizers.includes("docker")) {
      const docker = createDockerContainerizer();
      backends.docker = docker;
      const { socket } = options.docker;
      const connect = (): Promise<void> => checkDocker(docker);
      try {
        await connect();
        optional.worked("docker", socket);
      } catch (cause) {
        const isOptional = events && chosen && core.recover === "reconnect" && optional.hasWorked("docker", socket);
        if (!isOptional || !(cause instanceof EngineError)) throw cause;
        degraded = awaitingDocker(composeContainerizers(backends), {
          ...events,
          docker,
          parts: optional,
          socket,
          cause,
          connect,
        });
      }
    } else optional.worked("docker", undefined);
  } catch (error) {
    await composeContainerizers(backends).close();
    disk?.close();
    await launching.close();
    if (shares?.isUnused) await releaseLink(shares.options);
    throw new StartError(`agent: ${errorMessage(error)}`);
  }
  const composed = degraded ?? composeContainerizers(backends);
  const all = shares ? shareLink(composed, shares) : composed;
  const recover: Containerizer["recover"] = async (specs) => {
    networks.recoverLeases(specs);
    const recovered = await all.recover(specs);
    await launching.uploads.recover(specs);
    // This includes the containers of a Docker Engine that does not respond yet.
    for (const spec of specs) privatePorts?.recover(spec);
    await privatePorts?.start();
    return recovered;
  };
  const destroy: Containerizer["destroy"] = async (containerId) => {
    await all.destroy(containerId);
    await privatePorts?.release(containerId);
    await launching.uploads.remove(containerId);
  };
  const close = async (): Promise<void> => {
    optional.stop();
    await all.close();
    await networks.close();
    await privatePorts?.close();
    disk?.close();
    await launching.close();
  };
  const { limitsWarning } = chosen ?? {};
  return {
    containerizer: {
      ...all,
      recover,
      destroy,
      close,
      prepareImage: async (request, signal) => backends.docker?.prepareImage(request, signal) ?? err("the agent runs no images"),
    },
    uploads: launching.uploads,
    clusterNetwork,
    fetches: () => launching.fetcher.statistics,
    pruneImages: async (excludedImages) => backends.docker?.pruneImages(excludedImages),
    inspectImage: async (query) =>
      backends.docker?.inspectImage(query) ?? { state: "failed", message: "the agent runs no images" },
    isolation: chosen?.names,
    limitsWarning,
    resolverNote,
  };

  async function checkDocker(docker: DockerContainerizer): Promise<void> {
    log.info(`Connected to Docker Engine ${await docker.checkEngine()} at ${options.docker.socket}`);
    const method = gpus && describeEngineMethod(gpus.devices, await gpus.engineSupport());
    if (method) log[method.level](method.message);
    const { isolation, defaultIsolation } = options.isolation;
    if (requiredControllers(isolation ?? defaultIsolation).includes("pids") && !(await docker.canLimitProcesses())) {
      const problem = "the Docker Engine cannot limit processes, because its cgroups have no pids controller";
      if (isolation !== undefined) throw new Error(`--isolation=${isolation}: ${problem}; remove cgroups/pids`);
      log.warn(problem);
    }
  }

  function createDockerContainerizer(): DockerContainerizer {
    const { socket, config, sandboxDirectory, removeDelayMs, killOrphans } = options.docker;
    const dockerConfig = config === undefined ? {} : { dockerConfig: dockerConfigOf(config) };
    // Docker containers get the isolators even if this process cannot write to cgroups, because the Docker Engine enforces the
    // limits.
    const { isolation = options.isolation.defaultIsolation, hierarchy } = options.isolation;
    const parts = { hierarchy, enableCfs, pidsLimit, disk, shares, dns, gpus, runner: launching.runner };
    const isolators = chooseIsolators(isolation, { ...parts, containerizer: "docker" }).concat(privatePorts ?? []);
    const imageGc = {
      ...options.docker.imageGc,
      file: `${core.workDir}/pulled-images.json`,
      onRemoved: (image: string) => log.info(`Removed the unused image ${image}`),
    };
    return new DockerContainerizer(
      {
        ...shared,
        ...dockerConfig,
        imageGc,
        storedImages: fetcher.artifacts?.images,
        clusterNetwork,
        resolverDir: dns?.resolverDir,
        isolators,
        socketPath: socket,
        sandboxDirectory,
        switchUser,
        removeDelayMs,
        killOrphans,
      },
      launching,
    );
  }
}

function privatePortsOf(
  { flags, ip, dns, core, runtimeDir, log }: AgentOptions,
  clusterNetwork: ClusterNetworkFile,
): PrivatePortsIsolator | undefined {
  if (!flags) return undefined;
  const { private_ports: scope, private_ports_clients: clients, cluster_members_file: membersFile } = flags;
  const invalid = clients.find((client) => !isAddressOrRange(client));
  if (invalid !== undefined)
    throw new StartError(`agent: --private_ports_clients: ${invalid} is not an IP address or a CIDR range`);
  return new PrivatePortsIsolator({
    scope,
    clients,
    membersFile,
    clusterNetwork,
    resolverDir: dns?.resolverDir,
    ip,
    ownerTag: ownerTag(core.workDir),
    stateFile: `${runtimeDir}/restricted-ports-${ownerTag(core.workDir)}`,
    log: (line) => log.warn(line),
  });
}

function dockerConfigOf(text: string): DockerConfig {
  try {
    return parseDockerConfig(text);
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(`--docker_config: expected a Docker configuration in JSON, or the path of such a file: ${why}`, {
      cause: error,
    });
  }
}

/** Returns the cgroups that tasks and the log writer join, so that they survive a restart of the agent's systemd unit. */
function outlivingCgroups({ systemdRuntimeDir, isolation, log }: AgentOptions): readonly string[] {
  if (systemdRuntimeDir === undefined) return [];
  // After a boot, systemd waits up to 90 seconds for a missing disk.
  const systemctl = (args: readonly string[]): void =>
    void execFileSync("systemctl", args, { stdio: ["ignore", "ignore", "pipe"], timeout: 120_000 });
  const joined = executorsSlice({
    runtimeDirectory: systemdRuntimeDir,
    hierarchy: isolation.hierarchy,
    root: isolation.root,
    systemctl,
  });
  if (joined.ok) return joined.value;
  log.warn(
    `Failed to create a systemd slice for tasks (${joined.error}). Tasks are killed when the agent's unit stops, unless it has KillMode=process`,
  );
  return [];
}

/**
 * Calls `choose`. If `choose` throws, this function undoes the bandwidth sharing setup on the network interface. The setup is kept
 * if running containers still use it.
 */
async function restoreLinkOnError<T>(shares: LinkShares | undefined, choose: () => T): Promise<T> {
  try {
    return choose();
  } catch (error) {
    if (shares?.isUnused) await releaseLink(shares.options);
    throw error;
  }
}

/** Sets up bandwidth sharing. If network/bandwidth is disabled, undoes the setup of any previous run and returns undefined. */
async function openLink({ isolation, runtimeDir, core, log }: AgentOptions): Promise<LinkShares | undefined> {
  const { hierarchy, root, link } = isolation;
  const place = { runtimeDir, tag: ownerTag(core.workDir), hierarchy, root };
  if (!sharesLink(isolation.isolation)) {
    const given = await releaseLink(place);
    if (!given.ok)
      log.warn(`Failed to remove the queueing discipline and rules that the network/bandwidth isolator created: ${given.error}`);
    else if (given.value !== undefined)
      log.info(
        `Restored the original queueing discipline of network interface ${given.value}, because the network/bandwidth isolator is disabled`,
      );
    return undefined;
  }
  const taken = await acquireLink(place, link);
  if (!taken.ok) throw new StartError(`agent: --isolation=${isolation.isolation}: ${taken.error}`);
  const { name, speed } = taken.value.link;
  log.info(`Containers share the bandwidth of network interface ${name} (${Math.round(speed / 125_000)} Mbit/s)`);
  return new LinkShares(taken.value, link.rules, (message) => log.warn(message));
}
