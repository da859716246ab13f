// Implements --adaptive_timeouts. A new leader of a large cluster is busy with the agents' reports for longer than the timeouts that
// suit a small cluster, and pongs and subscriptions queue behind those reports. Silence is no evidence of a failure during that time.
import type { Removal } from "./agent.ts";
import type { AdaptiveTimeout } from "./core-flags.ts";
import type { MasterState } from "./master-state.ts";

/** Far more than the master needs for one agent. It keeps the extension in a small cluster to a few seconds. */
const allowancePerAgentMs = 1_000;
/** An agent's registration backoff is at most a minute. The rest is for authentication and for the master's backlog. */
const maxSilenceMs = 90_000;
/** The default of --agent_reregister_timeout in Mesos. */
const maxExtensionMs = 600_000;

/** The interval at which an extended timeout is checked again. Progress can also move the end of a failover forward. */
export const extensionReviewIntervalMs = 1_000;

/**
 * Estimates the end of the failover. Call this at the election, and when an agent from the registry reregisters for the first time.
 * The backoff of agents doubles, so the next one may take as long again as the failover has lasted so far.
 */
export function recordFailoverProgress(state: MasterState, nowMs: number): void {
  const { failover, flags, electedAtMs, recoveredAgents, recoveredAgentCount } = state;
  if (!failover) return;
  const silenceMs = Math.min(Math.max(nowMs - electedAtMs, recoveredAgents.size * allowancePerAgentMs), maxSilenceMs);
  const extensionMs = Math.min(recoveredAgentCount * allowancePerAgentMs, maxExtensionMs);
  failover.endsAtMs = Math.min(nowMs + silenceMs, electedAtMs + flags.agentReregisterTimeoutMs + extensionMs);
}

/** Whether the timeout must not take effect yet, because the failover is still making progress. */
export function isExtended({ failover }: MasterState, timeout: AdaptiveTimeout, nowMs: number): boolean {
  return failover !== undefined && nowMs < failover.endsAtMs && failover.timeouts.includes(timeout);
}

export function awaitsFailover(state: MasterState, { kind }: Removal, nowMs: number): boolean {
  return isExtended(state, kind === "silent" ? "agent_ping_timeout" : "agent_reregister_timeout", nowMs);
}
