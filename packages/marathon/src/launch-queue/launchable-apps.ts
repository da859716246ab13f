import { hasLiveTask, isScheduled } from "../model/instance.ts";
import { type ActiveRun, isFailing, retryDeadlineMs } from "../model/job-run.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import { needsContent } from "../runspec/stored-images.ts";
import type { App } from "../runspec/app/app.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import { awaitedMigration } from "../state/due-migrations.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { QueueEntry } from "../state/queue-entry.ts";
import { isOnWrongSideOfCopy } from "../state/release-copies.ts";
import { operationBlockingAll } from "../state/volume-operation-state.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { heldUpdateOf, launchedFrom } from "../versions/canaries.ts";
import { startingUsers } from "../volumes/released-offer.ts";
import { driversAhead, inQueueOrder } from "./run-order.ts";

/**
 * Returns the apps and job runs that may launch now, in queue order: first apps and pods, then job runs. Apps with `onEveryAgent`
 * are excluded, because they are matched against every offer anyway.
 */
export function queuedApps(turn: Turn): string[] {
  const { queue, root, jobs } = turn.state;
  const apps: string[] = [];
  const runs: ActiveRun[] = [];
  for (const entry of queue.values()) {
    const app = root.apps.get(entry.appId);
    if (app && !app.onEveryAgent && mayLaunch(turn, entry, app)) apps.push(app.id);
  }
  // A preempted run enters `queue` again at its end, but keeps its place among the runs of the same age.
  for (const active of queue.size > apps.length ? jobs.runs.all() : []) {
    const entry = queue.get(active.spec.id);
    if (entry && mayLaunch(turn, entry, active.spec)) runs.push(active);
  }
  return runs.length === 0 ? apps : apps.concat(inQueueOrder(turn.state, runs).map(({ spec }) => spec.id));
}

/**
 * Returns `queuedApps` in the order in which they are matched against an offer. Apps that return to their volumes come first.
 * Next are those for which the master saves up, led by the largest. Otherwise smaller tasks would use up the offer collected for it.
 */
export function launchableApps(turn: Turn): string[] {
  const queued = queuedApps(turn);
  const returning = queued.filter((id) => returnsToVolume(turn.state, id));
  const savedFor = new Set([...startingUsers(turn.state), ...returning, ...turn.state.requests.savedFor]);
  if (savedFor.size === 0) return queued;
  const waiting = new Set(queued.filter((id) => savedFor.has(id)));
  return [...savedFor].filter((id) => waiting.has(id)).concat(queued.filter((id) => !waiting.has(id)));
}

/** A named volume reserves only disk. Its writer stops before an update, and has no other machine if a waiting app takes its place. */
function returnsToVolume({ volumes, instances }: MarathonState, appId: string): boolean {
  const { counted, scheduled } = instances.tallyOf(appId);
  return counted === scheduled && volumes.named.mountedBy(appId).length > 0;
}

/** Whether an instance of the app may be launched now, from any of its definitions. */
export function mayLaunch(turn: ReadContext, entry: QueueEntry, app: App): boolean {
  return entry.launchable > 0 && (entry.specs ? entry.specs.some((spec) => isUnblocked(turn, spec)) : isUnblocked(turn, app));
}

/** Whether nothing but the lack of an offer prevents a launch from this definition. */
export function isUnblocked({ state, nowMs }: ReadContext, spec: App): boolean {
  const run = state.jobs.runs.get(spec.id)?.run;
  if (run?.ends || operationBlockingAll(state, spec) || isOnWrongSideOfCopy(state, spec) || awaitedMigration(state, spec))
    return false;
  // Check the retry deadline of a job run here too, because the timer that fails the run may not have fired yet.
  if (run && nowMs >= retryDeadlineMs(run) && isFailing(run, state.instances.ofApp(spec.id).filter(hasLiveTask), nowMs))
    return false;
  if (run?.job.gang && state.instances.tallyOf(spec.id).scheduled < (run.job.parallelism ?? 1)) return false;
  if (run && driversAhead(state, { run, spec }) > 0) return false;
  if (needsContent(spec, state.config.restoringContent)) return false;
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
