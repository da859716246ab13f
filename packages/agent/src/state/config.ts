import type { Gpu } from "@mesolite/base";
import { coreFlagDefaults, type CoreFlagValues } from "@mesolite/base/flags";
import type { ExecutorInfo } from "@mesolite/wire";
import { agentCoreFlags } from "./core-flags.ts";
import type { OversubscriptionConfig } from "./oversubscription.ts";

/**
 * The flags that affect the agent core. The field names follow the flag names and include units. The agent server validates all
 * values.
 */
export interface AgentConfig extends CoreFlagValues<typeof agentCoreFlags> {
  /** Absolute path without a trailing slash. */
  readonly workDir: string;
  /** Set if the agent can load stored images: their platform, such as `linux/amd64`. */
  readonly imagePlatform?: string | undefined;
  /** In the order of `--containerizers`. Never empty. */
  readonly containerizers: readonly ("mesos" | "docker")[];
  /** Whether to run tasks as the user that the framework specifies. */
  readonly switchUser: boolean;
  /** The base directory for relative fetch URIs, or empty for none. */
  readonly frameworksHome: string;
  /** The path at which the sandbox is mounted in a Docker container. */
  readonly sandboxDirectory: string;
  /**
   * The directory shown in the command of the ExecutorInfo that is generated for a command task. Nothing is run from this
   * directory.
   */
  readonly launcherDir: string;
  readonly registrationBackoffFactorMs: number;
  /**
   * The authentication settings, or undefined if the agent has no credential. The credential itself stays in the agent server and
   * never reaches the core.
   */
  readonly authentication?:
    | { readonly backoffFactorMs: number; readonly timeoutMinMs: number; readonly timeoutMaxMs: number }
    | undefined;
  readonly executorShutdownGracePeriodMs: number;
  /**
   * `--docker_stop_timeout`: the grace period of Docker tasks without a kill policy. If it is 0, the executor shutdown grace
   * period applies.
   */
  readonly dockerStopTimeoutMs: number;
  readonly recoveryTimeoutMs: number;
  /** How long an executor has to subscribe after its container has started. */
  readonly executorRegistrationTimeoutMs: number;
  /** How long a recovered executor has to resubscribe after an agent restart. */
  readonly executorReregistrationTimeoutMs: number;
  readonly gcDelayMs: number;
  /** Fraction of the disk that GC tries to keep free. */
  readonly gcDiskHeadroom: number;
  /** `--gc_disk_margin` */
  readonly gcDiskMargin?: number | undefined;
  readonly diskWatchIntervalMs: number;
  readonly reconfigurationPolicy: "equal" | "additive" | "any";
  /** "cleanup" kills all recovered containers, deletes the agent ID and exits. "endTasks" does the same but keeps the ID. */
  readonly recover: "reconnect" | "cleanup" | "endTasks";
  /**
   * `--executor_environment_variables`. These override the variables that the agent sets. The task's own variables override both.
   */
  readonly executorEnvironment: Readonly<Record<string, string>>;
  /** The path of the Unix socket through which executors can reach the agent without a network. */
  readonly domainSocket?: string | undefined;
  /** Whether the agent's port requires TLS from all clients, including executors. */
  readonly wantsTls?: boolean;
  /** Absent if the agent has neither a resource estimator nor a QoS controller. */
  readonly oversubscription?: OversubscriptionConfig | undefined;
  /** One entry for each unit of the `gpus` resource. If absent, the GPUs are numbered from 0. */
  readonly gpus?: readonly Gpu[] | undefined;
}

/** The defaults of the Apache Mesos agent flags. */
export const defaultAgentConfig: Omit<AgentConfig, "workDir"> = {
  ...coreFlagDefaults(agentCoreFlags),
  containerizers: ["mesos"],
  switchUser: true,
  frameworksHome: "",
  sandboxDirectory: "/mnt/mesos/sandbox",
  launcherDir: "/usr/local/libexec/mesos",
  registrationBackoffFactorMs: 1_000,
  executorShutdownGracePeriodMs: 5_000,
  dockerStopTimeoutMs: 0,
  recoveryTimeoutMs: 15 * 60_000,
  executorRegistrationTimeoutMs: 60_000,
  executorReregistrationTimeoutMs: 2_000,
  gcDelayMs: 7 * 24 * 3_600_000,
  gcDiskHeadroom: 0.1,
  diskWatchIntervalMs: 60_000,
  reconfigurationPolicy: "equal",
  recover: "reconnect",
  executorEnvironment: {},
};

/** Returns the agent's configuration, with the shutdown grace period replaced by the executor's own if the executor has one. */
export function configOfExecutor(config: AgentConfig, info: ExecutorInfo | undefined): AgentConfig {
  const own = info?.shutdown_grace_period;
  return own ? { ...config, executorShutdownGracePeriodMs: Math.max(0, own.nanoseconds / 1e6) } : config;
}
