import { constraintMismatches } from "../matching/match-offer.ts";
import { counts, type Instance, isHealthy, isNew } from "../model/instance.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { PlacementResult } from "./placement-result.ts";

/**
 * Returns how many working instances a simulated update stops without being able to replace them. Instances that the new definition
 * no longer wants do not count.
 */
export function unreplacedCount({ instances, homeRegion }: MarathonState, outcome: PlacementResult): number {
  const { app, placed, placement, waiting, atHome } = outcome;
  const isWorking = (instance: Instance): boolean => counts(instance) && !isNew(app, instance) && isHealthy(instance, false);
  if (waiting === 0 && (!app.onEveryAgent || placed.length > 0)) return 0;
  const stopped = outcome.stopped.filter(isWorking);
  if (app.onEveryAgent) {
    const isLost = ({ agent }: Instance): boolean =>
      agent !== undefined && !placement.has(agent.agentId) && constraintMismatches(app, agent, [], homeRegion).length === 0;
    return placed.length === 0 ? stopped.length : stopped.filter(isLost).length;
  }
  const started = [...placement.values()].reduce((sum, count) => sum + count, 0);
  const remaining = instances.countWhere(app.id, isWorking) - stopped.length + placed.length;
  // A new instance with an empty volume does not replace one that cannot restart where its data is.
  const stranded = new Set(atHome.map(({ taskId }) => taskId));
  return Math.max(
    Math.min(stopped.length - started, app.instances - remaining),
    stopped.filter(({ task }) => task && stranded.has(task.id)).length,
  );
}
