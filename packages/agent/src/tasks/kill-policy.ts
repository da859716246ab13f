import type { KillPolicy, TaskInfo } from "@mesolite/wire";
import type { AgentConfig } from "../state/config.ts";
import { containerizerOf } from "../containers/container-spec.ts";
import type { KillIntent } from "../state/task-run.ts";

/** The grace period of a process task without a kill policy, as in the Apache Mesos command executor. */
const defaultGraceMs = 3_000;
/**
 * The part of the shutdown grace period that is not given to the task. The Apache Mesos executor reserves one second to reap the
 * process and one second to report its status.
 */
const shutdownMarginMs = 2_000;

function policyGraceMs(policy: KillPolicy | undefined): number | undefined {
  const grace = policy?.grace_period;
  return grace === undefined ? undefined : Math.max(0, grace.nanoseconds / 1e6);
}

/**
 * Returns the time from SIGTERM to SIGKILL for a KILL call. The call's kill policy takes precedence, then the task's kill policy,
 * then the default.
 */
export function killGraceMs(config: AgentConfig, task: TaskInfo, override: KillPolicy | undefined): number {
  const fallbackMs = containerizerOf(task) === "docker" ? dockerGraceMs(config) : defaultGraceMs;
  return policyGraceMs(override) ?? policyGraceMs(task.kill_policy) ?? fallbackMs;
}

function dockerGraceMs(config: AgentConfig): number {
  return config.dockerStopTimeoutMs > 0 ? config.dockerStopTimeoutMs : config.executorShutdownGracePeriodMs;
}

/** Returns the time from SIGTERM to SIGKILL when the framework or the agent is shut down. */
export function shutdownGraceMs(config: AgentConfig, task: TaskInfo): number {
  return policyGraceMs(task.kill_policy) ?? Math.max(0, config.executorShutdownGracePeriodMs - shutdownMarginMs);
}

/**
 * Merges a new kill request into the kill that is already in progress. A request can only shorten the grace period. If it would
 * keep or extend the grace period, the function returns undefined, so schedulers can safely retry. The original cause is kept,
 * unless the new cause is the removal of the framework or agent.
 */
export function mergeKill(
  previous: KillIntent | undefined,
  cause: KillIntent["cause"],
  graceMs: number,
  nowMs: number,
): KillIntent | undefined {
  if (!previous) return { cause, startedAtMs: nowMs, deadlineMs: nowMs + graceMs };
  const deadlineMs = Math.min(Math.max(previous.startedAtMs + graceMs, nowMs), previous.deadlineMs);
  if (isRemovalKill(cause) && !isRemovalKill(previous.cause)) return { ...previous, cause, deadlineMs };
  return deadlineMs < previous.deadlineMs ? { ...previous, deadlineMs } : undefined;
}

/**
 * Whether the kill is due to the removal of the framework or of this agent. In that case the task's updates will never be
 * acknowledged, even after an agent restart.
 */
export function isRemovalKill(cause: KillIntent["cause"] | undefined): boolean {
  return cause === "frameworkRemoved" || cause === "agentShutdown";
}
