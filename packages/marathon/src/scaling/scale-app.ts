import { freeNumbers } from "../instances/instance-numbers.ts";
import { cancelKill } from "../instances/kill-service.ts";
import { escalatesAtMs } from "../instances/periodic-checks.ts";
import { decommission, putInstance, retire } from "../instances/update-instance.ts";
import { adoptRetained } from "../instances/volume-records.ts";
import { spreadsByDefault } from "../matching/even-choice.ts";
import { counts, hasLiveTask, type Instance, isStopping, isSuspended, isUnreachable } from "../model/instance.ts";
import { settledRanksOf } from "../model/job-run.ts";
import { volumesExcept } from "../model/reservation.ts";
import { instanceIdOf } from "../model/task-id.ts";
import type { App } from "../runspec/app/app.ts";
import { hasInstanceNumbers } from "../runspec/app/replica-names.ts";
import { isResident } from "../runspec/app/resident.ts";
import { hasRanks } from "../runspec/job/run-spec.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { isKillRequested, isBeingKilled } from "../state/kill-state.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { instanceOfRetained, reusableVolumes } from "../volumes/reuse-retained.ts";
import { selectForKill } from "./kill-selection.ts";

/** Scales an app to `wanted` instances by scheduling the missing ones or retiring the surplus. */
export function scaleTo(turn: Turn, app: App, wanted: number, preferred?: ReadonlySet<string>): void {
  awaitLostData(turn, app, wanted);
  const { instances } = turn.state;
  const present = instances.tallyOf(app.id).counted;
  if (present < wanted) scheduleInstances(turn, app, wanted - present - awaitedOf(turn, app, wanted));
  else if (present > wanted) retireSurplus(turn, app, instances.ofApp(app.id).filter(counts), present - wanted, preferred);
}

/**
 * When a resident app needs more instances, the most recent data may belong to a stopped instance on an unreachable agent. This
 * function resumes such instances, so that the app waits for their agents to come back. A new instance on another agent would not
 * have the data.
 */
export function awaitLostData(turn: Turn, app: App, wanted = app.instances): void {
  if (!isResident(app)) return;
  const { state, nowMs } = turn;
  const missing = wanted - state.instances.tallyOf(app.id).counted - returningOf(turn, app);
  if (missing <= 0) return;
  const isLost = (one: Instance): boolean =>
    one.goal === "Stopped" && one.condition === "Unreachable" && escalatesAtMs(state, { ...one, goal: "Running" }) > nowMs;
  const kept = state.instances.ofApp(app.id).filter((one) => isSuspended(one) || isLost(one));
  for (const instance of kept.sort(freshestFirst).slice(0, missing).filter(isLost)) {
    cancelKill(turn, instance.id);
    putInstance(turn, { ...instance, goal: "Running" });
  }
}

/**
 * Sorts instances so that the most recently stopped comes first, because it has the newest data. Among instances that were
 * stopped together, reachable ones come first.
 */
function freshestFirst(a: Instance, b: Instance): number {
  const stoppedAtMs = (instance: Instance): number => instance.stoppedAtMs ?? instance.sinceMs;
  return stoppedAtMs(b) - stoppedAtMs(a) || Number(isUnreachable(a)) - Number(isUnreachable(b));
}

/**
 * Returns the instances whose data the app reuses when it scales up, in the order in which they are reused. These are the
 * suspended instances, plus any retained volumes, which are represented as suspended instances.
 */
export function dormantOf({ state, nowMs }: ReadContext, app: App): readonly Instance[] {
  if (!isResident(app)) return [];
  const retained = reusableVolumes(state, app).map((kept) => instanceOfRetained(app, kept, nowMs));
  const rank = ({ number }: Instance): number => number ?? Number.MAX_SAFE_INTEGER;
  return [...state.instances.ofApp(app.id).filter(isSuspended), ...retained].sort(
    (a, b) => rank(a) - rank(b) || freshestFirst(a, b) || (a.replica ?? 0) - (b.replica ?? 0),
  );
}

/**
 * Counts the stopping instances that have volumes which the app will reuse. If the app was removed and created again, the instances
 * of the removed app count too.
 */
function returningOf(turn: Turn, app: App): number {
  return isResident(app) ? turn.state.instances.countWhere(app.id, (one) => isStopping(one) && keepsVolumes(turn, one)) : 0;
}

/** Counts the stopping instances whose replacements must wait, because they need the same volumes or the same instance number. */
function awaitedOf(turn: Turn, app: App, wanted: number): number {
  if (!hasInstanceNumbers(app)) return returningOf(turn, app);
  const isNeeded = (one: Instance): boolean => (one.number ?? wanted) < wanted || (isResident(app) && keepsVolumes(turn, one));
  return turn.state.instances.countWhere(app.id, (one) => isStopping(one) && isNeeded(one));
}

function keepsVolumes({ state }: Turn, { id, reservation }: Instance): boolean {
  return volumesExcept(reservation?.volumes ?? [], state.volumes.deletions.get(id)?.volumes).length > 0;
}

