import { constraintMismatches } from "../matching/match-offer.ts";
import { isTerminal } from "../model/condition.ts";
import { type Instance, isUnreachable } from "../model/instance.ts";
import { offerTimeoutMs } from "../state/coverage.ts";
import type { Turn } from "../turn.ts";

/**
 * Called when an instance has ended. If its app has `onEveryAgent` and still matches the agent, marks the agent as needing an
 * instance.
 */
export function recordVacancy({ state, nowMs }: Turn, instance: Instance): void {
  const { appId, agent, condition } = instance;
  const coverage = state.coverage.get(appId);
  const app = coverage && state.root.apps.get(appId);
  const isLost = isUnreachable(instance);
  if (!app || !agent || !(isTerminal(condition) || isLost)) return;
  if (state.evacuations.has(agent.agentId)) return;
  if (constraintMismatches(app, agent, [], state.homeRegion).length > 0) return;
  // An unreachable agent may have come back already, in which case Marathon has declined its offer. Record the agent as if its
  // offer had already timed out. Marathon then requests a new offer immediately, and deployments do not wait for the agent.
  const sinceMs = isLost ? nowMs - offerTimeoutMs : nowMs;
  coverage.open.set(agent.agentId, { host: agent.host, sinceMs, isReviveRequested: false, isSilent: isLost });
}
