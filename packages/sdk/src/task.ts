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

/** A task that has not been placed on an offer yet. {@link Scheduler.launch} fills in the agent. */
export type UnplacedTask = Omit<TaskInfo, "agent_id">;

/** Describes a task with plain values. See {@link task}. */
export interface TaskOptions {
  readonly name: string;
  /** Must be unique among the framework's current and past tasks. Default: `name`, a dot, and a random UUID. */
  readonly id?: string;
  /** A command line for /bin/sh, or a program with its arguments (`["sleep", "10"]`). Default: the image's default command. */
  readonly command?: string | readonly string[];
  /** A custom executor that runs the task. Use it instead of `command`, `dockerImage` and their related options. */
  readonly executor?: ExecutorOptions;
  /** A payload for the executor. */
  readonly data?: Data;
  /** Default: the framework's user. */
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** URIs to fetch into the sandbox before the task starts. Archives are extracted. */
  readonly uris?: readonly string[];
  /** The number of CPUs. Mesos requires at least 0.01. Default 0.1. */
  readonly cpus?: number;
  /**
   * Whether the CPUs are revocable, so that the task can be evicted. The framework needs the REVOCABLE_RESOURCES capability. The
   * setting also applies to the task's executor.
   */
  readonly revocable?: boolean;
  /** The task's memory. Default 32. */
  readonly memMiB?: number;
  /** The task's disk space. Default: none. */
  readonly diskMiB?: number;
  readonly gpus?: number;
  /** The host ports that the task uses. See {@link pickPorts}. */
  readonly ports?: readonly number[];
  /** Additional resources, such as custom resources, reservations or volumes. */
  readonly resources?: readonly Resource[];
  readonly dockerImage?: string;
  /** The containerizer that runs the image: "mesos" or "docker" (the default). */
  readonly containerizer?: "mesos" | "docker";
  /** Applies only to the Docker containerizer. Default HOST. */
  readonly dockerNetwork?: ContainerInfo_DockerInfo_Network;
  readonly labels?: Readonly<Record<string, string>>;
  readonly healthCheck?: HealthCheck;
  /** The time between SIGTERM and SIGKILL. Default: the agent's grace period of 3 s. */
  readonly killGraceMs?: number;
}

type OfCommand = "command" | "user" | "env" | "uris" | "dockerImage" | "containerizer" | "dockerNetwork";

/** Describes a custom executor, such as a program that calls `runExecutor`, with plain values. */
export interface ExecutorOptions extends Pick<TaskOptions, OfCommand | "cpus" | "diskMiB" | "labels"> {
  /**
   * The executor ID, which defaults to "default". Tasks on one agent that use the same ID share the executor, and must describe
   * it identically.
   */
  readonly id?: string;
  /** Memory for the executor, in addition to that of its tasks. The default is 128 MiB; Node.js itself uses about 50 MiB. */
  readonly memMiB?: number;
  /** A payload that the executor reads from `executor.info.executor_info.data`. */
  readonly data?: Data;
}

/**
 * Builds a TaskInfo from plain values, leaving out the agent ID. You can add any other TaskInfo field to the result.
 * @throws TypeError if both an executor and a command or image are set, if an amount is not a non-negative number, or if an `env`
 * or label value is not a string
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
    ...(executor
      ? { executor: executorOf(executor, options.revocable) }
      : { command: commandOf(options), container: containerOf(options) }),
    data: data === undefined ? undefined : bytesOf(data),
    health_check: options.healthCheck,
    kill_policy: killGraceMs === undefined ? undefined : { grace_period: { nanoseconds: Math.round(killGraceMs * 1e6) } },
    labels: labels && labelsOf(labels),
  };
}

const amounts = ["cpus", "memMiB", "diskMiB", "gpus"] as const;

/**
 * Validates options from callers that do not use TypeScript. Without this check, an invalid amount would be dropped silently, and
 * a number in place of a string would cause an error much later. Numeric strings (from environment variables, for example) are
 * valid amounts, and a label may have no value.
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

function executorOf(
  { id = "default", memMiB = 128, labels, data, ...options }: ExecutorOptions,
  revocable: boolean | undefined,
): ExecutorInfo {
  return {
    type: "CUSTOM",
    executor_id: { value: id },
    name: id,
    resources: resourcesOf({ ...options, memMiB, revocable }),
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
  revocable = false,
}: Omit<TaskOptions, "name">): readonly Resource[] {
  const amounts = Object.entries({ cpus, mem: memMiB, disk: diskMiB, gpus }).filter(([, value]) => value > 0);
  const range = coalesce(ports.map((port) => ({ begin: port, end: port })));
  return [
    ...amounts.map(([name, value]): Resource => ({
      name,
      type: "SCALAR",
      scalar: { value },
      ...(revocable && name === "cpus" && { revocable: {} }),
    })),
    ...(range.length === 0 ? [] : [{ name: "ports", type: "RANGES", ranges: { range } } satisfies Resource]),
    ...resources,
  ];
}

function commandOf({ command, user, env, uris }: Pick<TaskOptions, OfCommand>): CommandInfo {
  const common = { user, environment: env && environmentOf(env), uris: uris?.map((value) => ({ value })) };
  if (command === undefined) return { ...common, shell: false };
  if (typeof command === "string") return { ...common, shell: true, value: command };
  // In Mesos, the arguments start with the program name.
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
 * Picks the lowest ports of an offer.
 * @returns undefined if the offer has fewer than `count` ports
 */
export function pickPorts(offered: readonly Resource[], count: number): readonly number[] | undefined {
  const ports: number[] = [];
  for (const { begin, end } of coalesce(offered.flatMap((r) => (r.name === "ports" ? (r.ranges?.range ?? []) : [])))) {
    for (let port = begin; port <= end && ports.length < count; port++) ports.push(port);
  }
  return ports.length < count ? undefined : ports;
}
