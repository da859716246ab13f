import { beforeKillFailed, beforeKillRuns } from "@mesolite/base";
import { steadyInMs } from "../deployments/actions.ts";
import { pauseSeconds } from "../deployments/deployment-times.ts";
import { coverageCauses, type CoverageCause } from "../every-agent/coverage-causes.ts";
import { failureCause } from "../health/check-result.ts";
import { overdueAtMs } from "../instances/periodic-checks.ts";
import { takesRoom } from "../launch-queue/launch-limit.ts";
import { isBusyWith, type Deployment } from "../model/deployment.ts";
import { counts, isHealthy, isLeaving, isNew, isScheduled, isUnreachable, type Instance } from "../model/instance.ts";
import { mostAtOnce } from "../model/replace.ts";
import { type LackingSecrets, lackingSecrets } from "../model/stored-secret.ts";
import { isAwaited } from "../probes/readiness-checks.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { delayLeftMs, validBackoff } from "../scaling/launch-backoff.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { dataCauses, type WaitsForData } from "./data-causes.ts";

/** One reason why an app is not as it is wanted. Times in ms since the epoch. */
export type Cause =
  | { readonly kind: "nothingToLaunch" }
  | { readonly kind: "notConnected" }
  | { readonly kind: "backingOff"; readonly leftMs: number; readonly delayMs: number; readonly failures: number }
  | { readonly kind: "noLaunchTokens" }
  | LackingSecrets
  /** As many instances as the upgrade strategy allows at once are launched already; some of them are surplus, or old. */
  | { readonly kind: "atOverCapacity"; readonly launched: number; readonly most: number }
  | WaitsForDeployment
  /** Its canaries run, and nothing else is replaced before somebody promotes the deployment, or its pause is over. */
  | {
      readonly kind: "waitsForPromotion";
      readonly deploymentId: string;
      readonly appId: string;
      readonly promotesItself: boolean;
    }
  /** No deployment is in progress, and these instances do not run the current definition. */
  | { readonly kind: "outdated"; readonly instances: number; readonly appId: string }
  | TasksFail
  | { readonly kind: "unhealthy"; readonly instances: number; readonly failure?: string }
  /**
   * Running, without a result of its health checks that counts. One of them is named: `failure` is what Marathon's own checks met there
   * within the grace period, of which `graceLeftMs` is left; of checks that the agent makes its task's stderr tells.
   */
  | {
      readonly kind: "healthUnknown";
      readonly instances: number;
      readonly taskId?: string;
      readonly agentId?: string;
      readonly failure?: string;
      readonly graceLeftMs?: number;
    }
  /** Running, and refused more of something by their agents. One of them is told about. */
  | {
      readonly kind: "heldBack";
      readonly instances: number;
      readonly taskId: string;
      readonly host: string;
      readonly message: string;
    }
  /** Being killed, while their command before the kill runs. One of them is told about. */
  | { readonly kind: "beforeKill"; readonly instances: number; readonly host: string; readonly message: string }
  | Ending
  /** Running, and the deployment waits until their readiness checks pass. */
  | { readonly kind: "notReady"; readonly instances: number; readonly failure?: string }
  /** Running, for too short a time to count: the deployment wants to know that they don't end at once. */
  | { readonly kind: "notSteady"; readonly instances: number; readonly leftMs: number }
  /** Launched, and not running yet: images and artifacts are fetched, or the agent does not answer. */
  | { readonly kind: "starting"; readonly instances: number; readonly sinceMs: number; readonly leftMs: number }
  /** `leftMs` until the first of them is replaced; absent when that never happens, or has happened. */
  | { readonly kind: "unreachable"; readonly instances: number; readonly leftMs?: number }
  | WaitsForData
  | QuotaLack
  | CoverageCause
  /** Until Marathon asks for offers again, which it does seldom. */
  | { readonly kind: "asksSoon"; readonly leftMs: number }
  | { readonly kind: "noOffers"; readonly role: string }
  | { readonly kind: "offersDoNotFit" };

/** What a task wants is more than the limit of its role leaves, or more than guarantees of other roles leave, over all agents. */
export type QuotaLack = {
  readonly kind: "quotaLimit" | "headroom";
  readonly role: string;
  /** So much less, or so much more quota, would do. */
  readonly lacking: Readonly<Record<string, number>>;
};

