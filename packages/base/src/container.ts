/**
 * The types that the agent core and the containerizers exchange. They are plain data without wire types, so a containerizer does
 * not depend on Mesos messages.
 */
import type { UploadTerms } from "./uploaded-files.ts";

/** A container's environment variables. A later definition of a name overrides an earlier one. */
export type Environment = Readonly<Record<string, string>>;

/**
 * The prefix that marks a value as a secret, in an environment or elsewhere in a container spec. It is followed by base64
 * ciphertext that only the agent server can decrypt. Ordinary values cannot contain NUL, so they never start with this prefix.
 */
export const secretPrefix = "\0secret:";

/** A spec whose environment contains decrypted secrets. */
export interface WithSecrets {
  /** Names of the variables whose values must never be written to a file or displayed. */
  readonly secretVariables?: readonly string[] | undefined;
}

/**
 * The PATH for a command whose environment does not set one. It takes the place of the built-in default of `execvpe`. Without a
 * default PATH, even `sleep` would not be found.
 */
export const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Returns a container's name in the Docker Engine. The task sees the same name in `MESOS_CONTAINER_NAME`. */
export function dockerContainerName(containerId: string): string {
  return `mesos-${containerId}`;
}

/** The directory of a sandbox that has what its container had written outside volumes when it ended. */
export const containerFilesDirectory = "container-files";

/** A container's IP addresses, and the labels that its runtime reports for them (Mesos NetworkInfo). */
export interface ContainerNetwork {
  readonly ipAddresses: readonly string[];
  readonly labels: readonly { readonly key: string; readonly value: string }[];
  /** Set if the address is on the cluster network. */
  readonly joined?: readonly JoinedNetwork[];
}

export interface JoinedNetwork {
  /** The name that the task uses. */
  readonly name: string;
  readonly id: string;
  /** The labels of the task's `NetworkInfo`, without the one for the ID. */
  readonly labels: readonly { readonly key: string; readonly value?: string | undefined }[];
}

/** A network that a task names. It is a Docker network if the engine has one of that name. */
export interface RequestedNetwork extends Omit<JoinedNetwork, "id"> {
  /** Undefined if the name is not valid on the cluster network. */
  readonly id: string | undefined;
  readonly hasFixedAddress?: true;
}

export interface CommandNetwork {
  readonly networks: readonly RequestedNetwork[];
  readonly portMappings: readonly DockerPortMapping[];
  readonly hostname?: string | undefined;
}

/** A URI to fetch into the sandbox before the command starts (Mesos CommandInfo.URI). */
export interface FetchUri {
  readonly value: string;
  readonly executable: boolean;
  readonly extract: boolean;
  readonly cache: boolean;
  /** A path inside the sandbox. Defaults to the last path segment of `value`. */
  readonly outputFile?: string;
  /** Set if the URI may refer to the artifact store. */
  readonly owner?: FetchOwner;
}

/** The files that outlive a task. See `RunInfo`. */
export interface OutputSpec {
  readonly paths: readonly string[];
  readonly uri: string;
  readonly owner: FetchOwner;
  readonly isRequired: boolean;
  readonly isRestored: boolean;
}

/** The executor for which an agent fetches. The artifact store derives the task's team from it. */
export interface FetchOwner {
  readonly frameworkId: string;
  readonly executorId: string;
  /** The roles and the principal of the framework. */
  readonly roles: readonly string[];
  readonly principal?: string | undefined;
}

/** A container's command: either `/bin/sh -c value`, or `file` executed directly with `argv` (which includes argv[0]). */
export type ContainerCommand =
  | { readonly kind: "shell"; readonly value: string }
  | { readonly kind: "exec"; readonly file: string; readonly argv: readonly string[] }
  /** Docker only: runs the image's entry point. `args`, if any, replace the image's default arguments. */
  | { readonly kind: "image"; readonly args: readonly string[] }
  /** Runs no command. The container only hosts nested containers, and exists until it is killed. */
  | { readonly kind: "none" };

