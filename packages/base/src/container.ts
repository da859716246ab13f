/**
 * What crosses the line between the agent's core (which decides) and a containerizer (which does). Plain data, no wire types:
 * whoever builds a containerizer needs to know nothing of Mesos's messages.
 */

/** A variable of a container's environment, in order; a later one of the same name wins. */
export type Environment = Readonly<Record<string, string>>;

/**
 * How the value of a secret stands in an environment, and in other parts of a container's plan: this, and base64 of what only the agent's shell
 * can open. What variables are given otherwise has no NUL.
 */
export const secretPrefix = "\0secret:";

/** What runs in an environment in which secrets have been opened. */
export interface WithSecrets {
  /** Names of variables whose values may stay in no file, and be shown to nobody. */
  readonly secretVariables?: readonly string[] | undefined;
}

/** The PATH of a command that is given none: `execvpe`'s, without which it could not even find `sleep`. */
export const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** What the Docker Engine calls a container, and what it is told about itself. */
export function dockerContainerName(containerId: string): string {
  return `mesos-${containerId}`;
}

/** Addresses of a container, and what its runtime says about them (labels of Mesos's NetworkInfo). */
export interface ContainerNetwork {
  readonly ipAddresses: readonly string[];
  readonly labels: readonly { readonly key: string; readonly value: string }[];
}

/** Something to fetch into the sandbox before the command starts (reference: Mesos CommandInfo.URI). */
export interface FetchUri {
  readonly value: string;
  readonly executable: boolean;
  readonly extract: boolean;
  readonly cache: boolean;
  /** A path inside the sandbox; the last path segment of `value` when absent. */
  readonly outputFile?: string;
}

/** The command: through `/bin/sh -c value`, or `value` executed directly with `argv` (argv[0] included). */
export type ContainerCommand =
  | { readonly kind: "shell"; readonly value: string }
  | { readonly kind: "exec"; readonly file: string; readonly argv: readonly string[] }
  /** The image's own entry point and arguments, with `args` appended or instead of its default arguments. Docker only. */
  | { readonly kind: "image"; readonly args: readonly string[] }
  /** Nothing runs: the container is a place for nested ones, and ends when it is killed. */
  | { readonly kind: "none" };

/** In characters. 0: not known, and programs take what they think usual. */
export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** What somebody runs beside a container's command, in the same place, and talks to: a shell to look around, above all. */
export interface SessionSpec extends WithSecrets {
  readonly command: RunnableCommand;
  /** Of a process container all of it; a Docker container's own variables are there anyway. */
  readonly environment: Environment;
  /** Where it starts in a process container; a Docker container starts it where its image says. */
  readonly sandboxDir: string;
  /** Absent: the container's. */
  readonly user?: string | undefined;
  /** It gets a terminal of its own, whose output is all stdout. */
  readonly terminal?: TerminalSize | undefined;
}

/** What a check or session may run. */
export type RunnableCommand = Extract<ContainerCommand, { kind: "shell" | "exec" }>;

export function isRunnable(command: ContainerCommand): command is RunnableCommand {
  return command.kind === "shell" || command.kind === "exec";
}

export interface DockerPortMapping {
  readonly hostPort: number;
  readonly containerPort: number;
  readonly protocol: "tcp" | "udp";
}

export interface ContainerVolume {
  readonly hostPath?: string;
  /** The host path is a directory that containers share, and that the first of them makes. */
  readonly isShared?: boolean;
  /** The host path holds data that outlives tasks: where it is missing, nothing may run in its place. */
  readonly isPersistent?: boolean;
  /** For a container of a pod: the directory of the pod's persistent volume in which the host path lies. */
  readonly persistentRoot?: string;
  /** What containers that may run as other users do with the same persistent volume. Absent: there are none. */
  readonly otherUsers?: "read" | "write" | undefined;
  /** What a persistent one may hold. */
  readonly sizeMiB?: number | undefined;
  readonly containerPath: string;
  readonly readOnly: boolean;
  /** Instead of a host path: a file with this secret, closed as in an environment. */
  readonly secret?: string;
  /** Name of a Docker volume driver and the volume's name, instead of a host path. */
  readonly driver?: string;
  readonly volumeName?: string;
  /** For the driver, when it makes the volume. */
  readonly driverOptions?: Readonly<Record<string, string>>;
}