/** Given up, and told to end. One of them is told about. */
export interface Ending {
  readonly kind: "ending";
  readonly instances: number;
  readonly host: string;
  readonly agentId: string;
}

/** Its last task of this configuration that failed: within ten minutes, or while fewer instances are well than wanted. */
interface TasksFail {
  readonly kind: "tasksFail";
  readonly state: string;
  readonly message: string;
  readonly host: string;
  readonly taskId: string;
  readonly agentId?: string;
  readonly atMs: number;
}

/** Another app has to be finished first: one that it depends on, mostly. */
interface WaitsForDeployment {
  readonly kind: "waitsForDeployment";
  readonly deploymentId: string;
  /** Counts from 1. */
  readonly step: number;
  readonly totalSteps: number;
  /** What the present step still works at. */
  readonly blockers: readonly Blocker[];
  /** Blockers that the caller may not view are left out. */
  readonly hasHiddenBlockers?: true;
}

interface Blocker {
  readonly appId: string;
  readonly action: string;
  readonly isDependency: boolean;
  readonly wanted: number;
  readonly running: number;
  /** Running, and healthy where the app has health checks. */
  readonly good: number;
  /** Running, and without a passed readiness check. */
  readonly notReady: number;
}

/** An app that crashes again and again runs whenever somebody looks between two crashes, which may be five minutes apart. */
const recentFailureMs = 10 * 60_000;

/** A step may have thousands of apps. */
const maxBlockers = 10;

/** What stands in the way first comes first. */
export function causesOf(state: MarathonState, app: App, nowMs: number): Cause[] {
  const waiting = state.deployments.ofApp(app.id).flatMap((deployment) => waitsFor(state, app, deployment));
  const queued = queueCauses(state, waitingSpec(state, app), nowMs);
  const isLooking = queued.some(isSearch);
  const data = dataCauses(state, app, isLooking, nowMs);
  // Where all that wait have data, other agents have nothing to do with it.
  const others = isLooking && !hasHomeless(state, app) ? queued.filter((cause) => !isSearch(cause)) : queued;
  return [...waiting, ...sickness(state, app, nowMs), ...data, ...others, ...outdated(state, app)];
}

/** A deployment that is cancelled without a rollback leaves such instances. */
function outdated(state: MarathonState, app: App): Cause[] {
  if (state.deployments.hasApp(app.id)) return [];
  const instances = state.instances.countWhere(app.id, (one) => counts(one) && one.condition === "Running" && !isNew(app, one));
  return instances > 0 ? [{ kind: "outdated", instances, appId: app.id }] : [];
}

/** The definition that waits for an offer. While an update is held, that may be the stable one. */
export function waitingSpec({ queue }: MarathonState, app: App): App {
  return queue.get(app.id)?.specs?.[0] ?? app;
}

function isSearch({ kind }: Cause): boolean {
  return kind === "noOffers" || kind === "offersDoNotFit";
}

/** Whether an instance waits that could start on any agent. */
function hasHomeless({ instances }: MarathonState, app: App): boolean {
  return !isResident(app) || instances.countWhere(app.id, (one) => isScheduled(one) && !one.reservation) > 0;
}

function waitsFor(state: MarathonState, app: App, deployment: Deployment): Cause[] {
  const { plan, stepIndex, open, paused } = deployment;
  const promotesItself = pauseSeconds(state, app.id) !== undefined;
  if (paused.has(app.id)) return [{ kind: "waitsForPromotion", deploymentId: plan.id, appId: app.id, promotesItself }];
  const isLater = !open.has(app.id) && isBusyWith(deployment, app.id);
  if (!isLater) return [];
  const blockers = [...open.values()].slice(0, maxBlockers).map(({ app: appId, action }): Blocker => {
    const blocker = state.root.apps.get(appId);
    const instances = state.instances.ofApp(appId);
    return {
      appId,
      action,
      isDependency: dependsOn(app, appId),
      wanted: blocker ? instancesOf(state, blocker) : 0,
      running: instances.filter(({ condition }) => condition === "Running").length,
      good: goodOf(instances, blocker).length,
      notReady: instances.filter((instance) => isAwaited(state, instance)).length,
    };
  });
  const first = blockers.sort((a, b) => Number(b.isDependency) - Number(a.isDependency));
  return [
    { kind: "waitsForDeployment", deploymentId: plan.id, step: stepIndex + 1, totalSteps: plan.steps.length, blockers: first },
  ];
}

