import {
  type ContainerCommand,
  type ContainerSpec,
  err,
  type FetchOwner,
  type FetchUri,
  ok,
  parseHostPorts,
  restrictedPortsLabel,
  type Result,
  type TerminalSize,
} from "@mesolite/base";
import { rangesTotal, type Resources, scalarTotal } from "@mesolite/resources";
import type { CommandInfo, ContainerInfo, Resource, TaskInfo } from "@mesolite/wire";
import { parentSandbox } from "../state/sandbox-path.ts";
import { beforeKillOf } from "./check-probe.ts";
import { executorOverheadMemMiB } from "./command-executor-info.ts";
import { commandNetwork } from "./command-network.ts";
import { withCopyImage } from "./copy-image.ts";
import { containerVolumes, dockerSpec } from "./docker-spec.ts";
import { asDockerContainer } from "./engine-container.ts";
import { type ContainerContext, containerEnvironment } from "./environment.ts";
import { withoutImpliedSizes } from "./implied-limits.ts";
import { linuxSettings } from "./linux-settings.ts";
import type { Launchable } from "../state/task-run.ts";
import { requestedNetworks } from "./requested-networks.ts";
import { lowPrioritySettings, revocableCpus } from "./revocable-cpus.ts";
import { secretProblem } from "./secrets.ts";
import { taskVolumes } from "./task-volumes.ts";
import { unsupportedSettings } from "./unsupported-settings.ts";
import { uploadedVolumes, withoutUploads } from "./uploaded-volumes.ts";
import { withFilesId } from "./with-files-id.ts";

/** An empty array that is shared by the many tasks that have no volumes or URIs. */
const none: readonly never[] = [];

/** The inputs of a container spec other than the task or executor itself. */
export interface SpecContext extends ContainerContext {
  /** The agent's checkpointed reservations and persistent volumes. */
  readonly kept: Resources;
  /** For a grouped task, the spec of the parent container, which owns the group's network and volumes. */
  readonly around?: ContainerSpec | undefined;
  readonly gpus?: readonly string[] | undefined;
}

/** The task or executor to launch. Only a task can have `labels`. */
type LaunchRequest = Launchable & Pick<TaskInfo, "labels" | "kill_policy" | "run" | "files_id">;

/**
 * Builds the container spec for a task or executor. On failure, returns a message for the task's status update. The function is
 * pure: the same input always gives the same spec.
 */