/** The size of a terminal in characters. 0 means unknown, in which case programs use their default size. */
export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** An interactive command that runs inside an existing container, typically a debugging shell. */
export interface SessionSpec extends WithSecrets {
  readonly command: RunnableCommand;
  /** For a process container, this is the complete environment. A Docker container adds its own variables. */
  readonly environment: Environment;
  /** The working directory in a process container. A Docker container uses the working directory of its image. */
  readonly sandboxDir: string;
  /** Defaults to the container's user. */
  readonly user?: string | undefined;
  /** If set, the session gets its own terminal, and all output goes to stdout. */
  readonly terminal?: TerminalSize | undefined;
}

/** The kinds of command that a check or a session can run. */
export type RunnableCommand = Extract<ContainerCommand, { kind: "shell" | "exec" }>;

export function isRunnable(command: ContainerCommand): command is RunnableCommand {
  return command.kind === "shell" || command.kind === "exec";
}

export interface DockerPortMapping {
  readonly hostPort: number;
  readonly containerPort: number;
  readonly protocol: "tcp" | "udp";
}

export interface UploadSource {
  /** The blob's URI, which ends with its hash. */
  readonly uri: string;
  /** Earlier uploads to the same volume, by which an agent recognizes a moved or restored copy. */
  readonly earlier?: readonly string[] | undefined;
  readonly terms?: UploadTerms | undefined;
  /** The user that gets the files if the container starts as root. */
  readonly uid?: number | undefined;
  /** Absent if the agent reads the upload for Marathon, and not for a task. */
  readonly owner?: FetchOwner;
}

/** The body of an agent's `POST /volumes/files`. */
export interface UploadQuery extends Pick<UploadSource, "uri" | "earlier"> {
  readonly volume: { readonly role: string; readonly persistenceId: string };
  /** The hash of a blob with only the upload's index, which a client sends before a dry run. */
  readonly index?: string | undefined;
}

/** The options of Docker's bind mounts that set an SELinux label or the propagation of mounts. */
export const bindOptions = ["z", "Z", "slave", "rslave", "shared", "rshared"] as const;

export interface ContainerVolume {
  /** Uploaded files. They are placed in `persistentRoot` if that is set, and otherwise in a copy for this container. */
  readonly files?: UploadSource;
  readonly hostPath?: string;
  /** The launch fails if the host path is missing. */
  readonly mustExist?: boolean;
  /** Some of `bindOptions`. */
  readonly bindOptions?: readonly string[];
  /** The host path is a directory that several containers share. The first container creates it. */
  readonly isShared?: boolean;
  /** Whether the host path holds data that outlives tasks. If such a path is missing, the container must not start. */
  readonly isPersistent?: boolean;
  /** For a mount of a persistent volume of the task or its pod: the volume's directory. `hostPath` is inside this directory. */
  readonly persistentRoot?: string;
  /** The rest of `hostPath` after `persistentRoot`, if the agent must create that directory and must not follow links to it. */
  readonly subPath?: string;
  /**
   * The access that other containers have to the same persistent volume. Those containers may run as different users. Absent if
   * no other container uses the volume.
   */
  readonly otherUsers?: "read" | "write" | undefined;
  /**
   * Whether an empty persistent volume gets the files that the image has at its mount point. With either value, the volume keeps its
   * owners and modes, like a Docker volume.
   */
  readonly copyImage?: boolean;
  /** Whether the persistent volume has a subdirectory for each `VOLUME` of the image that no other mount covers. */
  readonly imageVolumes?: boolean;
  /** The size limit of a persistent volume. */
  readonly sizeMiB?: number | undefined;
  readonly containerPath: string;
  readonly readOnly: boolean;
  /**
   * A secret to provide to the container as a file, instead of mounting a host path. The value is encrypted, like the secrets in
   * an environment.
   */
  readonly secret?: string;
  /** The mode and owner of the file of `secret`, in a container with an image. See `Volume.SecretFile`. */
  readonly secretFile?: { readonly mode: number; readonly uid: number; readonly gid: number; readonly followsUser: boolean };
  /** An alternative to a host path: a Docker volume driver and a volume name. */
  readonly driver?: string;
  readonly volumeName?: string;
  /** Passed to the driver when it creates the volume. */
  readonly driverOptions?: Readonly<Record<string, string>>;
}

