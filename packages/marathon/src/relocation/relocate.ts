/** Drains and rebalancing only mark instances. This module starts the replacements and stops the marked instances. */
import { recordHistory, taskFacts } from "../history/record-history.ts";
import { requestKill } from "../instances/kill-service.ts";
import { putInstance, retire } from "../instances/update-instance.ts";
import { isBusyWith } from "../model/deployment.ts";
import { counts, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { newInstance, retireInstances, scheduleInstances } from "../scaling/scale-app.ts";
import { putMove } from "../scaling/update-move.ts";
import { withoutEnded } from "../state/completions.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";
import { type Mark, planRelocation, servesFromMs } from "./plan-relocation.ts";

/**
 * Acts on the marks of one app. The app may exceed its instance count meanwhile, within the limits of its upgrade strategy.
 * @returns whether the relocation controls the app's instance count, so that the caller must not scale the app
 */
export function relocate(turn: Turn, appId: string, marks: readonly Mark[]): boolean {
  if (marks.length === 0) return false;
  const { state } = turn;
  const due = marks.filter(({ isDue, instance }) => isDue && !isBeingKilled(state.kills, instance));
  stopMarked(turn, appId, due);
  const spec = specOf(state, appId);
  const app = spec && withoutEnded(state, spec);
  if (!app || app.lifecycle === "once" || marks.every(({ isDue }) => isDue) || waitsForDeployment(state, appId)) return false;
  // The marks are out of date now. The app is processed again, because its instances have changed.
  if (due.length > 0) return true;
  const { staying, start, stop, recheckAtMs } = planRelocation(turn, app, marks);
  // A surplus arises if a marked instance fails after its replacement was scheduled.
  retireLeastUseful(turn, appId, staying, staying.length - app.instances);
  if (staying.length > app.instances) return true;
  stopMarked(turn, appId, stop);
  startReplacements(turn, app, marks, start);
  if (recheckAtMs < Infinity) setTimer(turn, `relocate/${appId}`, recheckAtMs, { kind: "steadyCheck", appId });
  return true;
}

/** A deployment replaces instances by its own steps. */
export function waitsForDeployment({ deployments }: MarathonState, appId: string): boolean {
  return deployments.ofApp(appId).some((deployment) => isBusyWith(deployment, appId));
}

/** Stops the replacements that have become surplus, because the marks that were set at `sinceMs` have been removed. */
export function withdrawReplacements(turn: Turn, app: App, sinceMs: number): void {
  const counted = turn.state.instances.ofApp(app.id).filter(counts);
  const replacements = counted.filter(({ createdAtMs }) => createdAtMs >= sinceMs);
  retireLeastUseful(turn, app.id, replacements, counted.length - app.instances);
}

function retireLeastUseful(turn: Turn, appId: string, instances: readonly Instance[], count: number): void {
  if (count <= 0) return;
  const serves = (instance: Instance): number => Number(servesFromMs(turn.state, instance) <= turn.nowMs);
  const sorted = instances.toSorted((a, b) => serves(a) - serves(b) || b.createdAtMs - a.createdAtMs);
  retireInstances(turn, appId, sorted.slice(0, count));
}

/** A replacement with a target is stored with its move, which restricts the offers that it may use. */
function startReplacements(turn: Turn, app: App, marks: readonly Mark[], count: number): void {
  const unstarted = marks.filter(({ target }) => target && target.replacementId === undefined).slice(0, count);
  for (const move of unstarted.flatMap(({ instance }) => turn.state.moves.all.get(instance.id) ?? [])) {
    const replacement = newInstance(turn, app);
    putMove(turn, { ...move, replacementId: replacement.id });
    putInstance(turn, replacement);
  }
  scheduleInstances(turn, app, count - unstarted.length);
}

function stopMarked(turn: Turn, appId: string, marks: readonly Mark[]): void {
  const retired: Instance[] = [];
  for (const { instance, reason, keepsInstance } of marks) {
    const move = reason === "rebalance" ? turn.state.moves.all.get(instance.id) : undefined;
    if (move) {
      putMove(turn, { ...move, status: "stopping" });
      recordHistory(turn, appId, { code: "moved", ...taskFacts(instance), detail: `rebalancing to ${move.to.host}` });
      retire(turn, instance);
    } else if (keepsInstance) {
      requestKill(turn, instance.id);
      turn.touchedApps.add(appId);
    } else retired.push(instance);
  }
  retireInstances(turn, appId, retired);
}
