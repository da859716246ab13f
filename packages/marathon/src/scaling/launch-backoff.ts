import type { App } from "../runspec/app/app.ts";
import { newOfferStats } from "../state/offer-stats.ts";
import type { Backoff, QueueEntry } from "../state/queue-entry.ts";
import { wantRevive } from "../state/revive-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";

/**
 * Returns the delay after another failure. It starts at `backoffSeconds` and grows by `backoffFactor` up to
 * `maxLaunchDelaySeconds`.
 * @param before the previous delay, or undefined for the first failure of this configuration
 */
export function nextDelayMs(
  app: Pick<App, "backoffSeconds" | "backoffFactor" | "maxLaunchDelaySeconds">,
  before: number | undefined,
): number {
  const delayMs = before === undefined ? app.backoffSeconds * 1000 : before * app.backoffFactor;
  return Math.min(delayMs, app.maxLaunchDelaySeconds * 1000);
}

/**
 * Returns the launch backoff for the app's current configuration, unless it has expired. A backoff expires when
 * `maxLaunchDelaySeconds` have passed since the end of its delay.
 */
export function validBackoff(entry: QueueEntry, app: App, nowMs: number): Backoff | undefined {
  const configVersion = app.versionInfo.lastConfigChangeAt;
  const backoff = entry.backoff?.configVersion === configVersion ? entry.backoff : entry.stableBackoff;
  if (backoff?.configVersion !== configVersion) return undefined;
  return nowMs > backoff.untilMs + app.maxLaunchDelaySeconds * 1000 ? undefined : backoff;
}

/** Returns the milliseconds until the app may launch, or 0 if it may launch now. */
export function delayLeftMs(entry: QueueEntry | undefined, app: App, nowMs: number): number {
  const backoff = entry && validBackoff(entry, app, nowMs);
  return Math.max(0, (backoff?.untilMs ?? nowMs) - nowMs);
}

/** Returns the app's launch queue entry, creating it if necessary. */
export function queueEntry(turn: Turn, appId: string): QueueEntry {
  const known = turn.state.queue.get(appId);
  if (known) return known;
  const entry: QueueEntry = {
    appId,
    sinceMs: turn.nowMs,
    scheduled: 0,
    launchable: 0,
    configVersion: "",
    stats: newOfferStats(),
  };
  turn.state.queue.set(appId, entry);
  return entry;
}

export function resetDelay(turn: Turn, appId: string): void {
  const entry = turn.state.queue.get(appId);
  if (entry) turn.state.queue.set(appId, { ...entry, backoff: undefined, stableBackoff: undefined });
  onBackoffEnded(turn, appId);
}

/** Revives offers when an app's backoff expires, because offers were declined in the meantime. */
export function onBackoffEnded(turn: Turn, appId: string): void {
  const app = specOf(turn.state, appId);
  if (app && turn.state.queue.get(appId)?.launchable) wantRevive(turn, app.role);
  turn.touchedApps.add(appId);
}