/** With these default capabilities of Docker, a team could leave device nodes or files with capabilities on the agent's disk. */
export const withheldCapabilities: readonly string[] = ["MKNOD", "SETFCAP"];

export function listsCapability(parameters: DockerSpec["parameters"], option: "cap-add" | "cap-drop", name: string): boolean {
  return parameters.some(({ key, value }) => key === option && [name, `CAP_${name}`, "ALL"].includes(value.toUpperCase()));
}

export interface DockerSpec {
  readonly image: string;
  /** The IDs in the app's `imageId`. */
  readonly imageIds?: readonly string[];
  /** Set for a stored image. */
  readonly owner?: FetchOwner;
  /** Set for a team's task, which must not use an image that another task's password has pulled. */
  readonly isConfined?: true;
  /** The container has `NET_RAW` only on the cluster network, whose filter drops forged packets. Docker's bridges do not. */
  readonly limitsRawSockets?: true;
  /** The grace period if the engine itself stops the container, as it does when it shuts down. */
  readonly stopTimeoutSeconds?: number;
  readonly network: "HOST" | "BRIDGE" | "NONE" | "USER";
  readonly userNetwork?: string;
  /** The ID of the container whose network this one shares as a sidecar. */
  readonly networkOwner?: string;
  /** Set for the USER network of a task or executor that is not nested. Without it, `userNetwork` is a Docker network. */
  readonly networks?: readonly RequestedNetwork[];
  readonly portMappings: readonly DockerPortMapping[];
  readonly privileged: boolean;
  readonly forcePullImage: boolean;
  /** `docker run` options by name, without the dashes. */
  readonly parameters: readonly { readonly key: string; readonly value: string }[];
  readonly hostname?: string;
  /** The user that the container runs as, unless a parameter specifies one. Defaults to the image's user. */
  readonly user?: string | undefined;
  readonly volumes: readonly ContainerVolume[];
  /** Use the sandbox as the working directory if the image does not specify one. */
  readonly startsInSandbox?: boolean | undefined;
  /** Replaces the working directory of the image. */
  readonly workdir?: string | undefined;
  /** If set, the container's writable layer is kept in its sandbox, and passes to the next container with the same value. */
  readonly filesId?: string | undefined;
  /** A Docker config with credentials for the image's registry. It is a secret, and stays encrypted until it is needed. */
  readonly pullConfig?: string | undefined;
}

/**
 * The resources that a container may use. If `cpus` or `memMiB` is 0 for a nested container, the container shares that resource
 * with its parent.
 */
export interface ContainerResources {
  /** Guaranteed share: CPUs (may be fractional) and memory. */
  readonly cpus: number;
  readonly memMiB: number;
  /** The part of `cpus` that is revocable and gets CPU time only when other containers do not need it. */
  readonly lowPriorityCpus?: number;
  /**
   * Hard limits, if the task sets them; `Infinity` means unlimited. By default, memory is limited to `memMiB`, and CPU is limited
   * only if CFS is enabled.
   */
  readonly cpuLimit?: number;
  readonly memLimitMiB?: number;
  /** Disk space for the sandbox, excluding volumes. */
  readonly diskMiB?: number | undefined;
  /**
   * The container's amount of the `network_bandwidth` resource, in Mbit/s. If absent, the container's share of the network link
   * is proportional to `cpus`.
   */
  readonly networkMbits?: number;
}

