/**
 * Goes through a deployment on what the agents have free now, with the functions that decide when it is real: which instances go first, how
 * many at once, and what fits where. It takes for granted that whatever is launched becomes healthy.
 */
import type { DeploymentPlan } from "../model/deployment.ts";
import { counts, hasLiveTask, isNew, isScheduled, type Instance } from "../model/instance.ts";
import { replaceMoves, strategyOf } from "../model/replace.ts";
import { lackingSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { inKillOrder, selectForKill } from "../scaling/kill-selection.ts";
import { dormantOf } from "../scaling/scale-app.ts";
import type { Sliced } from "../slices.ts";
import type { Moment } from "../turn.ts";
import type { Prospects } from "./available-capacity.ts";
import { newOutcome, type Outcome } from "./placement-result.ts";
import { Stage } from "./simulated-cluster.ts";

/** An app in the step that is being rehearsed. */
interface Actor {
  readonly app: App;
  readonly outcome: Outcome;
  /** Instances that will go, the first first. */
  readonly old: Instance[];
  /** Those that have data and no task: the next ones start where it is. */
  readonly homes: Instance[];
  readonly isRestart: boolean;
  /** What was free when nothing more fitted. */
  triedAt?: number;
}

export interface Rehearsal {
  readonly stage: Stage;
  /** Of all apps that are to have instances. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
}

export function* rehearse(now: Moment, plan: DeploymentPlan, prospects: readonly Prospects[]): Sliced<Rehearsal> {
  const stage = new Stage(now, prospects);
  const outcomes = new Map<string, Outcome>();
  for (const { actions } of plan.steps) {
    const actors: Actor[] = [];
    for (const { action, app: id } of actions) {
      const after = plan.change.apps[id]?.after;
      const live = now.state.instances.ofApp(id).filter((instance) => counts(instance) && hasLiveTask(instance));
      if (action === "StopApplication") for (const instance of live) stage.end(instance);
      else if (after?.onEveryAgent && action !== "StartApplication") {
        const isOld = (instance: Instance): boolean => action === "RestartApplication" && !isNew(after, instance);
        for (const instance of live.filter(isOld)) stage.end(instance);
        const outcome = newOutcome(
          after,
          live.filter((instance) => !isOld(instance)),
          lackingSecrets(now.state, after),
        );
        yield* stage.cover(outcome);
        outcomes.set(id, outcome);
      } else if (after && action !== "StartApplication") {
        const actor = actorOf(now, plan, after, live, action === "RestartApplication");
        actors.push(actor);
        outcomes.set(id, actor.outcome);
      }
      yield 0.1;
    }
    for (let isMoving = true; isMoving;) {
      isMoving = false;
      for (const actor of actors) if (yield* advance(stage, actor)) isMoving = true;
    }
  }
  return { stage, outcomes };
}

function actorOf(now: Moment, plan: DeploymentPlan, app: App, live: readonly Instance[], isRestart: boolean): Actor {
  const { state } = now;
  const isOld = (instance: Instance): boolean => isRestart && !isNew(app, instance);
  const own = live.filter((instance) => !isOld(instance));
  const nobody = (): boolean => false;
  const surplus = selectForKill(app, own, Math.max(0, own.length - app.instances), nobody, new Set(plan.toKill[app.id]));
  const old = [...surplus, ...inKillOrder(app, live.filter(isOld), nobody)];
  const gone = new Set(old);
  const all = isResident(app) ? state.instances.ofApp(app.id) : [];
  return {
    app,
    outcome: newOutcome(
      app,
      own.filter((instance) => !gone.has(instance)),
      lackingSecrets(state, app),
    ),
    old,
    homes: [...all.filter((instance) => instance.reservation && isScheduled(instance)), ...dormantOf(now, app)],
    isRestart,
  };
}

/** Ends and launches as many as may be now. @returns whether anything has moved */
function* advance(stage: Stage, actor: Actor): Sliced<boolean> {
  const { outcome, old, homes } = actor;
  const { start, stop } = movesOf(actor);
  for (const instance of old.splice(0, stop)) {
    if (instance.reservation) homes.unshift(instance); // The data that was used last is reused first.
    else stage.end(instance);
  }
  outcome.waiting += start;
  yield 0.1;
  if (outcome.waiting === 0 || actor.triedAt === stage.freed) return start + stop > 0;
  const before = outcome.waiting;
  for (const home of homes.splice(0, outcome.waiting)) stage.resume(outcome, home);
  yield* stage.launch(outcome);
  if (outcome.waiting > 0) actor.triedAt = stage.freed;
  return start + stop > 0 || outcome.waiting < before;
}

function movesOf({ app, outcome, old, isRestart }: Actor): { readonly start: number; readonly stop: number } {
  const newReady = outcome.placed.length;
  const newTotal = newReady + outcome.waiting;
  if (!isRestart) return { start: app.instances - newTotal, stop: old.length };
  const oldUnhealthy = old.filter(({ healthy }) => healthy === false).length;
  const { start, killHealthy, killUnhealthy } = replaceMoves(
    { wanted: app.instances, oldHealthy: old.length - oldUnhealthy, oldUnhealthy, oldDying: 0, newTotal, newReady },
    strategyOf(app),
  );
  return { start, stop: killHealthy + killUnhealthy };
}
