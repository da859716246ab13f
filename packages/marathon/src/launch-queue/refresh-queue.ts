import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { delayLeftMs, queueEntry, validBackoff } from "../scaling/launch-backoff.ts";
import { type Coverage, instancesOf } from "../state/coverage.ts";
import { newOfferStats } from "../state/offer-stats.ts";
import { wantRevive } from "../state/revive-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { heldUpdateOf } from "../versions/canaries.ts";
import { requestResize } from "../volumes/resize-named.ts";
import { launchableCount } from "./launch-limit.ts";
import { waitingSpecs } from "./launchable-apps.ts";

/**
 * Updates an app's queue entry from its scheduled instances. Revives offers if more instances can be launched or the
 * configuration has changed.
 */
export function refreshQueue(turn: Turn, appId: string): void {
  const { state, nowMs } = turn;
  const app = specOf(state, appId);
  if (!app || state.queue.has(appId) || state.coverage.has(appId) || state.instances.tallyOf(appId).scheduled > 0)
    state.requests.isStale = true;
  if (!app) {
    state.queue.delete(appId);
    return;
  }
  for (const name of volumeNamesOf(app)) requestResize(turn, name);
  const coverage = state.coverage.get(appId);
  if (coverage) return refreshVacancies(turn, app, coverage);
  const scheduled = state.instances.tallyOf(appId).scheduled;
  if (scheduled === 0 && !state.queue.has(appId)) return;
  const entry = queueEntry(turn, appId);
  const configVersion = app.versionInfo.lastConfigChangeAt;
  const stable = heldUpdateOf(state, appId)?.stable;
  if (scheduled === 0 && !validBackoff(entry, app, nowMs) && !(stable && validBackoff(entry, stable, nowMs))) {
    state.queue.delete(appId);
    return;
  }
  const launchable = launchableCount(state, app, scheduled);
  const isNew = entry.scheduled === 0 && scheduled > 0;
  const specs = waitingSpecs(state, app);
  const isOtherWork = configVersion !== entry.configVersion || versionsText(specs) !== versionsText(entry.specs);
  const hasNewWork = launchable > entry.launchable || (launchable > 0 && isOtherWork);
  const started = isNew ? { sinceMs: nowMs, stats: newOfferStats() } : {};
  state.queue.set(appId, { ...entry, ...started, scheduled, launchable, configVersion, specs });
  if (hasNewWork && (specs ?? [app]).some((spec) => delayLeftMs(entry, spec, nowMs) === 0)) wantRevive(turn, app.role);
}

function versionsText(specs: readonly App[] | undefined): string | undefined {
  return specs?.map(({ version }) => version).join();
}

/**
 * Updates the queue entry of an app with `onEveryAgent`. For such an app, the entry counts the agents that still need an
 * instance. If no agent matches the app, the entry is kept because it records the reasons.
 */
function refreshVacancies(turn: Turn, app: App, { open, full }: Coverage): void {
  const { state, nowMs } = turn;
  const entry = queueEntry(turn, app.id);
  const scheduled = open.size + full.size;
  if (scheduled === 0 && instancesOf(state, app) > 0 && !validBackoff(entry, app, nowMs)) {
    state.queue.delete(app.id);
    return;
  }
  const configVersion = app.versionInfo.lastConfigChangeAt;
  const stats = entry.configVersion === configVersion ? entry.stats : newOfferStats();
  const sinceMs = entry.scheduled === 0 ? nowMs : entry.sinceMs;
  state.queue.set(app.id, { ...entry, sinceMs, stats, scheduled, launchable: open.size, configVersion });
}