/** Linux settings of a process container, other than resources. Docker containers use Docker options instead. */
export interface LinuxSettings {
  /** Set for a team's command. It cannot gain privileges, and sees neither the files nor the processes of other containers. */
  readonly isConfined?: true;
  /** A confined container gets its own `/tmp` and `/dev/shm`, and its sandbox as `HOME`. */
  readonly hasPrivateTmp?: true;
  /** Gives the container a private IPC namespace and a `/dev/shm` of this size. Without a size, the kernel's limit applies. */
  readonly ipc?: { readonly shmMiB?: number | undefined };
  /** The effective and bounding capability sets. Names are lowercase and have no `CAP_` prefix. */
  readonly capabilities?: { readonly effective?: readonly string[] | undefined; readonly bounding: readonly string[] };
  /** Resource limits, named as in `prlimit`. Each value is `unlimited` or a number as a string. */
  readonly limits?: readonly { readonly name: string; readonly soft: string; readonly hard: string }[];
}

export interface ContainerSpec extends ContainerResources, WithSecrets {
  /** A UUID. Names the cgroup, the runtime directory, and the Docker container `mesos-<containerId>`. */
  readonly containerId: string;
  /**
   * The ID of the parent container, which must be running and use the same containerizer. This container terminates with its
   * parent. A nested process container also counts against the parent's limits, and a nested Docker container shares the parent's
   * network.
   */
  readonly parent?: string;
  /** Both `frameworkId` and `executorId` are empty for a standalone container, which an operator launches outside any task. */
  readonly frameworkId: string;
  readonly executorId: string;
  /** For a container that was launched through the agent API, this is the container's own ID. */
  readonly taskId: string;
  /** Absolute path; the containerizer creates it. */
  readonly sandboxDir: string;
  /** The containerizer that runs this container. The agent chooses it from ContainerInfo and --containerizers. */
  readonly containerizer: "mesos" | "docker";
  readonly command: ContainerCommand;
  /** If set, the command runs on its own terminal, and all output goes to stdout. */
  readonly terminal?: TerminalSize | undefined;
  readonly docker?: DockerSpec;
  /** Set for a process container that joins networks. Its nested containers share them. */
  readonly network?: CommandNetwork;
  /** Process containers only. */
  readonly linux?: LinuxSettings;
  /** Host paths that are bind-mounted into the sandbox or root file system of a process container. */
  readonly volumes: readonly ContainerVolume[];
  /** The IDs of the GPUs that are assigned to this container. A nested container can also use those of its parent. */
  readonly gpus?: readonly string[];
  /** Set for a custom executor, which also gets the GPUs of its tasks while they run. */
  readonly gpusMayChange?: true;
  /** The task's host ports that were behind an access rule at its launch. */
  readonly restrictedPorts?: readonly HostPort[];
  readonly environment: Environment;
  /**
   * The system user to run as. The command runs as the agent's own user if this field is absent or if the agent may not switch
   * users.
   */
  readonly user?: string;
  readonly uris: readonly FetchUri[];
  readonly outputs?: OutputSpec;
  /** See `RunInfo`. */
  readonly stopsChildrenFirst?: true;
}

/** Returns all volumes of a container: those of the task's resources and those of its Docker settings. */
export function volumesOf({ volumes, docker }: ContainerSpec): readonly ContainerVolume[] {
  return [...volumes, ...(docker?.volumes ?? [])];
}

/** A container or session that a client started through the agent API. */
export interface CalledContainer {
  readonly containerId: string;
  /** The parent container, or undefined for a standalone container. */
  readonly parent?: string | undefined;
  readonly pid?: number | undefined;
  /** Undefined for a session. */
  readonly spec?: ContainerSpec | undefined;
  /** The user that the caller requested, if any. */
  readonly user?: string | undefined;
}

/** How a container's main process terminated. */
export type Exit =
  /** `isInterrupted`: the container engine stopped the process, so the code says nothing about its work. */
  | { readonly kind: "exited"; readonly code: number; readonly isInterrupted?: true }
  | { readonly kind: "signaled"; readonly signal: number }
  /**
   * The process is gone and its exit status was not recorded, for example after a reboot or the loss of the runtime directory.
   */
  | { readonly kind: "unknown" };

