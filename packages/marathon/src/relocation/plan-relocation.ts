/** Decides how the marked instances of an app are replaced. The same plan drives the relocation and reports its status. */
import { endpointStateOf } from "../endpoints/endpoint-state.ts";
import { counts, hasLiveTask, type Instance, isHealthy, isScheduled, isStopping } from "../model/instance.ts";
import { capacityBounds, provenAtMs, strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";

/** An instance that has to leave its agent. Marks are derived from the stored evacuations and moves in every step. */
export interface Mark {
  readonly instance: Instance;
  readonly reason: "drain" | "rebalance";
  readonly sinceMs: number;
  /** Whether the instance stops now, whatever that does to the app's capacity. */
  readonly isDue: boolean;
  /** Whether only the task is killed. The instance then waits for its next task, with the same number and volumes. */
  readonly keepsInstance: boolean;
  /** With a target, the instance stops only when its own replacement is serving there, and not before `notBeforeMs`. */
  readonly target?: { readonly replacementId: string | undefined; readonly notBeforeMs: number };
}

export interface RelocationPlan {
  /** The instances that will remain, including the replacements. */
  readonly staying: readonly Instance[];
  readonly start: number;
  readonly stop: readonly Mark[];
  readonly status: "moving" | "waitsForCapacity" | "waitsForHealth";
  /** The next time at which the plan changes only because time has passed. */
  readonly recheckAtMs: number;
}

/**
 * How long a replacement waits for an offer before it counts as not fitting. This covers the rate limit of REVIVE. After this
 * time, a drain stops instances without a replacement, as far as `minimumHealthCapacity` allows.
 */
const placementTimeoutMs = 10_000;

export function planRelocation({ state, nowMs }: ReadContext, app: App, marks: readonly Mark[]): RelocationPlan {
  const all = state.instances.ofApp(app.id);
  const leaving = new Set(marks.map(({ instance }) => instance.id));
  const staying = all.filter((instance) => counts(instance) && !leaving.has(instance.id));
  const serves = (instance: Instance): boolean => servesFromMs(state, instance) <= nowMs;
  const stayingServing = staying.filter(serves).length;
  let serving = stayingServing + marks.filter(({ instance }) => serves(instance)).length;
  // A rebalance starts with a healthy app and keeps that limit, so that it never delays the replacement of a lost instance.
  const isDrain = marks.some(({ reason }) => reason === "drain");
  const { minHealthy, maxCapacity } = capacityBounds(app.instances, strategyOf(app), isDrain ? serving : Infinity);
  const dying = all.filter(isStopping).length;
  const room = maxCapacity - staying.length - marks.length - dying;
  const start = Math.max(0, Math.min(app.instances - staying.length, room));
  const stoppable = marks.filter(({ instance }) => !isBeingKilled(state.kills, instance));

  const startedAtMs = marks.reduce((first, { sinceMs }) => Math.min(first, sinceMs), Infinity);
  const pending = staying.filter((instance) => !serves(instance) && instance.sinceMs >= startedAtMs);
  const isUnplaced = (instance: Instance): boolean => isScheduled(instance) && instance.sinceMs + placementTimeoutMs <= nowMs;
  const isProgressing = start + dying > 0 || stoppable.length < marks.length || !pending.every(isUnplaced);

  // Stop the instances whose replacements are serving. If no replacement is starting, stop one more instance to free capacity, as
  // long as the app keeps its minimum. An instance whose health is still unknown is protected like one that is serving.
  const stop = stoppable.filter(
    ({ target }) =>
      target && target.notBeforeMs <= nowMs && staying.some((one) => one.id === target.replacementId && serves(one)),
  );
  let replaced = stayingServing + stoppable.length - app.instances - stop.length;
  const isDown = ({ instance }: Mark): boolean => !isHealthy(instance, false);
  const worth = (mark: Mark): number => (serves(mark.instance) ? 2 : isDown(mark) ? 0 : 1);
  for (const mark of stoppable.filter(({ target }) => !target).sort((a, b) => worth(a) - worth(b))) {
    const servingAfter = serving - Number(serves(mark.instance));
    const isSpare = !isProgressing && (isDown(mark) || servingAfter >= minHealthy);
    if (replaced-- <= 0 && !isSpare) break;
    stop.push(mark);
    serving = servingAfter;
    if (isSpare) break;
  }
  const times = [
    ...staying.map((one) => (isScheduled(one) ? one.sinceMs + placementTimeoutMs : servesFromMs(state, one))),
    ...marks.flatMap(({ target }) => target?.notBeforeMs ?? []),
  ];
  return {
    staying,
    start,
    stop,
    status: staying.some(isUnplaced) ? "waitsForCapacity" : isProgressing || stop.length > 0 ? "moving" : "waitsForHealth",
    recheckAtMs: times.reduce((first, atMs) => (atMs > nowMs ? Math.min(first, atMs) : first), Infinity),
  };
}

/** Returns the time from which an instance can take the place of another, or Infinity if it is not serving. */
export function servesFromMs(state: MarathonState, instance: Instance): number {
  const app = definitionOf(state, instance);
  return app && hasLiveTask(instance) && endpointStateOf(state, app, instance) === "serving"
    ? provenAtMs(app, instance)
    : Infinity;
}