/** Also through a group that it names. */
function dependsOn(app: App, id: string): boolean {
  return app.dependencies.some((dependency) => id === dependency || id.startsWith(`${dependency}/`));
}

function goodOf(instances: readonly Instance[], app: App | undefined): Instance[] {
  return instances.filter((instance) => counts(instance) && isHealthy(instance, (app?.healthChecks.length ?? 0) > 0));
}

/** What is wrong with instances that were launched. */
function sickness(state: MarathonState, app: App, nowMs: number): Cause[] {
  const instances = state.instances.ofApp(app.id);
  const causes: Cause[] = [];
  const isShort = goodOf(instances, app).length < instancesOf(state, app);
  const mayRun = new Set(instances.filter(isUnreachable).map(({ task }) => task?.id));
  const isTold = ({ atMs, taskId }: TasksFail): boolean => !mayRun.has(taskId) && (isShort || nowMs - atMs < recentFailureMs);
  causes.push(...failureOf(state, app, nowMs).filter(isTold));
  const running = instances.filter(({ condition }) => condition === "Running");
  const sick = running.filter(({ healthy }) => healthy === false);
  if (sick.length > 0) causes.push({ kind: "unhealthy", instances: sick.length, failure: healthFailure(state, sick) });
  const unknown = app.healthChecks.length === 0 ? [] : running.filter(({ healthy }) => healthy === undefined);
  if (unknown.length > 0) causes.push({ kind: "healthUnknown", instances: unknown.length, ...excuse(state, unknown, nowMs) });
  causes.push(...heldBack(running), ...beforeKill(instances), ...ending(instances));
  const notReady = running.filter((instance) => isAwaited(state, instance));
  if (notReady.length > 0)
    causes.push({ kind: "notReady", instances: notReady.length, failure: readinessFailure(state, notReady) });
  const young = state.deployments.hasApp(app.id) ? running.filter((instance) => steadyInMs(app, instance, nowMs) > 0) : [];
  if (young.length > 0)
    causes.push({
      kind: "notSteady",
      instances: young.length,
      leftMs: Math.max(...young.slice(0, 100).map((one) => steadyInMs(app, one, nowMs))),
    });
  const starting = instances.filter(
    ({ condition }) => condition === "Provisioned" || condition === "Staging" || condition === "Starting",
  );
  if (starting.length > 0)
    causes.push({
      kind: "starting",
      instances: starting.length,
      sinceMs: firstOf(starting.map(({ sinceMs }) => sinceMs)),
      leftMs: Math.max(0, firstOf(starting.map((instance) => overdueAtMs(instance, state.config, nowMs))) - nowMs),
    });
  const lost = instances.filter((instance) => isUnreachable(instance) && !instance.reservation);
  if (lost.length > 0) causes.push({ kind: "unreachable", instances: lost.length, leftMs: replacedInMs(lost, nowMs) });
  return causes;
}

function heldBack(running: readonly Instance[]): Cause[] {
  const held = running.flatMap(({ task, agent }) =>
    task?.heldBack === undefined ? [] : [{ taskId: task.id, host: agent?.host ?? "", message: task.heldBack }],
  );
  const [first] = held;
  return first === undefined ? [] : [{ kind: "heldBack", instances: held.length, ...first }];
}

function beforeKill(instances: readonly Instance[]): Cause[] {
  const busy = instances.filter(isInCommand);
  const [first] = busy;
  if (!first) return [];
  return [{ kind: "beforeKill", instances: busy.length, host: first.agent?.host ?? "", message: first.task?.message ?? "" }];
}

function ending(instances: readonly Instance[]): Cause[] {
  const leaving = instances.filter((instance) => isLeaving(instance) && !isInCommand(instance));
  const [first] = leaving;
  if (!first) return [];
  const { host = "", agentId = "" } = first.agent ?? {};
  return [{ kind: "ending", instances: leaving.length, host, agentId }];
}

/** Its command before the kill runs. */
function isInCommand({ condition, task }: Instance): boolean {
  return condition === "Killing" && task?.message?.startsWith(beforeKillRuns) === true;
}

