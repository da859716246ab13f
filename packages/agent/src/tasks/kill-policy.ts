import type { KillPolicy, TaskInfo } from "@mesolite/wire";
import type { AgentConfig } from "../state/config.ts";
import { containerizerOf } from "../containers/container-spec.ts";
import type { KillIntent } from "../state/task-run.ts";

/** The grace period of a process task without a kill policy, as in the Apache Mesos command executor. */
const defaultGraceMs = 3_000;
/** The part of the shutdown grace period that the Apache Mesos executor reserves: one second to reap and one to report. */
const shutdownMarginMs = 2_000;

function policyGraceMs(policy: KillPolicy | undefined): number | undefined {
  const grace = policy?.grace_period;
  return grace === undefined ? undefined : Math.max(0, grace.nanoseconds / 1e6);
}

/** Returns the time from SIGTERM to SIGKILL for a KILL call, from the call's policy, else the task's, else the default. */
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
 * Merges another kill request into the intent. A request can only shorten the grace period. One that would repeat or extend it
 * returns undefined, so schedulers can safely retry. The first cause is kept, unless the new one is the removal of the framework
 * or agent.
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
 * Whether the kill is due to the removal of the framework or this agent. No update will be acknowledged then, even after an agent
 * restart.
 */
export function isRemovalKill(cause: KillIntent["cause"] | undefined): boolean {
  return cause === "frameworkRemoved" || cause === "agentShutdown";
}