function retireSurplus(
  turn: Turn,
  app: App,
  present: readonly Instance[],
  surplus: number,
  preferred: ReadonlySet<string> | undefined,
): void {
  if (turn.killBudget === 0) return void turn.state.unsettledApps.add(app.id);
  const isDying = (instance: Instance): boolean => isBeingKilled(turn.state.kills, instance);
  const limit = Math.min(surplus, turn.killBudget + 1); // Select one more instance than the budget allows, so that `retireInstances` marks the app to be processed again.
  const isSpread = spreadsByDefault(app, turn.state.config);
  retireInstances(turn, app.id, selectForKill(app, present, limit, isDying, preferred, isSpread));
}

/** Decommissions all instances of a removed app. Instances that are already being killed do not use the kill budget. */
export function decommissionAll(turn: Turn, appId: string): void {
  const { instances, kills } = turn.state;
  const isKillPending = (instance: Instance): boolean =>
    instance.goal === "Decommissioned" &&
    isKillRequested(kills, instance.id) &&
    hasLiveTask(instance) &&
    !isUnreachable(instance);
  const others: Instance[] = [];
  // Select one more instance than the budget allows, so that `retireInstances` marks the app to be processed again.
  for (const instance of instances.ofApp(appId)) if (!isKillPending(instance) && others.push(instance) > turn.killBudget) break;
  retireInstances(turn, appId, others, decommission);
}

/** Retiring an instance takes about this many times as long if Marathon must also drain it and notify the watchers. */
const drainCost = 3;

/** Retires as many instances as the kill budget of the current event allows. If any remain, the app is processed again later. */
export function retireInstances(turn: Turn, appId: string, instances: readonly Instance[], stop = retire): void {
  const cost = turn.state.services.watchers.size > 0 ? drainCost : 1;
  const now = instances.slice(0, Math.ceil(turn.killBudget / cost));
  turn.killBudget = Math.max(0, turn.killBudget - now.length * cost);
  for (const instance of now) stop(turn, instance);
  if (now.length < instances.length) turn.state.unsettledApps.add(appId);
}

/**
 * Schedules as many instances as the budget of the current event allows. Instances with existing data are resumed before new ones
 * are created.
 */
export function scheduleInstances(turn: Turn, app: App, count: number): void {
  if (count <= 0 || app.onEveryAgent) return; // With `onEveryAgent`, instances are created when offers arrive.
  const now = Math.min(count, turn.scheduleBudget);
  turn.scheduleBudget -= now;
  const dormant = dormantOf(turn, app).slice(0, now);
  for (const instance of dormant) resume(turn, app, instance);
  const run = turn.state.jobs.runs.get(app.id)?.run;
  const isNumbered = hasInstanceNumbers(app) || (run && hasRanks(run.job));
  const numbers = isNumbered ? freeNumbers(turn.state.instances.ofApp(app.id), run && settledRanksOf(run)) : undefined;
  for (let i = dormant.length; i < now; i++) {
    const instance = newInstance(turn, app);
    putInstance(turn, numbers ? { ...instance, number: numbers.next().value } : instance);
  }
  if (now < count) turn.state.unsettledApps.add(app.id);
}

/**
 * Resumes a suspended instance. The instance has no live task, so it starts waiting for an offer as soon as its goal is Running.
 */
export function resume(turn: Turn, app: App, instance: Instance): void {
  const { version: runSpecVersion, versionInfo, unreachableStrategy } = app;
  const isRetained = !turn.state.instances.get(instance.id);
  const number =
    isRetained && hasInstanceNumbers(app) ? numberFor(turn.state.instances.ofApp(app.id), instance.number) : instance.number;
  if (isRetained) adoptRetained(turn, instance);
  const configVersion = versionInfo.lastConfigChangeAt;
  putInstance(turn, { ...instance, goal: "Running", number, runSpecVersion, configVersion, unreachableStrategy });
}

function numberFor(siblings: readonly Instance[], previous: number | undefined): number {
  return previous !== undefined && siblings.every(({ number }) => number !== previous)
    ? previous
    : freeNumbers(siblings).next().value;
}

/**
 * Creates an instance with all properties present, including those that are undefined. Instances are copied on every update, and
 * in V8 a copy that adds a property takes ten times as long.
 */
export function newInstance(turn: Turn, app: App): Instance {
  return {
    id: instanceIdOf(app.id, turn.state.random.uuid()),
    appId: app.id,
    role: app.role,
    runSpecVersion: app.version || timestampOf(turn.nowMs),
    configVersion: app.versionInfo.lastConfigChangeAt,
    goal: "Running",
    condition: "Scheduled",
    sinceMs: turn.nowMs,
    createdAtMs: turn.nowMs,
    healthy: undefined,
    unreachableStrategy: app.unreachableStrategy,
    agent: undefined,
    task: undefined,
    reservation: undefined,
  };
}
