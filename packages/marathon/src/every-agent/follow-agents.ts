import { expungeInstance, retire } from "../instances/update-instance.ts";
import { constraintMismatches } from "../matching/match-offer.ts";
import { hasLiveTask, isScheduled, type Instance } from "../model/instance.ts";
import { lackingSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import { type Coverage, patienceMs } from "../state/coverage.ts";
import { wantRevive } from "../state/revive-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { heldUpdateOf, nextSpec } from "../versions/canaries.ts";

/** Offers of all agents come within a second or two after they were asked for. */
const lookMs = 3_000;
/** What was declined unseen is offered again after Mesos's five seconds. */
const lookLongerMs = 7_000;
/** Where a task has ended more is free than was declined before: mostly that is offered by itself. */
const askAfterMs = 5_000;
/** After that a silent agent is forgotten. Mostly it has left while nobody listened. */
const memoryMs = 10 * 60_000;

/** Keeps what is known of the agents of one app up to date. Called before its wanted and actual state are compared. */
export function followAgents(turn: Turn, appId: string): void {
  const { state } = turn;
  const app = state.root.apps.get(appId);
  if (!app?.onEveryAgent) return void state.coverage.delete(appId);
  const known = state.coverage.get(appId);
  // Agents that match only the new definition are declined while an update is held, so they must be offered again afterwards.
  const configVersion = `${app.versionInfo.lastConfigChangeAt}${isHeldElsewhere(turn, app) ? " held" : ""}`;
  const coverage = known?.configVersion === configVersion ? known : lookAround(turn, app, configVersion);
  if (state.instances.tallyOf(appId).scheduled > 0) {
    // Whatever became of their tasks: the next instance there comes with the next offer.
    for (const instance of state.instances.ofApp(appId)) if (isScheduled(instance)) expungeInstance(turn, instance);
  }
  waitForOffers(turn, app, coverage);
}

function isHeldElsewhere({ state }: Turn, app: App): boolean {
  const stable = heldUpdateOf(state, app.id)?.stable;
  const placement = ({ constraints, acceptedResourceRoles }: App): string => JSON.stringify([constraints, acceptedResourceRoles]);
  return stable !== undefined && placement(stable) !== placement(app);
}

function lookAround(turn: Turn, app: App, configVersion: string): Coverage {
  const { revive, config, coverage } = turn.state;
  const askedAtMs = Math.max(turn.nowMs, revive.lastAtMs + config.minReviveOffersIntervalMs);
  const made: Coverage = { configVersion, lookUntilMs: 0, open: new Map(), full: new Map(), isHeld: false };
  coverage.set(app.id, made);
  lookUntil(turn, app.id, made, askedAtMs + lookMs);
  wantRevive(turn, app.role);
  return made;
}

function lookUntil(turn: Turn, appId: string, coverage: Coverage, atMs: number): void {
  if (atMs <= coverage.lookUntilMs) return;
  coverage.lookUntilMs = atMs;
  setTimer(turn, `look/${appId}`, atMs, { kind: "steadyCheck", appId });
}

/** There is a connection again, and with it offers of all agents that are there. */
export function lookAgain(turn: Turn): void {
  for (const [appId, coverage] of turn.state.coverage) {
    coverage.full.clear();
    lookUntil(turn, appId, coverage, turn.nowMs + lookMs);
    turn.touchedApps.add(appId);
  }
}

/** More offers have come than can be looked at. */
export function lookLonger(turn: Turn): void {
  for (const [appId, coverage] of turn.state.coverage)
    if (turn.nowMs < coverage.lookUntilMs) lookUntil(turn, appId, coverage, turn.nowMs + lookLongerMs);
}

/** Whether the app is to be launched wherever there is room. */
export function isHeld({ state, nowMs }: Turn, app: App): boolean {
  return (
    !state.isSubscribed ||
    state.launchTokens <= 0 ||
    delayLeftMs(state.queue.get(app.id), app, nowMs) > 0 ||
    lackingSecrets(state, app) !== undefined
  );
}

/** Asks for the offers of agents that are to have an instance, and gives up on those that stay silent. */
function waitForOffers(turn: Turn, app: App, coverage: Coverage): void {
  const { open } = coverage;
  const { nowMs } = turn;
  const wasHeld = coverage.isHeld;
  coverage.isHeld = isHeld(turn, nextSpec(turn.state, app));
  if (open.size === 0) return;
  for (const [agentId, vacancy] of open) {
    if (wasHeld || coverage.isHeld) vacancy.sinceMs = nowMs;
    const waitedMs = nowMs - vacancy.sinceMs;
    vacancy.isSilent = waitedMs >= patienceMs;
    if (waitedMs >= memoryMs) open.delete(agentId);
    if (waitedMs < askAfterMs || vacancy.isAskedFor) continue;
    vacancy.isAskedFor = true;
    wantRevive(turn, app.role);
  }
  setTimer(turn, `vacant/${app.id}`, nowMs + askAfterMs, { kind: "steadyCheck", appId: app.id });
}

/** Ends what an app has too much on an agent: it had no such rule before, or comes back from where nobody could reach it. */
export function keepOnePerAgent(turn: Turn, { id }: App): void {
  const first = new Map<string, Instance>();
  for (const instance of turn.state.instances.ofApp(id)) {
    if (instance.goal !== "Running" || !hasLiveTask(instance)) continue;
    const agentId = instance.agent?.agentId ?? "";
    if (first.has(agentId)) retire(turn, instance);
    else first.set(agentId, instance);
  }
}

/** Ends what a deployment that was stopped has left on agents that match no more. */
export function leaveOtherAgents(turn: Turn, app: App): void {
  const { instances, homeRegion } = turn.state;
  for (const instance of instances.ofApp(app.id)) {
    const { agent, configVersion, goal } = instance;
    if (goal !== "Running" || !agent || configVersion === app.versionInfo.lastConfigChangeAt) continue;
    if (constraintMismatches(app, agent, [], homeRegion).length > 0) retire(turn, instance);
  }
}
