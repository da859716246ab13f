import type { ExecutorInfo } from "@mesolite/wire";

/** The flags that affect the agent core. The names follow the flags and include units. The shell validates all values. */
export interface AgentConfig {
  /** Absolute path without a trailing slash. */
  readonly workDir: string;
  /** In the order of `--containerizers`. Never empty. */
  readonly containerizers: readonly ("mesos" | "docker")[];
  /** Whether to run tasks as the user that the framework specifies. */
  readonly switchUser: boolean;
  /** The base directory for relative fetch URIs, or empty for none. */
  readonly frameworksHome: string;
  /** The path at which the sandbox is mounted in a Docker container. */
  readonly sandboxDirectory: string;
  /** Appears in the command of the generated command executor. Nothing is run from there. */
  readonly launcherDir: string;
  readonly registrationBackoffFactorMs: number;
  /** Absent if the agent has no credential. The credential itself stays in the shell and never reaches the core. */
  readonly authentication?:
    | { readonly backoffFactorMs: number; readonly timeoutMinMs: number; readonly timeoutMaxMs: number }
    | undefined;
  readonly executorShutdownGracePeriodMs: number;
  /** `--docker_stop_timeout`: the grace period of Docker tasks without a kill policy. 0 means the shutdown grace period. */
  readonly dockerStopTimeoutMs: number;
  readonly recoveryTimeoutMs: number;
  /** The time allowed from the start of an executor's container to its first subscription. */
  readonly executorRegistrationTimeoutMs: number;
  /** The time allowed from an agent restart until a recovered executor resubscribes. */
  readonly executorReregistrationTimeoutMs: number;
  readonly gcDelayMs: number;
  /** Fraction of the disk that GC tries to keep free. */
  readonly gcDiskHeadroom: number;
  readonly diskWatchIntervalMs: number;
  readonly maxCompletedExecutorsPerFramework: number;
  readonly reconfigurationPolicy: "equal" | "additive" | "any";
  /** "cleanup" kills all recovered containers, deletes the agent ID and exits. "endTasks" does the same but keeps the ID. */
  readonly recover: "reconnect" | "cleanup" | "endTasks";
  /** `--executor_environment_variables`. These override the agent's variables and are overridden by the task's. */
  readonly executorEnvironment: Readonly<Record<string, string>>;
  /** The path of the Unix socket through which executors can reach the agent without a network. */
  readonly domainSocket?: string | undefined;
  /** Whether the agent's port requires TLS from all clients, including executors. */
  readonly wantsTls?: boolean;
}

/** The defaults of the Apache Mesos agent flags. */
export const defaultAgentConfig: Omit<AgentConfig, "workDir"> = {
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
  maxCompletedExecutorsPerFramework: 150,
  reconfigurationPolicy: "equal",
  recover: "reconnect",
  executorEnvironment: {},
};

/** Returns the configuration for one executor, whose own shutdown grace period overrides the agent's flag. */
export function configOfExecutor(config: AgentConfig, info: ExecutorInfo | undefined): AgentConfig {
  const own = info?.shutdown_grace_period;
  return own ? { ...config, executorShutdownGracePeriodMs: Math.max(0, own.nanoseconds / 1e6) } : config;
}
