import { constraintMismatches } from "../matching/match-offer.ts";
import { isTerminal } from "../model/condition.ts";
import { type Instance, isUnreachable } from "../model/instance.ts";
import { patienceMs } from "../state/coverage.ts";
import type { Turn } from "../turn.ts";

/** An instance is no more: if the app still belongs on its agent, another one is to take its place there. */
export function leaveVacant({ state, nowMs }: Turn, instance: Instance): void {
  const { appId, agent, condition } = instance;
  const coverage = state.coverage.get(appId);
  const app = coverage && state.root.apps.get(appId);
  const isLost = isUnreachable(instance);
  if (!app || !agent || !(isTerminal(condition) || isLost)) return;
  if (constraintMismatches(app, agent, [], state.homeRegion).length > 0) return;
  // An agent that may be back has offered what it has, and was refused: it is asked again at once, and nobody waits for it.
  const sinceMs = isLost ? nowMs - patienceMs : nowMs;
  coverage.open.set(agent.agentId, { host: agent.host, sinceMs, isAskedFor: false, isSilent: isLost });
}
