import { err, ok, parseDurationMs, type Result } from "@mesolite/base";
import { tlsSettings } from "../tls/tls-settings.ts";

/** The settings that an agent passes to an executor in its environment. */
export interface ExecutorSettings {
  readonly frameworkId: string;
  readonly executorId: string;
  /** `http://ip:port`, or https if LIBPROCESS_SSL_ENABLED is set. */
  readonly agentUrl: string;
  /** The path of the agent's executor API. */
  readonly path: string;
  /** The agent's unix socket, which takes precedence over `agentUrl`. */
  readonly socketPath: string | undefined;
  readonly token: string | undefined;
  /** Whether tasks survive a restart of the agent process. */
  readonly isCheckpointed: boolean;
  /** How long an executor with checkpointing enabled waits for its agent to restart. */
  readonly recoveryTimeoutMs: number;
  /** The maximum delay between subscription attempts. */
  readonly maxBackoffMs: number;
  /** How long the agent waits after the SHUTDOWN event before it kills the container. */
  readonly shutdownGraceMs: number;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** Reads an executor's `MESOS_…` variables. The error names the variable that is missing or invalid. */
export function executorSettings(env: Environment): Result<ExecutorSettings> {
  const needed = ["MESOS_FRAMEWORK_ID", "MESOS_EXECUTOR_ID", "MESOS_AGENT_ENDPOINT"] as const;
  const missing = needed.find((name) => !env[name]);
  if (missing !== undefined)
    return err(`${missing} is not set: an executor must be started by an agent, which sets this environment variable`);
  const tls = tlsSettings(env);
  if (!tls.ok) return tls;
  const socketPath = env["MESOS_DOMAIN_SOCKET"] || undefined;
  const agentUrl = `${tls.value.isEnabled && socketPath === undefined ? "https" : "http"}://${env["MESOS_AGENT_ENDPOINT"]}`;
  if (!/^https?:\/\/[^\s/@]+:\d+$/.test(agentUrl) || !URL.canParse(agentUrl))
    return err(`MESOS_AGENT_ENDPOINT: expected ip:port, got "${env["MESOS_AGENT_ENDPOINT"]}"`);
  // If the agent does not set a variable, Mesos's default applies.
  const recovery = durationOf(env, "MESOS_RECOVERY_TIMEOUT", "15mins");
  const backoff = durationOf(env, "MESOS_SUBSCRIPTION_BACKOFF_MAX", "2secs");
  const grace = durationOf(env, "MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "5secs");
  if (!recovery.ok) return recovery;
  if (!backoff.ok) return backoff;
  if (!grace.ok) return grace;
  return ok({
    frameworkId: env["MESOS_FRAMEWORK_ID"] ?? "",
    executorId: env["MESOS_EXECUTOR_ID"] ?? "",
    agentUrl,
    path: `/${agentProcess(env["MESOS_SLAVE_PID"])}/api/v1/executor`,
    socketPath,
    token: env["MESOS_EXECUTOR_AUTHENTICATION_TOKEN"] || undefined,
    isCheckpointed: env["MESOS_CHECKPOINT"] === "1",
    recoveryTimeoutMs: recovery.value,
    maxBackoffMs: backoff.value,
    shutdownGraceMs: grace.value,
  });
}

/** Returns the ID part of the agent's pid. Agents that run in the same process are numbered, as in `slave(2)@ip:port`. */
function agentProcess(pid: string | undefined): string {
  return /^(slave\(\d+\))@/.exec(pid ?? "")?.[1] ?? "slave(1)";
}

function durationOf(env: Environment, name: string, fallback: string): Result<number> {
  const parsed = parseDurationMs(env[name] || fallback);
  if (!parsed.ok) return err(`${name}: ${parsed.error}`);
  return parsed.value < 0 ? err(`${name}: expected a non-negative duration, got "${env[name]}"`) : parsed;
}