/** A resource limit that caused the container to be killed. `reason` is a Mesos TaskStatus reason. */
export interface Limitation {
  readonly reason: "REASON_CONTAINER_LIMITATION_MEMORY" | "REASON_CONTAINER_LIMITATION_DISK" | "REASON_CONTAINER_LIMITATION";
  readonly message: string;
}

/** The state in which a containerizer finds a checkpointed container after an agent restart. */
export type RecoveredContainer =
  | { readonly kind: "running"; readonly pid?: number; readonly network?: ContainerNetwork; readonly generatedHostName?: string }
  | { readonly kind: "exited"; readonly exit: Exit; readonly limitation?: Limitation; readonly generatedHostName?: string }
  /** The launch was requested, but the command is known never to have started, and it never will. */
  | { readonly kind: "neverStarted" }
  | { readonly kind: "gone" };

/** One run of a health check or general check. The hosts 127.0.0.1 and ::1 refer to the container itself. */
export type CheckProbe =
  /** The working directory is the sandbox for a process container, and the image's working directory for a Docker container. */
  | ({
      readonly kind: "command";
      readonly command: ContainerCommand;
      readonly environment: Environment;
      readonly sandboxDir: string;
      /** Append the check's output to the sandbox's `stdout` and `stderr`, along with the output of the container's command. */
      readonly keepsOutput?: boolean;
    } & WithSecrets)
  | {
      readonly kind: "http";
      readonly scheme: "http" | "https";
      readonly host: string;
      readonly port: number;
      readonly path: string;
      /** An extra check of a starting task. Its failure is ignored, so it is not worth starting a process for. */
      readonly isExtra?: boolean;
    }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

/** For a failed check, `message` describes the request and its outcome in one line of at most `maxReasonLength` characters. */
export type CheckResult =
  | { readonly kind: "command"; readonly exitCode: number; readonly message?: string }
  | { readonly kind: "http"; readonly statusCode: number; readonly message?: string }
  | { readonly kind: "tcp"; readonly connected: boolean; readonly message?: string }
  /**
   * The check could not run or timed out. `isInconclusive` means that the cause lies with the agent, so the task's health status
   * does not change.
   */
  | { readonly kind: "failed"; readonly message: string; readonly isInconclusive?: true };

/** Returns whether a check passed. As in Apache Mesos, an HTTP check passes with a status from 200 to 399. */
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

/** Disk I/O since the container started, keyed by operation: `read`, `write`, `total`, and any others that the kernel reports. */
export interface DeviceTransfers {
  /** The major and minor device numbers. Absent for the total over all disks. */
  readonly device?: readonly [number, number];
  readonly requests: Readonly<Record<string, number>>;
  readonly bytes: Readonly<Record<string, number>>;
}

/** A sample of one container's resource usage (Mesos ResourceStatistics). An absent field was not measured. */
export interface ContainerUsage {
  readonly timestampMs: number;
  readonly cpusUserSecs?: number;
  readonly cpusSystemSecs?: number;
  readonly cpusLimit?: number;
  /** The counters of the hard CPU limit: its enforcement periods, those in which the container was throttled, and for how long. */
  readonly cpusPeriods?: number;
  readonly cpusThrottledPeriods?: number;
  readonly cpusThrottledSecs?: number;
  readonly memRssBytes?: number;
  /** Shared memory and tmpfs files. The kernel counts them as page cache, but cannot drop them. */
  readonly memSharedBytes?: number;
  readonly memTotalBytes?: number;
  readonly memLimitBytes?: number;
  readonly processes?: number;
  readonly threads?: number;
  readonly diskLimitBytes?: number | undefined;
  readonly diskUsedBytes?: number | undefined;
  /** The part of `diskUsedBytes` that is outside the sandbox: the writable layer of a Docker container. */
  readonly diskOutsideSandboxBytes?: number | undefined;
  /** Persistent volumes. `usedBytes` is absent until the volume has been measured. */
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
  /**
   * `netTxRateLimit` is the egress rate that is guaranteed when containers compete for the link, and `netTxBurstRateLimit` is the
   * maximum egress rate. Both are in bytes per second.
   */
  readonly netTxRateLimit?: number;
  readonly netTxBurstRateLimit?: number;
  /** The rate in bytes per second to which ingress is currently throttled. Absent if it is not throttled. */
  readonly netRxRateLimit?: number;
  /** Statistics of the egress queue. */
  readonly netQueue?: NetworkQueue;
}