export interface DockerSpec {
  readonly image: string;
  readonly network: "HOST" | "BRIDGE" | "NONE" | "USER";
  readonly userNetwork?: string;
  readonly portMappings: readonly DockerPortMapping[];
  readonly privileged: boolean;
  readonly forcePullImage: boolean;
  /** `docker run` options by name, without the dashes. */
  readonly parameters: readonly { readonly key: string; readonly value: string }[];
  readonly hostname?: string;
  /** The user that the container runs as, unless a parameter names one. Absent: the user of the image. */
  readonly user?: string | undefined;
  readonly volumes: readonly ContainerVolume[];
  /** Its command starts in the sandbox, where its image names no directory for it. */
  readonly startsInSandbox?: boolean | undefined;
  /** A Docker configuration with credentials for the image's registry; a secret, closed as in an environment until it is needed. */
  readonly pullConfig?: string | undefined;
}

/** What a container may use. Of a nested one `cpus` or `memMiB` of 0 mean: no share of its own, it lives on its parent's. */
export interface ContainerResources {
  /** Guaranteed share: CPUs (may be fractional) and memory. */
  readonly cpus: number;
  readonly memMiB: number;
  /** Hard limits where the task names them; `Infinity` = none. Absent: memory limit = memMiB, CPU limit only with CFS. */
  readonly cpuLimit?: number;
  readonly memLimitMiB?: number;
  /** Disk for its sandbox, volumes aside. */
  readonly diskMiB?: number | undefined;
  /** Mbit/s of the agent's resource `network_bandwidth`. Absent: none was taken, and the share of the link follows `cpus`. */
  readonly networkMbits?: number;
}

/** What a process container asks of Linux beside its share of the machine. A Docker container has options for it. */
export interface LinuxSettings {
  /** Shared memory, semaphores and message queues of its own, and a `/dev/shm` of this size; without one as large as the kernel lets it be. */
  readonly ipc?: { readonly shmMiB?: number | undefined };
  /** Names without `CAP_`, in small letters: those that it has, and those that it could ever get. */
  readonly capabilities?: { readonly effective?: readonly string[] | undefined; readonly bounding: readonly string[] };
  /** By the names of `prlimit`; `unlimited`, or a number as text. */
  readonly limits?: readonly { readonly name: string; readonly soft: string; readonly hard: string }[];
}

export interface ContainerSpec extends ContainerResources, WithSecrets {
  /** A UUID. Names the cgroup, the runtime directory, and the Docker container `mesos-<containerId>`. */
  readonly containerId: string;
  /**
   * Id of the container in which this one is nested, of the same maker. It must run, and this one ends with it. A process container counts
   * against its limits as well; a Docker container has the network of the one around it.
   */
  readonly parent?: string;
  /** Empty, like the executor's: an operator launched it beside all tasks, and it stands alone. */
  readonly frameworkId: string;
  readonly executorId: string;
  /** Of what was launched by a call: the container's own. */
  readonly taskId: string;
  /** Absolute path; the containerizer creates it. */
  readonly sandboxDir: string;
  /** Which maker runs it: decided by the agent from ContainerInfo and --containerizers. */
  readonly containerizer: "mesos" | "docker";
  readonly command: ContainerCommand;
  /** The command runs on a terminal of its own: all that it says is stdout. */
  readonly terminal?: TerminalSize | undefined;
  readonly docker?: DockerSpec;
  /** Process containers only. */
  readonly linux?: LinuxSettings;
  /** Host paths bound into the sandbox or root of a process container. */
  readonly volumes: readonly ContainerVolume[];
  readonly environment: Environment;
  /** System user to run as; the agent's own user when absent or when it may not switch. */
  readonly user?: string;
  readonly uris: readonly FetchUri[];
}

/** Returns all volumes of a container: those of the task's resources and those of its Docker settings. */
export function volumesOf({ volumes, docker }: ContainerSpec): readonly ContainerVolume[] {
  return [...volumes, ...(docker?.volumes ?? [])];
}

/** What runs because somebody called the agent for it: a container, or a session in one. */
export interface CalledContainer {
  readonly containerId: string;
  /** The container in which it lives; undefined: it stands alone. */
  readonly parent?: string | undefined;
  readonly pid?: number | undefined;
  /** A session has none. */
  readonly spec?: ContainerSpec | undefined;
  /** Whom its caller named, if anybody. */
  readonly user?: string | undefined;
}

/** How a container's main process ended. */
export type Exit =
  | { readonly kind: "exited"; readonly code: number }
  | { readonly kind: "signaled"; readonly signal: number }
  /** It is gone and nobody recorded how (machine rebooted, runtime directory lost). */
  | { readonly kind: "unknown" };