export function containerSpec(given: LaunchRequest, context: SpecContext): Result<ContainerSpec> {
  const before = beforeKillOf(given);
  if (before?.ok === false) return before;
  const secretError = secretProblem(given);
  if (secretError !== undefined) return err(secretError);
  const containerizer = chooseContainerizer(given, context.config.containerizers);
  if (!containerizer.ok) return containerizer;
  const task = asDockerContainer(given);
  const unsupported = unsupportedSettings(task, containerizer.value);
  if (unsupported !== undefined) return err(unsupported);
  // For a container of type MESOS, the task's command replaces the image's command. For type DOCKER, the task's command is passed
  // to the image as arguments.
  const isOwn = task !== given && task.command?.value !== undefined;
  const command = containerCommand(task.command, isOwn ? "mesos" : containerizer.value);
  if (!command.ok) return command;
  const persistent = taskVolumes(task.resources ?? none, context.kept, context.config.workDir);
  if (!persistent.ok) return persistent;
  const outer = { sharedDir: sharedDirOf(context), around: context.around, persistent: persistent.value };
  const docker =
    containerizer.value === "docker" && task.container ? dockerSpec(task, withoutUploads(task.container), outer) : ok(undefined);
  if (!docker.ok) return docker;
  const uploads = docker.value ? uploadedVolumes(given, persistent.value, fetchOwnerOf(context)) : ok(none);
  if (!uploads.ok) return uploads;
  // The master has not checked the networks of a container from the agent API, and a nested container uses its parent's.
  const canJoin = context.parentId === undefined && context.frameworkId !== "";
  const network = docker.value ? ok(undefined) : commandNetwork(task, canJoin);
  if (!network.ok) return network;
  const networks = canJoin && docker.value?.network === "USER" ? requestedNetworks(task) : ok(undefined);
  if (!networks.ok) return networks;
  const linux = containerizer.value === "mesos" && task.container ? linuxSettings(task.container) : ok(undefined);
  if (!linux.ok) return linux;
  const wanted = task.container?.volumes;
  const volumes = containerizer.value === "mesos" && wanted ? containerVolumes(wanted, outer) : ok(none);
  if (!volumes.ok) return volumes;
  const size = containerResources(task, context.kind === "command" ? executorOverheadMemMiB : 0);
  const spec: ContainerSpec = {
    containerId: context.containerId,
    parent: context.parentId,
    frameworkId: context.frameworkId,
    executorId: context.executorId,
    taskId: context.taskId,
    sandboxDir: context.sandboxDir,
    containerizer: containerizer.value,
    command: command.value,
    terminal: terminalOf(task.container),
    docker: docker.value && {
      ...docker.value,
      volumes: [...docker.value.volumes, ...uploads.value],
      ...(networks.value && { networks: networks.value }),
      ...((task !== given || given.run?.starts_in_sandbox) && { startsInSandbox: true }),
      ...(given.run?.workdir && { workdir: given.run.workdir }),
      user: dockerUser(given, context.config.switchUser),
    },
    ...(network.value && { network: network.value }),
    linux: linux.value,
    volumes: persistent.value.length > 0 ? [...volumes.value, ...withoutImpliedSizes(persistent.value, given)] : volumes.value,
    ...size,
    ...lowPrioritySettings(context.config, size, revocableCpus(task.resources)),
    ...(context.gpus && { gpus: context.gpus }),
    ...restrictedPortsOf(given),
    environment: containerEnvironment(
      task,
      { ...context, hasOwnAddress: (network.value ?? context.around?.network) !== undefined },
      containerizer.value,
    ),
    user: context.config.switchUser ? (nonEmpty(task.command?.user) ?? nonEmpty(context.framework.user)) : undefined,
    uris: fetchUris(task.command, context),
    ...outputsOf(given, context),
    ...(given.run?.stops_children_first && { stopsChildrenFirst: true }),
  };
  return ok(withCopyImage(withFilesId(spec, given), given, context.around));
}

/**
 * Returns the user of a Docker container, or undefined to use the image's default user. The framework's user is never used,
 * because most images can start only as their default user. As in Apache Mesos, a container of type DOCKER also ignores the
 * command's user if it is `root`, which frameworks such as Chronos set for every task.
 */
function dockerUser({ command, container }: Launchable, switchUser: boolean): string | undefined {
  const user = nonEmpty(command?.user);
  return container?.type === "DOCKER" && (user === "root" || !switchUser) ? undefined : user;
}

/** Any task can have the label, so it must not close the ports of the machine or of other tasks. */
function restrictedPortsOf({ labels, resources = none }: LaunchRequest): Pick<ContainerSpec, "restrictedPorts"> | undefined {
  const text = labels?.labels?.findLast(({ key }) => key === restrictedPortsLabel)?.value;
  if (text === undefined) return undefined;
  const own = rangesTotal(resources, "ports");
  const ports = parseHostPorts(text).filter(({ hostPort }) => own.some(({ begin, end }) => begin <= hostPort && hostPort <= end));
  return ports.length > 0 ? { restrictedPorts: ports } : undefined;
}

function outputsOf({ run }: LaunchRequest, context: SpecContext): Pick<ContainerSpec, "outputs"> | undefined {
  if (!run?.outputs?.length || !run.outputs_uri) return undefined;
  const { outputs: paths, outputs_uri: uri, requires_outputs: isRequired = false, restores_outputs: isRestored = false } = run;
  return { outputs: { paths, uri, owner: fetchOwnerOf(context), isRequired, isRestored } };
}

function sharedDirOf({ parentId, sandboxDir }: ContainerContext): string | undefined {
  return parentId === undefined ? undefined : parentSandbox(sandboxDir);
}

function terminalOf(container: ContainerInfo | undefined): TerminalSize | undefined {
  const { rows = 0, columns = 0 } = container?.tty_info?.window_size ?? {};
  return container?.tty_info && { rows, columns };
}

/**
 * Chooses Docker for containers of type DOCKER or with an image, and the process containerizer for all others. Fails if
 * `--containerizers` does not include the choice.
 */
