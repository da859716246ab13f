import type { AgentConfig } from "@mesolite/agent";
import type { Acls, Credential, Locks } from "@mesolite/http-api";
import type { DiskWatchOptions, LaunchingOptions, LinkFlags, LinkRules } from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import type { CoordinationOptions } from "@mesolite/service";
import type { AgentInfo } from "@mesolite/wire";
import type { ExecutorTokens } from "./executors/executor-tokens.ts";

/** Everything that an agent needs to start; made from flags by `agentOptions`, or by hand in tests and `up`. */
export interface AgentOptions {
  readonly ip: string;
  readonly port: number;
  readonly advertiseIp: string;
  readonly advertisePort?: number | undefined;
  /** `host:port` of the master, or what else names one. */
  readonly master: string;
  /** Where the masters' leader is found, when `master` is a `zk://` address. */
  readonly zookeeper?: CoordinationOptions | undefined;
  /** Hostname, port, resources and attributes; without an id. */
  readonly info: AgentInfo;
  readonly core: AgentConfig;
  /** What it proves to masters; there is a `core.authentication` then, too. */
  readonly credential?: Credential | undefined;
  readonly runtimeDir: string;
  readonly logDir?: string | undefined;
  /** Shown as `/slave/log` instead of the file that this daemon writes. */
  readonly externalLogFile?: string | undefined;
  readonly isolation: IsolationOptions;
  /** Where systemd keeps its units; undefined: tasks stay in the agent's unit, and end with it. */
  readonly systemdRuntimeDir?: string | undefined;
  readonly docker: DockerOptions;
  /** Between two signs of life on a stream of a container's output. */
  readonly streamHeartbeatMs: number;
  readonly fetcher: LaunchingOptions["fetcher"];
  /** How task output is stored. Absent: rotated with the default limits. */
  readonly containerLogger?: LaunchingOptions["logger"];
  /** A file for who changed what, and who was refused. */
  readonly auditLog?: string | undefined;
  readonly flagTexts: ReadonlyMap<string, string>;
  /** Who may do what here; absent: everybody everything. */
  readonly acls?: Acls | undefined;
  /** Which realms ask for a principal and its secret; absent: none. */
  readonly locks?: Locks | undefined;
  /** Absent: executors get no tokens. */
  readonly executorTokens?: ExecutorTokens | undefined;
  /** Paths that are answered with 403. */
  readonly disabledEndpoints?: readonly string[] | undefined;
  readonly guardOrigin?: { readonly hosts: readonly string[]; readonly ports: () => readonly number[] } | undefined;
  readonly log: Logger;
}

export interface IsolationOptions {
  /** As given; undefined when --isolation was not. */
  readonly isolation?: string | undefined;
  /** What counts then, as far as the machine allows it. */
  readonly usual: string;
  readonly hierarchy: string;
  readonly root: string;
  /** Those that are offered, as far as the machine has them: what all tasks together weigh. */
  readonly cpus: number;
  readonly enableCfs: boolean;
  /** How many processes and threads a container may have, where they are limited. */
  readonly pidsLimit: number;
  /** A line for each container's `io.max`. */
  readonly ioLimit?: string | undefined;
  /** How often sandboxes are measured where they are, and whether those that are too large are ended. */
  readonly disk: Omit<DiskWatchOptions, "log">;
  /** Which link `network/bandwidth` shares out, and how. */
  readonly link: LinkFlags & { readonly rules: LinkRules };
}

export interface DockerOptions {
  readonly socket: string;
  readonly killOrphans: boolean;
  readonly removeDelayMs: number;
  readonly sandboxDirectory: string;
  /** The text of --docker_config. */
  readonly config?: string | undefined;
}