/** A resource limit that ended the container. `reason` is a Mesos TaskStatus reason. */
export interface Limitation {
  readonly reason: "REASON_CONTAINER_LIMITATION_MEMORY" | "REASON_CONTAINER_LIMITATION_DISK" | "REASON_CONTAINER_LIMITATION";
  readonly message: string;
}

/** What a containerizer finds after an agent's restart for a container that the agent remembers. */
export type RecoveredContainer =
  | { readonly kind: "running"; readonly pid?: number }
  | { readonly kind: "exited"; readonly exit: Exit; readonly limitation?: Limitation }
  /** The launch had been asked for, but the command provably never started and never will. */
  | { readonly kind: "neverStarted" }
  | { readonly kind: "gone" };

/** One health check or general check to run now, inside or against a container: its host 127.0.0.1 or ::1 is the container's own. */
export type CheckProbe =
  /** Beside a process container's command in its sandbox; in a Docker container where the image says. */
  | ({
      readonly kind: "command";
      readonly command: ContainerCommand;
      readonly environment: Environment;
      readonly sandboxDir: string;
      /** What it writes goes to the sandbox's `stdout` and `stderr`, beside what the container's command writes. */
      readonly keepsOutput?: boolean;
    } & WithSecrets)
  | {
      readonly kind: "http";
      readonly scheme: "http" | "https";
      readonly host: string;
      readonly port: number;
      readonly path: string;
    }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

/** `message`: what was asked and what came of it, for people, where that is not good. One line, at most `longestReason` characters. */
export type CheckResult =
  | { readonly kind: "command"; readonly exitCode: number; readonly message?: string }
  | { readonly kind: "http"; readonly statusCode: number; readonly message?: string }
  | { readonly kind: "tcp"; readonly connected: boolean; readonly message?: string }
  /** It could not be run, or gave no answer in time. `isInconclusive`: the agent is at fault, so the task's health is unchanged. */
  | { readonly kind: "failed"; readonly message: string; readonly isInconclusive?: true };

/** Whether a check went well. HTTP: 200 to 399, the original's rule. */
export function isGoodResult(result: CheckResult): boolean {
  switch (result.kind) {
    case "command":
      return result.exitCode === 0;
    case "http":
      return result.statusCode >= 200 && result.statusCode < 400;
    case "tcp":
      return result.connected;
    case "failed":
      return false;
  }
}

/** What went to and from a disk since the container began, by operation: `read`, `write`, `total` and what else the kernel tells. */
export interface DeviceTransfers {
  /** Major and minor number; absent: all disks together. */
  readonly device?: readonly [number, number];
  readonly requests: Readonly<Record<string, number>>;
  readonly bytes: Readonly<Record<string, number>>;
}

/** Resource use of one container at one moment (Mesos ResourceStatistics; absent = not measured). */
export interface ContainerUsage {
  readonly timestampMs: number;
  readonly cpusUserSecs?: number;
  readonly cpusSystemSecs?: number;
  readonly cpusLimit?: number;
  readonly memRssBytes?: number;
  readonly memTotalBytes?: number;
  readonly memLimitBytes?: number;
  readonly processes?: number;
  readonly threads?: number;
  readonly diskLimitBytes?: number | undefined;
  readonly diskUsedBytes?: number | undefined;
  /** Persistent volumes; the bytes are missing until it has been measured. */
  readonly volumes?: readonly {
    readonly id: string;
    readonly limitBytes?: number | undefined;
    readonly usedBytes?: number | undefined;
  }[];
  readonly transfers?: readonly DeviceTransfers[];
  readonly netRxBytes?: number;
  readonly netRxPackets?: number;
  readonly netRxDropped?: number;
  readonly netTxBytes?: number;
  readonly netTxPackets?: number;
  readonly netTxDropped?: number;
  /** Bytes a second: what it is promised when all send, and what it never exceeds. */
  readonly netTxRateLimit?: number;
  readonly netTxBurstRateLimit?: number;
  /** Bytes a second to which it is held back now. Absent: it isn't. */
  readonly netRxRateLimit?: number;
  /** The queue of what it sends. */
  readonly netQueue?: NetworkQueue;
}

/** Packets, but for `bytes` and `backlog`, which are bytes. `backlog` and `qlen` wait now; the others count from the container's start. */
export interface NetworkQueue {
  readonly backlog: number;
  readonly bytes: number;
  readonly drops: number;
  readonly overlimits: number;
  readonly packets: number;
  readonly qlen: number;
  readonly requeues: number;
}

/** A task label. With the value `true`, setuid programs and file capabilities in the task's image have no effect. */
export const noNewPrivilegesLabel = "MESOLITE_NO_NEW_PRIVILEGES";
