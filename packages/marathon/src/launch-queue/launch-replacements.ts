import { matchOffer } from "../matching/match-offer.ts";
import { isScheduled } from "../model/instance.ts";
import { replacementIdOf } from "../state/move-state.ts";
import { recordUnused, recordUsed } from "../state/offer-stats.ts";
import type { Turn } from "../turn.ts";
import { launchableCount } from "./launch-limit.ts";
import { mayLaunch } from "./launchable-apps.ts";
import { matchContextOf } from "./match-context.ts";
import { canLaunchMore, launch, type MatchRound, placedOf, useOf } from "./use-offer.ts";

/**
 * Launches the replacements of moves on their target agents. They get only the resources that the other waiting instances have
 * left, because their apps are already at full capacity.
 */
export function launchReplacements(turn: Turn, round: MatchRound): void {
  const { state, nowMs } = turn;
  for (const { appId, instanceId, to } of state.moves.active.values()) {
    const instance = state.instances.get(replacementIdOf(state.moves, appId) ?? "");
    const [app, entry] = [state.root.apps.get(appId), state.queue.get(appId)];
    if (!instance || !app || !entry || !isScheduled(instance) || !mayLaunch(turn, entry, app)) continue;
    for (const offer of state.offers.values()) {
      if (offer.agent_id.value !== to.agentId || launchableCount(state, app, 1) === 0) continue;
      const use = useOf(turn, round, offer);
      if (!canLaunchMore(turn, use)) continue;
      // Only the replacement may take the place of the old instance in a constraint, because the move can still fail.
      const others = placedOf(turn, round, app).filter(({ id }) => id !== instanceId);
      const result = matchOffer(app, offer, use.pool, others, matchContextOf(turn, round));
      if (!result.ok) {
        recordUnused(entry.stats, offer, result.mismatches, nowMs);
        continue;
      }
      launch(turn, round, app, use, { instance, pool: use.pool }, result.match);
      recordUsed(entry.stats, to.agentId, nowMs);
      break;
    }
  }
}