/** Not by spreading: there may be more instances than a call takes arguments. */
function firstOf(times: readonly number[]): number {
  return times.reduce((first, atMs) => Math.min(first, atMs), Number.POSITIVE_INFINITY);
}

/** What is known of one of them, best of one that has failed. */
function excuse({ health }: MarathonState, unknown: readonly Instance[], nowMs: number): Partial<HealthUnknown> {
  const shown = unknown.find(({ id }) => health.excused.has(id)) ?? unknown[0];
  const excused = shown && health.excused.get(shown.id);
  return {
    taskId: shown?.task?.id,
    agentId: shown?.agent?.agentId,
    failure: excused?.cause,
    graceLeftMs: excused && Math.max(0, excused.untilMs - nowMs),
  };
}

type HealthUnknown = Extract<Cause, { kind: "healthUnknown" }>;

function replacedInMs(lost: readonly Instance[], nowMs: number): number | undefined {
  const times = lost.flatMap(({ condition, task, unreachableStrategy: strategy }) =>
    condition !== "Unreachable" || strategy === "disabled" || task?.unreachableSinceMs === undefined
      ? []
      : [task.unreachableSinceMs + strategy.inactiveAfterSeconds * 1000],
  );
  return times.length === 0 ? undefined : Math.max(0, firstOf(times) - nowMs);
}

/** A failure of an older configuration tells nothing about this one, but for what went wrong when that gave way just now. */
function failureOf({ failures, versions }: MarathonState, app: App, nowMs: number): TasksFail[] {
  const failure = failures.get(app.id);
  const failed = failure?.version === app.version ? app : failure && versions.get(app.id)?.get(failure.version);
  if (failure === undefined) return [];
  const isOfItsEnd = failure.message.includes(beforeKillFailed) && nowMs - Date.parse(failure.timestamp) < recentFailureMs;
  if (!isOfItsEnd && failed?.versionInfo.lastConfigChangeAt !== app.versionInfo.lastConfigChangeAt) return [];
  const { state, message, host, taskId, slaveId, timestamp } = failure;
  return [{ kind: "tasksFail", state, message, host, taskId, agentId: slaveId, atMs: Date.parse(timestamp) }];
}

function healthFailure(state: MarathonState, sick: readonly Instance[]): string | undefined {
  return sick.map((instance) => failureCause(state, instance)).find((cause) => cause !== undefined);
}

function readinessFailure({ health }: MarathonState, notReady: readonly Instance[]): string | undefined {
  const results = notReady.flatMap(({ id }) => [...(health.readiness.get(id)?.values() ?? [])]);
  return results.find(({ ready }) => !ready)?.problem;
}

/** What keeps instances that have no task from getting one. */
function queueCauses(state: MarathonState, app: App, nowMs: number): Cause[] {
  const entry = state.queue.get(app.id);
  const places = app.onEveryAgent ? coverageCauses(state, app, nowMs) : undefined;
  const causes: Cause[] = [];
  if (!state.isSubscribed && (entry?.scheduled || state.instances.tallyOf(app.id).leaving > 0))
    causes.push({ kind: "notConnected" });
  if (!entry?.scheduled) return [...causes, ...(places?.length ? places : [{ kind: "nothingToLaunch" } as const])];
  if (entry.launchable === 0 && !places)
    causes.push({ kind: "atOverCapacity", launched: state.instances.countWhere(app.id, takesRoom), most: mostAtOnce(app) });
  const leftMs = delayLeftMs(entry, app, nowMs);
  const backoff = validBackoff(entry, app, nowMs);
  if (backoff && leftMs > 0) causes.push({ kind: "backingOff", leftMs, delayMs: backoff.delayMs, failures: backoff.failures });
  const lacking = lackingSecrets(state, app);
  if (lacking) causes.push(lacking);
  if (state.launchTokens <= 0) causes.push({ kind: "noLaunchTokens" });
  if (causes.length > 0) return causes;
  if (places) return places;
  if (entry.stats.processed > 0) return [{ kind: "offersDoNotFit" }];
  const { revive, config } = state;
  const askInMs = revive.due.has(app.role) ? revive.lastAtMs + config.minReviveOffersIntervalMs - nowMs : 0;
  return [askInMs > 0 ? { kind: "asksSoon", leftMs: askInMs } : { kind: "noOffers", role: app.role }];
}
