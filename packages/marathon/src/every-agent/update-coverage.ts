import { retire } from "../instances/update-instance.ts";
import { constraintMismatches } from "../matching/match-offer.ts";
import { hasLiveTask, isScheduled, type Instance } from "../model/instance.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import { needsContent } from "../runspec/stored-images.ts";
import type { App } from "../runspec/app/app.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import { type Coverage, offerTimeoutMs } from "../state/coverage.ts";
import { launchTokensLeft } from "../state/launch-limits.ts";
import { wantRevive } from "../state/revive-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { heldUpdateOf, nextSpec } from "../versions/canaries.ts";

/** How long to collect offers after a REVIVE. All agents are offered within one or two seconds. */
const discoveryMs = 3_000;
/**
 * How long to collect offers if Marathon had to decline some offers without examining them. The master offers those agents again
 * after its default filter of five seconds, so this value must be longer than that.
 */
const extendedDiscoveryMs = 7_000;
/**
 * How long to wait for an offer from an agent that needs an instance, before sending REVIVE. The offer usually arrives without a
 * REVIVE. When a task exits, its agent has more free resources than in the offer that Marathon declined, so the decline filter no
 * longer applies.
 */
const reviveAfterMs = 5_000;
/**
 * How long an agent may send no offers before Marathon forgets it. Such an agent has usually left the cluster while Marathon was
 * disconnected.
 */
const forgetAfterMs = 10 * 60_000;

/** Updates the agent coverage of an app. Called before the app's desired and actual state are compared. */
export function updateCoverage(turn: Turn, appId: string): void {
  const { state } = turn;
  const app = state.root.apps.get(appId);
  if (!app?.onEveryAgent) return void state.coverage.delete(appId);
  const known = state.coverage.get(appId);
  // While an update is on hold, Marathon declines offers from agents that match only the new definition. Marathon needs new offers
  // from these agents when the hold ends. The version therefore has the suffix " held" during the hold. Removing the suffix changes
  // the version, and a changed version restarts agent discovery.
  const configVersion = `${app.versionInfo.lastConfigChangeAt}${isPlacementChangeHeld(turn, app) ? " held" : ""}`;
  const coverage = known?.configVersion === configVersion ? known : startDiscovery(turn, app, configVersion);
  if (state.instances.tallyOf(appId).scheduled > 0) {
    // Instances of an `onEveryAgent` app must not wait for an offer, so remove any that do. Marathon creates a new instance when
    // the agent's next offer arrives, regardless of how the last task terminated. An instance with volumes is suspended until then.
    for (const instance of state.instances.ofApp(appId)) if (isScheduled(instance)) retire(turn, instance);
  }
  waitForOffers(turn, app, coverage);
}

function isPlacementChangeHeld({ state }: Turn, app: App): boolean {
  const stable = heldUpdateOf(state, app.id)?.stable;
  const placement = ({ constraints, acceptedResourceRoles }: App): string => JSON.stringify([constraints, acceptedResourceRoles]);
  return stable !== undefined && placement(stable) !== placement(app);
}

function startDiscovery(turn: Turn, app: App, configVersion: string): Coverage {
  const { revive, config, coverage } = turn.state;
  const reviveAtMs = Math.max(turn.nowMs, revive.lastAtMs + config.minReviveOffersIntervalMs);
  const created: Coverage = { configVersion, discoveryEndMs: 0, open: new Map(), full: new Map(), isHeld: false };
  coverage.set(app.id, created);
  discoverUntil(turn, app.id, created, reviveAtMs + discoveryMs);
  wantRevive(turn, app.role);
  return created;
}

function discoverUntil(turn: Turn, appId: string, coverage: Coverage, atMs: number): void {
  if (atMs <= coverage.discoveryEndMs) return;
  coverage.discoveryEndMs = atMs;
  setTimer(turn, `look/${appId}`, atMs, { kind: "steadyCheck", appId });
}

/** Restarts agent discovery after a reconnect, when the master offers all agents again. */
export function restartDiscovery(turn: Turn): void {
  for (const [appId, coverage] of turn.state.coverage) {
    coverage.full.clear();
    discoverUntil(turn, appId, coverage, turn.nowMs + discoveryMs);
    turn.touchedApps.add(appId);
  }
}

/**
 * Gives agent discovery more time. Called when the offer queue has overflowed, so that some offers were declined without being
 * examined.
 */
export function extendDiscovery(turn: Turn): void {
  for (const [appId, coverage] of turn.state.coverage)
    if (turn.nowMs < coverage.discoveryEndMs) discoverUntil(turn, appId, coverage, turn.nowMs + extendedDiscoveryMs);
}

/** Whether launches of the app are blocked for a reason unrelated to offers. */
export function isLaunchBlocked({ state, nowMs }: Turn, app: App): boolean {
  return (
    !state.isSubscribed ||
    launchTokensLeft(state) <= 0 ||
    delayLeftMs(state.queue.get(app.id), app, nowMs) > 0 ||
    needsContent(app, state.config.restoringContent) ||
    unavailableSecrets(state, app) !== undefined
  );
}

/** Sends REVIVE for agents that need an instance, and stops waiting for agents that send no offers. */
function waitForOffers(turn: Turn, app: App, coverage: Coverage): void {
  const { open } = coverage;
  const { nowMs } = turn;
  const wasHeld = coverage.isHeld;
  coverage.isHeld = isLaunchBlocked(turn, nextSpec(turn.state, app));
  if (open.size === 0) return;
  for (const [agentId, vacancy] of open) {
    if (wasHeld || coverage.isHeld) vacancy.sinceMs = nowMs;
    const waitedMs = nowMs - vacancy.sinceMs;
    vacancy.isSilent = waitedMs >= offerTimeoutMs;
    if (waitedMs >= forgetAfterMs) open.delete(agentId);
    if (waitedMs < reviveAfterMs || vacancy.isReviveRequested) continue;
    vacancy.isReviveRequested = true;
    wantRevive(turn, app.role);
  }
  setTimer(turn, `vacant/${app.id}`, nowMs + reviveAfterMs, { kind: "steadyCheck", appId: app.id });
}

/**
 * Retires duplicate instances on an agent. Duplicates arise when `onEveryAgent` is enabled for an existing app, or when an
 * unreachable instance returns.
 */
export function keepOnePerAgent(turn: Turn, { id }: App): void {
  const first = new Map<string, Instance>();
  for (const instance of turn.state.instances.ofApp(id)) {
    if (instance.goal !== "Running" || !hasLiveTask(instance)) continue;
    const agentId = instance.agent?.agentId ?? "";
    if (first.has(agentId)) retire(turn, instance);
    else first.set(agentId, instance);
  }
}

/**
 * Retires old instances whose agent does not satisfy the app's current constraints. A cancelled deployment can leave such
 * instances behind.
 */
export function retireOnUnmatchedAgents(turn: Turn, app: App): void {
  const { instances, homeRegion } = turn.state;
  for (const instance of instances.ofApp(app.id)) {
    const { agent, configVersion, goal } = instance;
    if (goal !== "Running" || !agent || configVersion === app.versionInfo.lastConfigChangeAt) continue;
    if (constraintMismatches(app, agent, [], homeRegion).length > 0) retire(turn, instance);
  }
}
