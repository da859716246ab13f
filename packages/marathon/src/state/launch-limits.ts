// Implements --adaptive_limits. Marathon's default limits protect a small cluster, and would leave most agents of a large one idle.
import type { AdaptiveLimit } from "../core-flags.ts";
import type { MarathonState } from "./marathon-state.ts";

/** An adaptive limit applies to each group of this many agents. */
const agentsPerGroup = 10;

/** Returns the number of unused launch tokens. It is negative if a gang has taken more than were left, or agents have gone. */
export function launchTokensLeft(state: MarathonState): number {
  return limitOf(state, "launch_tokens", state.config.launchTokens, 100_000) - state.usedLaunchTokens;
}

export function maxInstancesPerOffer(state: MarathonState): number {
  return limitOf(state, "max_instances_per_offer", state.config.maxInstancesPerOffer, 100);
}

export function maxRunningDeployments(state: MarathonState): number {
  return limitOf(state, "max_running_deployments", state.config.maxRunningDeployments, 20_000);
}

/** @param ceiling the value with which 1,000,000 instances were measured */
function limitOf({ config, agents, instances }: MarathonState, name: AdaptiveLimit, configured: number, ceiling: number): number {
  if (!config.adaptiveLimits.includes(name)) return configured;
  // After a failover, the master's list is missing or incomplete, but the stored instances still show the size of the cluster.
  const groups = Math.floor(Math.max(agents.byId.size, instances.agentCount) / agentsPerGroup);
  return Math.max(configured, Math.min(configured * groups, ceiling));
}
