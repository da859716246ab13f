// Implements --adaptive_limits. Marathon's default limits protect a small cluster, and would leave most agents of a large one idle.
import type { AdaptiveLimit } from "../core-flags.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import type { MarathonState } from "./marathon-state.ts";

/** An adaptive limit applies to each group of this many agents. */
const agentsPerGroup = 10;

/**
 * Returns the number of unused launch tokens. It is negative if a gang has taken more than were left, or agents have gone.
 * @param role the role of a team can use a tenth of the limit, even if others have taken all tokens
 */
export function launchTokensLeft(state: MarathonState, role?: string): number {
  const limit = limitOf(state, "launch_tokens", state.config.launchTokens, 100_000);
  const left = limit - state.usedLaunchTokens;
  if (left > 0 || role === undefined || teamRoleOf(state.config, `/${role}`) !== role) return left;
  return Math.ceil(limit / 10) - (state.launchTokensByRole.get(role) ?? 0);
}

export function countLaunchTokens(state: MarathonState, role: string, change: 1 | -1): void {
  state.usedLaunchTokens = Math.max(0, state.usedLaunchTokens + change);
  state.launchTokensByRole.set(role, Math.max(0, (state.launchTokensByRole.get(role) ?? 0) + change));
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