/**
 * Statistics of a container's egress queue. `bytes` and `backlog` count bytes, and the other fields count packets. `backlog` and
 * `qlen` give the current queue size, and the other fields are totals since the container started.
 */
export interface NetworkQueue {
  readonly backlog: number;
  readonly bytes: number;
  readonly drops: number;
  readonly overlimits: number;
  readonly packets: number;
  readonly qlen: number;
  readonly requeues: number;
}

/**
 * The task variable that lists the host ports that are open to the network, such as `31053/udp,31080/tcp`. If a task has it, its
 * other port mappings are private.
 */
export const publishedPortsVariable = "MESOLITE_PUBLISHED_PORTS";

/** The file in `--resolver_dir` that has the same information for tasks without the variable, in lines such as `/shop/dns 31053/udp`. */
export const publishedPortsFileName = "published-ports";

/**
 * The file in `--resolver_dir` with the host ports behind access rules, in lines such as `TASK_OR_EXECUTOR_ID 31080/tcp /shop/web`.
 * A line without ports means that the rules have been removed.
 */
export const restrictedPortsFileName = "restricted-ports";

export type HostPort = Pick<DockerPortMapping, "hostPort" | "protocol">;

/** Returns the distinct ports in `restrictedPortsLabel`, or in a line of that file. Other words are skipped. */
export function parseHostPorts(text: string): HostPort[] {
  return [...new Set(text.split(" "))].flatMap((word) => {
    const [, port, protocol] = /^([1-9]\d{0,4})\/(\w+)$/.exec(word) ?? [];
    return protocol === "tcp" || protocol === "udp" ? { hostPort: Number(port), protocol } : [];
  });
}

/** The body of an agent's `POST /images/inspect`. */
export interface ImageQuery {
  readonly image: string;
  readonly pull: "never" | "missing" | "always";
  /** As in `DockerSpec`. */
  readonly isConfined?: boolean | undefined;
  /** A Docker config with credentials for the registry. */
  readonly pullConfig?: string | undefined;
}

/** The configuration of an image. Its environment is left out, because it may contain credentials. */
export interface ImageDetails {
  readonly id: string;
  /** `sha256:…`. Absent for an image that was built or loaded on the agent. */
  readonly digest?: string | undefined;
  readonly volumes: readonly string[];
  /** The major version in `PG_MAJOR`. */
  readonly postgresVersion?: string | undefined;
  /** Such as `5432/tcp`. */
  readonly ports: readonly string[];
  readonly healthCheck?: {
    readonly test: readonly string[];
    readonly intervalSeconds?: number | undefined;
    readonly timeoutSeconds?: number | undefined;
    readonly startPeriodSeconds?: number | undefined;
    readonly retries?: number | undefined;
  };
}

export type ImageReport =
  | { readonly state: "found"; readonly image: ImageDetails }
  | { readonly state: "missing" }
  /** The work continues. Repeating the query returns its result. */
  | { readonly state: "pending" }
  | { readonly state: "failed"; readonly message: string };

/** Starts the message of a task that was killed because of the machine's memory, and not because of its own limit. */
export const machineOutOfMemory = "The machine ran out of memory";

/** Starts the message of a task that was stopped, or not started, because its team stores more than its disk limit. */
export const storageLimitExceeded = "Team disk limit exceeded";
/** A team is warned when it stores this share of its disk limit. */
export const storageWarningShare = 0.85;