function chooseContainerizer(task: Launchable, enabled: readonly ("mesos" | "docker")[]): Result<ContainerSpec["containerizer"]> {
  const wanted = containerizerOf(task);
  if (!enabled.includes(wanted)) {
    const hint = wanted === "docker" ? ". Images require a Docker Engine on the agent and --containerizers=docker,mesos" : "";
    const why = `'${wanted}' is required, but --containerizers is '${enabled.join(",")}'`;
    return err(`No enabled containerizer supports this container: ${why}${hint}`);
  }
  if (task.container?.mesos?.image?.appc) return err("Images of type APPC are not supported: use a Docker image");
  return ok(wanted);
}

export function containerizerOf(task: Launchable): ContainerSpec["containerizer"] {
  return task.container?.type === "DOCKER" || task.container?.mesos?.image ? "docker" : "mesos";
}

export function containerCommand(command: CommandInfo | undefined, containerizer: "mesos" | "docker"): Result<ContainerCommand> {
  const argv = command?.arguments ?? [];
  if (command?.shell !== false) {
    if (command?.value === undefined) return err("The command has no value: expected a shell command, because shell is true");
    return ok({ kind: "shell", value: command.value });
  }
  if (containerizer === "docker") {
    return ok({ kind: "image", args: command.value === undefined ? argv : [command.value, ...argv] });
  }
  if (command.value === undefined) return err("The command has no value: expected the path of a program, because shell is false");
  return ok({ kind: "exec", file: command.value, argv: argv.length === 0 ? [command.value] : argv });
}

/**
 * Returns the resources of a container. Apache Mesos adds memory for the executor process to the limit of a command task.
 * Mesolite adds the same amount, so that a task that fits under Apache Mesos also fits here. No CPU is added, because adding the
 * same amount to every task would distort their relative CPU shares.
 */
export function containerResources(
  task: Pick<TaskInfo, "resources" | "limits">,
  allowanceMemMiB: number,
): Pick<ContainerSpec, "cpus" | "memMiB" | "cpuLimit" | "memLimitMiB" | "diskMiB" | "networkMbits"> {
  const resources = task.resources ?? [];
  const memLimitMiB = task.limits?.mem?.value;
  return {
    cpus: scalarTotal(resources, "cpus") ?? 0,
    memMiB: (scalarTotal(resources, "mem") ?? 0) + allowanceMemMiB,
    cpuLimit: task.limits?.cpus?.value,
    memLimitMiB: memLimitMiB === undefined ? undefined : memLimitMiB + allowanceMemMiB,
    diskMiB: sandboxDiskMiB(resources),
    networkMbits: scalarTotal(resources, "network_bandwidth"),
  };
}

/** Returns the sandbox's disk quota, which excludes persistent volumes and disks with their own source. */
export function sandboxDiskMiB(resources: readonly Resource[]): number | undefined {
  let diskMiB: number | undefined;
  for (const { name, disk, scalar } of resources)
    if (name === "disk" && !disk?.persistence && !disk?.source) diskMiB = (diskMiB ?? 0) + (scalar?.value ?? 0);
  return diskMiB;
}

export function fetchOwnerOf({
  framework,
  frameworkId,
  executorId,
}: Pick<SpecContext, "framework" | "frameworkId" | "executorId">): FetchOwner {
  const roles = framework.roles?.length ? framework.roles : [framework.role ?? "*"];
  return { frameworkId, executorId, roles, principal: framework.principal };
}

function fetchUris(command: CommandInfo | undefined, context: SpecContext): readonly FetchUri[] {
  if (!command?.uris) return none;
  const { config } = context;
  const owner = fetchOwnerOf(context);
  return command.uris.map((uri) => ({
    value: absoluteUri(uri.value.trim(), config.frameworksHome), // Trim whitespace, which comes from files and web forms and is never part of a URI.
    executable: uri.executable ?? false,
    extract: uri.extract ?? true,
    cache: uri.cache ?? false,
    outputFile: uri.output_file,
    ...(/^\s*artifact:|\/v2\/artifacts\//i.test(uri.value) && { owner }),
  }));
}

function absoluteUri(value: string, frameworksHome: string): string {
  const relative = frameworksHome !== "" && !/^(\/|[a-zA-Z][a-zA-Z0-9+.-]*:\/\/)/.test(value);
  return relative ? `${frameworksHome}/${value}` : value;
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}
