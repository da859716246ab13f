import type { AgentConfig } from "@mesolite/agent";
import type { Acls, Credentials, Credential, AuthConfig } from "@mesolite/http-api";
import type {
  DiskWatchOptions,
  DnsOptions,
  ImageGcConfig,
  GpuIsolatorOptions,
  LaunchingOptions,
  LinkFlags,
  LinkRules,
} from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import type { CoordinationOptions, Reloading } from "@mesolite/service";
import type { AgentInfo } from "@mesolite/wire";
import type { ExecutorTokens } from "./executors/executor-tokens.ts";
import type { AgentServerFlags } from "./flags.ts";

/** The options for starting an agent. `agentOptionsFromFlags` builds them from flags; tests can build them directly. */
export interface AgentOptions {
  readonly ip: string;
  readonly port: number;
  readonly advertiseIp: string;
  readonly advertisePort?: number | undefined;
  /** The master's `host:port`, or any other value that `--master` accepts. */
  readonly master: string;
  /** The ZooKeeper settings for detecting the leading master. Set when `master` is a `zk://` address. */
  readonly zookeeper?: CoordinationOptions | undefined;
  /** The agent's hostname, port, resources and attributes. It has no agent ID yet. */
  readonly info: AgentInfo;
  readonly core: AgentConfig;
  /** The credential that the agent presents to masters. If it is set, `core.authentication` is also set. */
  readonly credential?: Credential | undefined;
  readonly runtimeDir: string;
  /** `--no-strict` */
  readonly repairsCheckpoint?: boolean;
  /** `--min_free_disk` */
  readonly minFreeDiskBytes?: number | undefined;
  /** `--min_free_memory` */
  readonly minFreeMemoryBytes?: number | undefined;
  readonly logDir?: string | undefined;
  /** The parsed flags, for settings that need no conversion. Absent if a program builds the options directly. */
  readonly flags?: AgentServerFlags;
  readonly isolation: IsolationOptions;
  /**
   * The runtime directory of systemd. If undefined, tasks stay in the agent's systemd unit and are killed when that unit stops.
   */
  readonly systemdRuntimeDir?: string | undefined;
  readonly docker: DockerOptions;
  /** If absent, tasks use the machine's resolver. */
  readonly dns?: DnsOptions | undefined;
  /** The interval between heartbeats on a container output stream. */
  readonly streamHeartbeatMs: number;
  readonly fetcher: LaunchingOptions["fetcher"];
  /** How task output is stored. By default it is rotated with the default limits. */
  readonly containerLogger?: LaunchingOptions["logger"];
  /** The path of the audit log, which records changes and denied requests. */
  readonly auditLog?: string | undefined;
  readonly flagTexts: ReadonlyMap<string, string>;
  readonly proxyAdminUrl?: string | undefined;
  /** The authorization rules. If absent, every request is allowed. */
  readonly acls?: Reloading<Acls> | undefined;
  /** The credentials behind `auth`. */
  readonly httpCredentials?: Reloading<Credentials> | undefined;
  /** The HTTP authentication settings. If absent, no realm requires authentication. */
  readonly auth?: AuthConfig | undefined;
  /** If absent, executors get no authentication tokens. */
  readonly executorTokens?: ExecutorTokens | undefined;
  /** Paths for which the agent returns 403. */
  readonly disabledEndpoints?: readonly string[] | undefined;
  readonly guardOrigin?: { readonly hosts: readonly string[]; readonly ports: () => readonly number[] } | undefined;
  readonly log: Logger;
}

export interface IsolationOptions {
  /** The value of --isolation, or undefined if the flag is not set. */
  readonly isolation?: string | undefined;
  /** The default isolators. Those that the host does not support are skipped. */
  readonly defaultIsolation: string;
  readonly hierarchy: string;
  readonly root: string;
  /** The number of offered CPUs, capped at the host's CPU count. It sets the combined CPU weight of all tasks. */
  readonly cpus: number;
  readonly enableCfs: boolean;
  /** The maximum number of processes and threads per container, if the cgroups/pids isolator is enabled. */
  readonly pidsLimit: number;
  /** The line that is written to each container's `io.max`. */
  readonly ioLimit?: string | undefined;
  /** How often the disk/du isolator measures sandboxes, and whether it kills containers that exceed their quota. */
  readonly disk: Omit<DiskWatchOptions, "log">;
  /** The machine's GPUs. Undefined if the agent manages none. */
  readonly gpus?: GpuIsolatorOptions["devices"] | undefined;
  /** The network interface and the rate limits for the `network/bandwidth` isolator. */
  readonly link: LinkFlags & { readonly rules: LinkRules };
}

export interface DockerOptions {
  readonly socket: string;
  readonly killOrphans: boolean;
  readonly removeDelayMs: number;
  readonly sandboxDirectory: string;
  readonly imageGc: ImageGcConfig;
  /** The contents of --docker_config. */
  readonly config?: string | undefined;
}
