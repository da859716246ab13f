import { hasLiveTask, isUnreachable, type Instance } from "../model/instance.ts";
import { maxConcurrentInstances } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * Returns how many scheduled instances may be launched without exceeding the app's over-capacity limit. Usually that is all of
 * them. It is fewer if unreachable instances have returned after being replaced, and the surplus has not been retired yet.
 */
export function launchableCount({ instances }: MarathonState, app: App, scheduled: number): number {
  if (app.sidecar) return scheduled; // The limit of its owner applies.
  const maxInstances = maxConcurrentInstances(app);
  if (instances.countOf(app.id) <= maxInstances) return scheduled; // Fast path that avoids scanning thousands of instances.
  return Math.min(scheduled, Math.max(0, maxInstances - instances.countWhere(app.id, usesCapacity)));
}

/**
 * Whether an instance counts towards the launch limit. Unreachable and stopping instances do not, because they may be replaced.
 */
export function usesCapacity(instance: Instance): boolean {
  return instance.goal === "Running" && hasLiveTask(instance) && !isUnreachable(instance);
}
