import {
  type ContainerCommand,
  type ContainerSpec,
  err,
  type FetchUri,
  ok,
  type Result,
  type TerminalSize,
} from "@mesolite/base";
import { type Resources, scalarTotal } from "@mesolite/resources";
import type { CommandInfo, ContainerInfo, Resource, TaskInfo } from "@mesolite/wire";
import { outerSandbox } from "../state/sandbox-path.ts";
import { beforeKillOf } from "./check-probe.ts";
import { executorOverheadMemMiB } from "./command-executor-info.ts";
import { containerVolumes, dockerSpec } from "./docker-spec.ts";
import { onEngine } from "./engine-container.ts";
import { type ContainerContext, containerEnvironment } from "./environment.ts";
import { linuxSettings } from "./linux-settings.ts";
import type { Launchable } from "../state/task-run.ts";
import { secretProblem } from "./secrets.ts";
import { taskVolumes } from "./task-volumes.ts";
import { unsupportedSettings } from "./unsupported-settings.ts";

/** For the many tasks that have no volumes and fetch nothing. */
const none: readonly never[] = [];

/** What decides about a container besides what it is made for. */
export interface SpecContext extends ContainerContext {
  /** The agent's reservations and volumes. */
  readonly kept: Resources;
  /** Of a task in a group: what holds network and volumes for all of them. */
  readonly around?: ContainerSpec | undefined;
}

/** What a container is made for, with what a task may say besides. */
type Asked = Launchable & Pick<TaskInfo, "labels">;

/** What to run for it; an error is a sentence for the task's status. Pure: the same input gives the same container. */
export function containerSpec(given: Asked, context: SpecContext): Result<ContainerSpec> {
  const before = beforeKillOf(given);
  if (before?.ok === false) return before;
  const lacking = secretProblem(given);
  if (lacking !== undefined) return err(lacking);
  const containerizer = chooseContainerizer(given, context.config.containerizers);
  if (!containerizer.ok) return containerizer;
  const task = onEngine(given);
  const unsupported = unsupportedSettings(task, containerizer.value);
  if (unsupported !== undefined) return err(unsupported);
  // Of type MESOS a command takes the place of the image's own, and of type DOCKER it is its arguments.
  const isOwn = task !== given && task.command?.value !== undefined;
  const command = containerCommand(task.command, isOwn ? "mesos" : containerizer.value);
  if (!command.ok) return command;
  const outer = { sharedDir: sharedDirOf(context), around: context.around };
  const docker = containerizer.value === "docker" && task.container ? dockerSpec(task, task.container, outer) : ok(undefined);
  if (!docker.ok) return docker;
  const linux = containerizer.value === "mesos" && task.container ? linuxSettings(task.container) : ok(undefined);
  if (!linux.ok) return linux;
  const wanted = task.container?.volumes;
  const volumes = containerizer.value === "mesos" && wanted ? containerVolumes(wanted, outer) : ok(none);
  if (!volumes.ok) return volumes;
  const persistent = taskVolumes(task.resources ?? none, context.kept, context.config.workDir);
  if (!persistent.ok) return persistent;
  return ok({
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
      ...(task !== given && { startsInSandbox: true }),
      user: dockerUser(given, context.config.switchUser),
    },
    linux: linux.value,
    volumes: persistent.value.length > 0 ? [...volumes.value, ...persistent.value] : volumes.value,
    ...containerResources(task, context.kind === "command" ? executorOverheadMemMiB : 0),
    environment: containerEnvironment(task, context, containerizer.value),
    user: context.config.switchUser ? (nonEmpty(task.command?.user) ?? nonEmpty(context.framework.user)) : undefined,
    uris: fetchUris(task.command, context.config.frameworksHome),
  });
}

/**
 * The user of the command, and never that of the framework: most images need their own user to start. For type DOCKER, `root` means the image's
 * user too, because frameworks such as Chronos set it for every task, and Apache Mesos ignores it there.
 */
function dockerUser({ command, container }: Launchable, switchUser: boolean): string | undefined {
  const user = nonEmpty(command?.user);
  return container?.type === "DOCKER" && (user === "root" || !switchUser) ? undefined : user;
}

function sharedDirOf({ parentId, sandboxDir }: ContainerContext): string | undefined {
  return parentId === undefined ? undefined : outerSandbox(sandboxDir);
}

function terminalOf(container: ContainerInfo | undefined): TerminalSize | undefined {
  const { rows = 0, columns = 0 } = container?.tty_info?.window_size ?? {};
  return container?.tty_info && { rows, columns };
}

/** Docker runs what asks for Docker or names an image, the process containerizer everything else; only those that `--containerizers` names. */
function chooseContainerizer(task: Launchable, enabled: readonly ("mesos" | "docker")[]): Result<ContainerSpec["containerizer"]> {
  const wanted = containerizerOf(task);
  if (!enabled.includes(wanted)) {
    const way = wanted === "docker" ? ". Images require a Docker Engine on the agent and --containerizers=docker,mesos" : "";
    const why = `'${wanted}' is required, but --containerizers is '${enabled.join(",")}'`;
    return err(`No enabled containerizer supports this container: ${why}${way}`);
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
 * A command's memory includes the allowance for the original's executor process, so that what fitted there fits here. CPU does not: an
 * equal allowance for all would distort the shares.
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

/** Disk of a volume, or of a disk of its own, is not the sandbox's. */
export function sandboxDiskMiB(resources: readonly Resource[]): number | undefined {
  let diskMiB: number | undefined;
  for (const { name, disk, scalar } of resources)
    if (name === "disk" && !disk?.persistence && !disk?.source) diskMiB = (diskMiB ?? 0) + (scalar?.value ?? 0);
  return diskMiB;
}

function fetchUris(command: CommandInfo | undefined, frameworksHome: string): readonly FetchUri[] {
  if (!command?.uris) return none;
  return command.uris.map((uri) => ({
    value: absoluteUri(uri.value.trim(), frameworksHome), // Blanks come from files and forms; no address begins or ends with one.
    executable: uri.executable ?? false,
    extract: uri.extract ?? true,
    cache: uri.cache ?? false,
    outputFile: uri.output_file,
  }));
}

function absoluteUri(value: string, frameworksHome: string): string {
  const relative = frameworksHome !== "" && !/^(\/|[a-zA-Z][a-zA-Z0-9+.-]*:\/\/)/.test(value);
  return relative ? `${frameworksHome}/${value}` : value;
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}
