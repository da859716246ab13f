/**
 * Runs the autoscalers in rounds. A round requests measurements from the agents, and decides shortly afterwards with those that
 * have arrived. A decision changes `instances` of the current version in place, without a new version or a deployment. It
 * therefore neither locks the app nor evicts versions, and a deployment in progress continues with the new count.
 */
import { isSameJson } from "@mesolite/base";
import { type Autoscale, type AutoscaleDecision, autoscaleMetricNames, type AutoscaleStatus } from "@mesolite/api";
import { recordHistory } from "../history/record-history.ts";
import type { App } from "../runspec/app/app.ts";
import { withInstances } from "../runspec/app/autoscale-settings.ts";
import { LayeredMap } from "../runspec/layered-map.ts";
import { yieldToAutoscaler } from "../scaling/update-move.ts";
import { type Autoscaler, newAutoscaler, type StoredScaling } from "../state/autoscale-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { decide, type Load } from "./decide.ts";
import { metricsText } from "./decision-text.ts";
import { usageLoad } from "./instance-usage.ts";
import { forgetSilentProxies, requestLoad } from "./request-rates.ts";

/** How long a round waits for the agents at most. */
const maxMeasuringMs = 3_000;
/** Deciding for this many instances takes a few milliseconds. */
const instancesPerStep = 2_000;
/** The cost of an app, in instances. It includes storing the app after a change. */
const appCost = 40;
const busyRetryMs = 100;

/** Creates or removes the autoscaler of an app whose definition may have changed. */
export function updateAutoscaler(turn: Turn, appId: string): void {
  const { autoscale, root, config } = turn.state;
  const known = autoscale.apps.get(appId);
  if (root.apps.get(appId)?.autoscale) {
    if (!known) autoscale.apps.set(appId, newAutoscaler());
    if (!autoscale.isRunning) setTimer(turn, "autoscale", turn.nowMs + config.autoscaleIntervalMs, { kind: "autoscaleRound" });
    autoscale.isRunning = true;
  } else if (known) {
    autoscale.apps.delete(appId);
    if (known.lastScaling) turn.persist(storeKeys.lastAutoscaling(appId), undefined);
  }
}

export function startAutoscaleRound(turn: Turn): void {
  const { state, nowMs } = turn;
  const { autoscale, config } = state;
  const agentIds = agentsToMeasure(state);
  for (const agentId of autoscale.agents.keys()) if (!agentIds.has(agentId)) autoscale.agents.delete(agentId);
  autoscale.isRunning = autoscale.apps.size > 0;
  if (!autoscale.isRunning) return;
  if (agentIds.size > 0) turn.effects.push({ kind: "measureUsage", agentIds: [...agentIds] });
  for (const appId of autoscale.apps.keys()) autoscale.undecided.add(appId);
  setTimer(turn, "autoscale", nowMs + config.autoscaleIntervalMs, { kind: "autoscaleRound" });
  decideAt(turn, nowMs + Math.min(maxMeasuringMs, config.autoscaleIntervalMs / 2));
}

function agentsToMeasure({ autoscale, root, instances }: MarathonState): ReadonlySet<string> {
  const agentIds = new Set<string>();
  for (const appId of autoscale.apps.keys()) {
    const settings = root.apps.get(appId)?.autoscale;
    if (settings?.cpuPercent === undefined && settings?.memPercent === undefined) continue;
    for (const { condition, agent } of instances.ofApp(appId)) if (condition === "Running" && agent) agentIds.add(agent.agentId);
  }
  return agentIds;
}

function decideAt(turn: Turn, atMs: number): void {
  setTimer(turn, "autoscale-decisions", atMs, { kind: "autoscaleDecisions" });
}

/** @param isChangeInProgress whether a change is being prepared from the current root group, which must then stay as it is */
export function makeAutoscaleDecisions(turn: Turn, isChangeInProgress: boolean): void {
  if (isChangeInProgress) return decideAt(turn, turn.nowMs + busyRetryMs);
  const { state } = turn;
  const { apps, undecided } = state.autoscale;
  let cost = 0;
  for (const appId of undecided) {
    if (cost >= instancesPerStep) return decideAt(turn, turn.nowMs);
    undecided.delete(appId);
    const [app, autoscaler] = [state.root.apps.get(appId), apps.get(appId)];
    cost += appCost + state.instances.countOf(appId) + state.services.watchers.size / 10;
    if (app?.autoscale && autoscaler) decideFor(turn, app, app.autoscale, autoscaler);
    else updateAutoscaler(turn, appId);
  }
}

function decideFor(turn: Turn, app: App, settings: Autoscale, autoscaler: Autoscaler): void {
  const { state, nowMs } = turn;
  forgetSilentProxies(autoscaler, nowMs);
  if (app.instances === 0) return void (autoscaler.basis = undefined);
  const last = currentDecision(app, autoscaler);
  // After a failover, a manual change or a gap between decisions, the load of the last minutes is unknown. Assume that the app
  // has needed all its instances until now.
  const isContinuous = last !== undefined && nowMs - last.atMs <= 3 * state.config.autoscaleIntervalMs;
  const earlier = isContinuous ? autoscaler.recommendations : [{ atMs: nowMs, instances: app.instances }];
  const loads = autoscaleMetricNames.flatMap((name): Load[] => {
    const target = settings[name];
    if (target === undefined) return [];
    return [name === "requestsPerSecond" ? requestLoad(turn, app, autoscaler, target) : usageLoad(turn, app, name, target)];
  });
  const { decision, recommendations } = decide(settings, app.instances, loads, earlier, nowMs);
  autoscaler.basis = { settings, instances: decision.to };
  autoscaler.decision = decision;
  autoscaler.recommendations = recommendations;
  if (decision.to !== decision.from) scale(turn, app, autoscaler, decision);
}

/** Returns the last decision, unless a client has changed the settings or the instance count since then. */
function currentDecision(app: App, { basis, decision }: Autoscaler): AutoscaleDecision | undefined {
  return basis?.instances === app.instances && isSameJson(basis.settings, app.autoscale) ? decision : undefined;
}

function scale(turn: Turn, app: App, autoscaler: Autoscaler, decision: AutoscaleDecision): void {
  const { state } = turn;
  const { id: appId } = app;
  const { from, to, text } = decision;
  const scaled = withInstances(app, to);
  const apps = new LayeredMap(state.root.apps);
  apps.set(appId, scaled);
  state.root = { ...state.root, apps };
  autoscaler.lastScaling = decision;
  turn.persist(storeKeys.app(appId), scaled);
  turn.persist(storeKeys.lastAutoscaling(appId), { appId, decision } satisfies StoredScaling);
  turn.touchedApps.add(appId);
  yieldToAutoscaler(turn, appId);
  recordHistory(turn, appId, { code: "autoscaled", from, to, detail: metricsText(decision) });
  turn.publish("app_autoscaled", { appId, from, to, message: text });
  log(turn, "info", `The autoscaler of ${appId} ${text}`);
}

export function autoscaleStatusOf({ autoscale }: MarathonState, app: App): AutoscaleStatus | undefined {
  if (!app.autoscale) return undefined;
  const autoscaler = autoscale.apps.get(app.id);
  const decision = autoscaler && currentDecision(app, autoscaler);
  return { settings: app.autoscale, decision, lastScaling: autoscaler?.lastScaling };
}
