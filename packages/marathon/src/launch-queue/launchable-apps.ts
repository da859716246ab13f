import { isScheduled } from "../model/instance.ts";
import { retryDeadlineMs } from "../model/job-run.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { QueueEntry } from "../state/queue-entry.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { heldUpdateOf, launchedFrom } from "../versions/canaries.ts";

/**
 * Returns the apps that may launch now, in queue order. Apps with `onEveryAgent` are excluded, because they are matched against
 * every offer anyway.
 */
export function launchableApps(turn: Turn): string[] {
  return [...turn.state.queue.values()]
    .filter((entry) => {
      const app = specOf(turn.state, entry.appId);
      return app !== undefined && !app.onEveryAgent && mayLaunch(turn, entry, app);
    })
    .map((entry) => entry.appId);
}

/** Whether an instance of the app may be launched now, from any of its definitions. */
export function mayLaunch(turn: Turn, entry: QueueEntry, app: App): boolean {
  return entry.launchable > 0 && (entry.specs ? entry.specs.some((spec) => isUnblocked(turn, spec)) : isUnblocked(turn, app));
}

function isUnblocked({ state, nowMs }: Turn, spec: App): boolean {
  // Check the retry deadline of a job run here too, because the timer that fails the run may not have fired yet.
  const run = state.jobs.runs.get(spec.id)?.run;
  if (run && nowMs >= retryDeadlineMs(run)) return false;
  return delayLeftMs(state.queue.get(spec.id), spec, nowMs) === 0 && !unavailableSecrets(state, spec);
}

/**
 * While an update is on hold, instances can be launched from both the stable and the new definition. Returns those of the two
 * that have instances waiting for an offer, with the stable definition first.
 */
export function waitingSpecs(state: MarathonState, app: App): readonly App[] | undefined {
  const held = heldUpdateOf(state, app.id);
  if (!held) return undefined;
  const scheduled = state.instances.ofApp(app.id).filter(isScheduled);
  return [held.stable, app].filter((spec) => scheduled.some(launchedFrom(state, spec)));
}

/**
 * Returns the definitions of an app that should be matched against an offer. They are computed here, because the list in the
 * app's queue entry may be stale.
 */
export function launchSpecs(turn: Turn, app: App): readonly App[] {
  const held = heldUpdateOf(turn.state, app.id);
  if (!held) return turn.state.queue.get(app.id)?.specs && !isUnblocked(turn, app) ? [] : [app];
  return [held.stable, app].filter((spec) => isUnblocked(turn, spec));
}
