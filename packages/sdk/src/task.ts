import { coalesce } from "@mesolite/resources";
import type {
  CommandInfo,
  ContainerInfo,
  ContainerInfo_DockerInfo_Network,
  Environment,
  ExecutorInfo,
  HealthCheck,
  Labels,
  Resource,
  TaskInfo,
} from "@mesolite/wire";
import { bytesOf, type Data } from "./bytes-of.ts";

/** A task that no offer has been found for yet: {@link Scheduler.launch} fills in the agent. */
export type UnplacedTask = Omit<TaskInfo, "agent_id">;

/** A task in plain values; see {@link task}. */
export interface TaskOptions {
  readonly name: string;
  /** Unique among the framework's tasks, also over time. Default: `name`, a dot, and a random UUID. */
  readonly id?: string;
  /** A line for /bin/sh, or a program with its arguments (`["sleep", "10"]`). Default: what the image starts by itself. */
  readonly command?: string | readonly string[];
  /** Who does the task's work, in place of `command`, `dockerImage` and what belongs to them. */
  readonly executor?: ExecutorOptions;
  /** For the executor. */
  readonly data?: Data;
  /** Default: the framework's user. */
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Fetched into the sandbox before the start; archives are unpacked. */
  readonly uris?: readonly string[];
  /** Number of cpus; at least 0.01 for Mesos. Default 0.1. */
  readonly cpus?: number;
  /** Default 32. */
  readonly memMiB?: number;
  /** Default: none. */
  readonly diskMiB?: number;
  readonly gpus?: number;
  /** Host ports that the task takes; see {@link pickPorts}. */
  readonly ports?: readonly number[];
  /** Further resources, or those above in other forms (reserved, volumes). */
  readonly resources?: readonly Resource[];
  readonly dockerImage?: string;
  /** What runs the image: the agent itself ("mesos"), or Docker ("docker", the default). */
  readonly containerizer?: "mesos" | "docker";
  /** With Docker. Default HOST. */
  readonly dockerNetwork?: ContainerInfo_DockerInfo_Network;
  readonly labels?: Readonly<Record<string, string>>;
  readonly healthCheck?: HealthCheck;
  /** Between SIGTERM and SIGKILL. Default: the agent's, 3 s. */
  readonly killGraceMs?: number;
}

type OfCommand = "command" | "user" | "env" | "uris" | "dockerImage" | "containerizer" | "dockerNetwork";

/** A program of the framework's own that runs its tasks, such as one with `runExecutor`, in plain values. */
export interface ExecutorOptions extends Pick<TaskOptions, OfCommand | "cpus" | "diskMiB" | "labels"> {
  /** Tasks of one agent whose executors have the same id share it, and must describe it alike. Default "default". */
  readonly id?: string;
  /** Beside that of its tasks. Default 128, of which Node takes 50. */
  readonly memMiB?: number;
  /** `executor.info.executor_info.data` there. */
  readonly data?: Data;
}

/**
 * A TaskInfo without its agent, from plain values. Everything else of TaskInfo can be added to the result.
 * @throws TypeError when there is an executor and a command too, and for what is no amount or no text
 */
export function task(options: TaskOptions): UnplacedTask {
  const { labels, killGraceMs, executor, data } = options;
  checkValues(`task '${options.name}'`, options);
  if (executor) checkValues(`task '${options.name}': its executor`, executor);
  if (executor && (options.command !== undefined || options.dockerImage !== undefined))
    throw new TypeError(
      `task '${options.name}': a task with an executor cannot have a command or image; set them on the executor`,
    );
  return {
    name: options.name,
    task_id: { value: options.id ?? `${options.name}.${crypto.randomUUID()}` },
    resources: resourcesOf(options),
    ...(executor ? { executor: executorOf(executor) } : { command: commandOf(options), container: containerOf(options) }),
    data: data === undefined ? undefined : bytesOf(data),
    health_check: options.healthCheck,
    kill_policy: killGraceMs === undefined ? undefined : { grace_period: { nanoseconds: Math.round(killGraceMs * 1e6) } },
    labels: labels && labelsOf(labels),
  };
}

