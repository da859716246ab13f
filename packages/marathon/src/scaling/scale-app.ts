import { freeNumbers } from "../instances/instance-numbers.ts";
import { withdrawKill } from "../instances/kill-service.ts";
import { escalatesAtMs } from "../instances/periodic-checks.ts";
import { decommission, putInstance, retire } from "../instances/update-instance.ts";
import { adoptRetained } from "../instances/volume-records.ts";
import { counts, hasLiveTask, type Instance, isLeaving, isSuspended, isUnreachable } from "../model/instance.ts";
import { volumesExcept } from "../model/reservation.ts";
import { instanceIdOf } from "../model/task-id.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { isAskedFor, isBeingKilled } from "../state/kill-state.ts";
import type { Moment, Turn } from "../turn.ts";
import { instanceOfRetained, reusableVolumes } from "../volumes/reuse-retained.ts";
import { selectForKill } from "./kill-selection.ts";

/** Brings the number of an app's wanted instances to `wanted`: schedules what lacks, gives up the surplus. */
export function scaleTo(turn: Turn, app: App, wanted: number, preferred?: ReadonlySet<string>): void {
  awaitLostData(turn, app, wanted);
  const { instances } = turn.state;
  const present = instances.tallyOf(app.id).counted;
  if (present < wanted) scheduleInstances(turn, app, wanted - present - returningOf(turn, app));
  else if (present > wanted) giveUpSurplus(turn, app, instances.ofApp(app.id).filter(counts), present - wanted, preferred);
}

/**
 * Instances that had to end when their agent was lost are wanted again, and waited for, where the app lacks them and has no data as fresh as
 * theirs: new ones elsewhere would be without it.
 */
export function awaitLostData(turn: Turn, app: App, wanted = app.instances): void {
  if (!isResident(app)) return;
  const { state, nowMs } = turn;
  const lacking = wanted - state.instances.tallyOf(app.id).counted - returningOf(turn, app);
  if (lacking <= 0) return;
  const isLost = (one: Instance): boolean =>
    one.goal === "Stopped" && one.condition === "Unreachable" && escalatesAtMs(state, { ...one, goal: "Running" }) > nowMs;
  const kept = state.instances.ofApp(app.id).filter((one) => isSuspended(one) || isLost(one));
  for (const instance of kept.sort(freshestFirst).slice(0, lacking).filter(isLost)) {
    withdrawKill(turn, instance.id);
    putInstance(turn, { ...instance, goal: "Running" });
  }
}

/** What was wanted last has the newest data. Of what was stopped together, that which can be reached comes first. */
function freshestFirst(a: Instance, b: Instance): number {
  const stoppedAtMs = (instance: Instance): number => instance.stoppedAtMs ?? instance.sinceMs;
  return stoppedAtMs(b) - stoppedAtMs(a) || Number(isUnreachable(a)) - Number(isUnreachable(b));
}

/** The data that the next instances of an app start on, in that order: suspended instances, and retained volumes in the form of such. */
export function dormantOf({ state, nowMs }: Moment, app: App): readonly Instance[] {
  if (!isResident(app)) return [];
  const retained = reusableVolumes(state, app).map((kept) => instanceOfRetained(app, kept, nowMs));
  const rank = ({ number }: Instance): number => number ?? Number.MAX_SAFE_INTEGER;
  return [...state.instances.ofApp(app.id).filter(isSuspended), ...retained].sort(
    (a, b) => rank(a) - rank(b) || freshestFirst(a, b),
  );
}

/** Instances that are still stopping and whose data will be reused, also those of an app that was removed and created again. */
function returningOf({ state: { instances, volumes } }: Turn, app: App): number {
  const isReturning = (one: Instance): boolean =>
    isLeaving(one) && volumesExcept(one.reservation?.volumes ?? [], volumes.deletions.get(one.id)?.volumes).length > 0;
  return isResident(app) ? instances.countWhere(app.id, isReturning) : 0;
}

function giveUpSurplus(
  turn: Turn,
  app: App,
  present: readonly Instance[],
  surplus: number,
  preferred: ReadonlySet<string> | undefined,
): void {
  if (turn.killBudget === 0) return void turn.state.unsettledApps.add(app.id);
  const isDying = (instance: Instance): boolean => isBeingKilled(turn.state.kills, instance);
  const most = Math.min(surplus, turn.killBudget + 1); // One more than it may shows that there are more.
  giveUp(turn, app.id, selectForKill(app, present, most, isDying, preferred));
}

/** Gives up all instances of an app that is no more. Those whose kill is under way cost nothing, however many they are. */
export function giveUpAll(turn: Turn, appId: string): void {
  const { instances, kills } = turn.state;
  const isUnderWay = (instance: Instance): boolean =>
    instance.goal === "Decommissioned" && isAskedFor(kills, instance.id) && hasLiveTask(instance) && !isUnreachable(instance);
  const others = instances.ofApp(appId).filter((instance) => !isUnderWay(instance));
  giveUp(turn, appId, others, decommission);
}

/** Gives up instances of an app; of very many, as many as this step may give up. The rest stays for now, as it is. */
export function giveUp(turn: Turn, appId: string, instances: readonly Instance[], how = retire): void {
  const now = instances.slice(0, turn.killBudget);
  turn.killBudget -= now.length;
  for (const instance of now) how(turn, instance);
  if (now.length < instances.length) turn.state.unsettledApps.add(appId);
}

/**
 * Makes instances that wait for an offer; of very many, as many as this step may make. First those come back whose data is there
 * already.
 */
export function scheduleInstances(turn: Turn, app: App, count: number): void {
  if (count <= 0 || app.onEveryAgent) return; // There each offer brings its own.
  const now = Math.min(count, turn.scheduleBudget);
  turn.scheduleBudget -= now;
  const dormant = dormantOf(turn, app).slice(0, now);
  for (const instance of dormant) resume(turn, app, instance);
  const numbers = app.instanceNumbers ? freeNumbers([...turn.state.instances.ofApp(app.id)]) : undefined;
  for (let i = dormant.length; i < now; i++) {
    const instance = newInstance(turn, app);
    putInstance(turn, numbers ? { ...instance, number: numbers.next().value } : instance);
  }
  if (now < count) turn.state.unsettledApps.add(app.id);
}

/** The last task of the instance has ended, so the goal Running makes it wait for an offer. */
function resume(turn: Turn, app: App, instance: Instance): void {
  const { version: runSpecVersion, versionInfo, unreachableStrategy } = app;
  const isRetained = !turn.state.instances.get(instance.id);
  const number =
    isRetained && app.instanceNumbers ? numberFor(turn.state.instances.ofApp(app.id), instance.number) : instance.number;
  if (isRetained) adoptRetained(turn, instance);
  const configVersion = versionInfo.lastConfigChangeAt;
  putInstance(turn, { ...instance, goal: "Running", number, runSpecVersion, configVersion, unreachableStrategy });
}

function numberFor(siblings: readonly Instance[], previous: number | undefined): number {
  return previous !== undefined && siblings.every(({ number }) => number !== previous)
    ? previous
    : freeNumbers(siblings).next().value;
}

/** With all its members: V8 copies an object quickly, and takes ten times as long to add something to the copy. */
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