const amounts = ["cpus", "memMiB", "diskMiB", "gpus"] as const;

/**
 * Programs without types give what they have. An amount that is none would be left out without a word, and a number where a text belongs
 * fails far from here. The digits of an environment variable are an amount, and a label needs no value.
 */
function checkValues(whose: string, options: Omit<TaskOptions, "name">): void {
  for (const name of amounts) {
    const amount = Number((options[name] as unknown) ?? 0);
    if (!(amount >= 0 && Number.isFinite(amount)))
      throw new TypeError(`${whose}: ${name}: ${options[name]}: expected a number of at least 0`);
  }
  for (const list of ["env", "labels"] as const)
    for (const [name, value] of Object.entries<unknown>(options[list] ?? {}))
      if (typeof (value ?? "") !== "string")
        throw new TypeError(`${whose}: ${list}.${name}: ${String(value)}: expected a string`);
}

function executorOf({ id = "default", memMiB = 128, labels, data, ...options }: ExecutorOptions): ExecutorInfo {
  return {
    type: "CUSTOM",
    executor_id: { value: id },
    name: id,
    resources: resourcesOf({ ...options, memMiB }),
    command: commandOf(options),
    container: containerOf(options),
    labels: labels && labelsOf(labels),
    data: data === undefined ? undefined : bytesOf(data),
  };
}

function labelsOf(labels: Readonly<Record<string, string>>): Labels {
  return { labels: Object.entries(labels).map(([key, value]) => ({ key, value })) };
}

function resourcesOf({
  cpus = 0.1,
  memMiB = 32,
  diskMiB = 0,
  gpus = 0,
  ports = [],
  resources = [],
}: Omit<TaskOptions, "name">): readonly Resource[] {
  const amounts = Object.entries({ cpus, mem: memMiB, disk: diskMiB, gpus }).filter(([, value]) => value > 0);
  const range = coalesce(ports.map((port) => ({ begin: port, end: port })));
  return [
    ...amounts.map(([name, value]): Resource => ({ name, type: "SCALAR", scalar: { value } })),
    ...(range.length === 0 ? [] : [{ name: "ports", type: "RANGES", ranges: { range } } satisfies Resource]),
    ...resources,
  ];
}

function commandOf({ command, user, env, uris }: Pick<TaskOptions, OfCommand>): CommandInfo {
  const common = { user, environment: env && environmentOf(env), uris: uris?.map((value) => ({ value })) };
  if (command === undefined) return { ...common, shell: false };
  if (typeof command === "string") return { ...common, shell: true, value: command };
  // By Mesos's rule the arguments begin with the program's own name.
  return { ...common, shell: false, value: command[0], arguments: command };
}

export function environmentOf(env: Readonly<Record<string, string>>): Environment {
  return { variables: Object.entries(env).map(([name, value]) => ({ name, value })) };
}

function containerOf({
  dockerImage,
  containerizer = "docker",
  dockerNetwork,
}: Pick<TaskOptions, OfCommand>): ContainerInfo | undefined {
  if (dockerImage === undefined) return undefined;
  if (containerizer === "docker") return { type: "DOCKER", docker: { image: dockerImage, network: dockerNetwork } };
  return { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: dockerImage } } } };
}

/**
 * The lowest ports of an offer.
 * @returns undefined when it has fewer than `count`
 */
export function pickPorts(offered: readonly Resource[], count: number): readonly number[] | undefined {
  const ports: number[] = [];
  for (const { begin, end } of coalesce(offered.flatMap((r) => (r.name === "ports" ? (r.ranges?.range ?? []) : [])))) {
    for (let port = begin; port <= end && ports.length < count; port++) ports.push(port);
  }
  return ports.length < count ? undefined : ports;
}
