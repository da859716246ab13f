import type { Cause, WithoutText } from "@mesolite/api";
import { steadyInMs } from "../deployments/actions.ts";
import { pauseSeconds } from "../deployments/deployment-timers.ts";
import { pendingReadinessOf } from "../endpoints/endpoint-records.ts";
import { describeEvacuation } from "../evacuation/describe-evacuation.ts";
import { coverageCauses } from "../every-agent/coverage-causes.ts";
import { failureCause } from "../health/check-result.ts";
import { overdueAtMs } from "../instances/periodic-checks.ts";
import { usesCapacity } from "../launch-queue/launch-limit.ts";
import { volumeObstacle } from "../matching/volume-obstacle.ts";
import { type Deployment, isBusyWith } from "../model/deployment.ts";
import { counts, isHealthy, isStopping, isNew, isScheduled, isUnreachable, type Instance } from "../model/instance.ts";
import type { MoveRecord } from "../model/move.ts";
import { maxConcurrentInstances } from "../model/replace.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import { needsContent } from "../runspec/stored-images.ts";
import { isAwaited } from "../probes/readiness-checks.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import { delayLeftMs, validBackoff } from "../scaling/launch-backoff.ts";
import { holdersOf } from "../services/watchers.ts";
import { endedOf, hasFailed } from "../state/completions.ts";
import { instancesOf } from "../state/coverage.ts";
import { launchTokensLeft } from "../state/launch-limits.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { unconfirmedSinceMs } from "../state/missing-agents.ts";
import { dataCauses, delayCauses, divergedCauses, newerCopyCauses, oldCopyCauses, operationCauses } from "./data-causes.ts";
import { dataOfEndedTasks, dataOutsideVolumes } from "./data-outside-volumes.ts";
import { hostDataCauses } from "./host-data.ts";
import { lifecycleCauses, migrationCauses } from "./lifecycle-causes.ts";
import { sidecarCauses } from "./linked-causes.ts";
import { volumePlacementCauses } from "./named-causes.ts";
import { reportsBeforeKillFailure, reportsBeforeKillRunning } from "./uncoded-text.ts";
import { sizeCauses } from "./volume-causes.ts";

/** The code and parameters of a cause. */
export type CauseData = WithoutText<Cause>;
export type CauseOf<K extends Cause["kind"]> = Extract<CauseData, { kind: K }>;
export type QuotaLack = CauseOf<"quotaLimit" | "headroom">;
type TasksFail = CauseOf<"tasksFail">;
type Blocker = CauseOf<"waitsForDeployment">["blockers"][number];

/**
 * Whether the cause is a lack of matching offers. For such a cause, the explanation also shows the last offers, and the reasons
 * that the master gives for not sending better ones.
 */
export function isOfferCause({ kind }: CauseData): boolean {
  return kind === "noOffers" || kind === "offersDoNotFit" || kind === "agentsWithoutInstance" || kind === "noAgentMatches";
}

/**
 * How long a failure is still reported after the app has recovered. A crash-looping app looks fine between two crashes, which may
 * be five minutes apart.
 */
const recentFailureMs = 10 * 60_000;

/** The maximum number of blocking apps to list. A deployment step may contain thousands of apps. */
const maxBlockers = 10;

/** Returns the reasons why an app is not running as specified, with the most immediate obstacle first. */
export function causesOf(state: MarathonState, app: App, nowMs: number): CauseData[] {
  const waiting = state.deployments.ofApp(app.id).flatMap((deployment) => waitsFor(state, app, deployment));
  const queued = queueCauses(state, waitingSpec(state, app), nowMs);
  const waitsForOffers = queued.some(isWaitingForOffers);
  const operations = [
    ...operationCauses(state, app),
    ...newerCopyCauses(state, app),
    ...oldCopyCauses(state, app),
    ...migrationCauses(state, app),
  ];
  const data = dataCauses(state, app, waitsForOffers, nowMs);
  const hostData = waitsForOffers ? hostDataCauses(state, waitingSpec(state, app)) : [];
  const ended = dataOfEndedTasks(state, app, nowMs);
  const isHostAway = hostData.some(({ why }) => why !== "doesNotFit") || ended.some(({ waitMs }) => waitMs !== undefined);
  // If all waiting instances must run on the agents that hold their volumes, omit the causes about offers. Offers from other
  // agents would not help these instances.
  const isPinned = (): boolean =>
    operations.length > 0 || data.some(({ volume }) => volume !== undefined) || !hasUnpinnedInstance(state, app);
  const others = isHostAway || (waitsForOffers && isPinned()) ? queued.filter((cause) => !isWaitingForOffers(cause)) : queued;
  return [
    ...operations,
    ...data.filter(({ why }) => why === "missing"),
    ...unconfirmed(state, app),
    ...waiting,
    ...lifecycleCauses(state, app),
    ...instanceCauses(state, app, nowMs),
    ...data.filter(({ why }) => why !== "missing"),
    ...hostData,
    ...sidecarCauses(state, waitingSpec(state, app), waitsForOffers),
    ...others,
    ...ended,
    ...(others.some(isWaitingForOffers) ? volumePlacementCauses(state, waitingSpec(state, app)) : []),
    ...outdated(state, app),
    ...evacuationCauses(state, app, waitsForOffers, nowMs),
    ...moveCauses(state, app, nowMs),
    ...(operations.length > 0 ? [] : delayCauses(state, app)),
    ...sizeCauses(state, app),
    ...divergedCauses(state, app),
  ];
}

function unconfirmed({ missing, instances }: MarathonState, app: App): CauseData[] {
  const affected = instances.ofApp(app.id).filter((instance) => unconfirmedSinceMs(missing, instance) !== undefined);
  const [first] = affected;
  if (!first?.agent) return [];
  const { agentId, host } = first.agent;
  const agents = new Set(affected.map(({ agent }) => agent?.agentId)).size;
  const sinceMs = unconfirmedSinceMs(missing, first) ?? 0;
  const awaitsAdoption = missing.awaited?.has(agentId) || undefined;
  return [
    {
      kind: "unconfirmed",
      instances: affected.length,
      agentId,
      host,
      agents,
      sinceMs,
      removalPause: missing.removalPause,
      awaitsAdoption,
    },
  ];
}

function moveCauses({ moves }: MarathonState, app: App, nowMs: number): CauseData[] {
  const isRecentFailure = ({ appId, status, sinceMs }: MoveRecord): boolean =>
    status === "failed" && appId === app.id && nowMs - sinceMs < recentFailureMs;
  const move = moves.active.get(app.id) ?? [...moves.all.values()].findLast(isRecentFailure);
  if (!move) return [];
  const { from, to, status, reason, message } = move;
  return [{ kind: "rebalancing", from: from.host, to: to.host, status, reason, message }];
}

/** The maximum number of evacuated agents to list. */
const maxEvacuated = 5;

function evacuationCauses(state: MarathonState, app: App, waitsForOffers: boolean, nowMs: number): CauseData[] {
  const evacuations = [...state.evacuations.values()];
  const causes = evacuations
    .filter(({ instanceIds }) => instanceIds.has(app.id))
    .flatMap((evacuation) =>
      describeEvacuation({ state, nowMs }, evacuation, app.id).map(({ instances, host, method, status }): CauseData => {
        return { kind: "evacuating", instances, agentId: evacuation.agentId, host, method, status };
      }),
    );
  if (causes.length > 0 || !waitsForOffers || evacuations.length === 0) return causes.slice(0, maxEvacuated);
  return [{ kind: "agentsEvacuated", agentIds: evacuations.slice(0, maxEvacuated).map(({ agentId }) => agentId) }];
}

/** Reports instances of an outdated version, which remain when a deployment is canceled without a rollback. */
function outdated(state: MarathonState, app: App): CauseData[] {
  if (state.deployments.hasApp(app.id)) return [];
  const instances = state.instances.countWhere(app.id, (one) => counts(one) && one.condition === "Running" && !isNew(app, one));
  return instances > 0 ? [{ kind: "outdated", instances, appId: app.id }] : [];
}

/**
 * Returns the definition whose instances are waiting for an offer. While an update is paused, this may be the definition from
 * before the update.
 */
export function waitingSpec({ queue }: MarathonState, app: App): App {
  return queue.get(app.id)?.specs?.[0] ?? app;
}

function isWaitingForOffers({ kind }: CauseData): boolean {
  return kind === "noOffers" || kind === "offersDoNotFit";
}

/** Whether any waiting instance could start on an arbitrary agent. */
function hasUnpinnedInstance({ instances }: MarathonState, app: App): boolean {
  return !isResident(app) || instances.countWhere(app.id, (one) => isScheduled(one) && !one.reservation) > 0;
}

function waitsFor(state: MarathonState, app: App, deployment: Deployment): CauseData[] {
  const { plan, stepIndex, open, paused } = deployment;
  const promotesItself = pauseSeconds(state, app.id) !== undefined;
  if (paused.has(app.id)) return [{ kind: "waitsForPromotion", deploymentId: plan.id, appId: app.id, promotesItself }];
  const isLater = !open.has(app.id) && isBusyWith(deployment, app.id);
  if (!isLater) return [];
  const blockers = firstOf(open.values(), maxBlockers).map(({ app: appId, action }): Blocker => {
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

/** Does not copy the remaining items, because a list of apps needs the blockers once for each of thousands of apps. */
function firstOf<T>(items: Iterable<T>, count: number): T[] {
  const first: T[] = [];
  for (const item of items) if (first.push(item) === count) break;
  return first;
}

/** A dependency on a group counts as a dependency on everything in it. */
function dependsOn(app: App, id: string): boolean {
  return app.dependencies.some((dependency) => id === dependency || id.startsWith(`${dependency}/`));
}

function goodOf(instances: readonly Instance[], app: App | undefined): Instance[] {
  return instances.filter((instance) => counts(instance) && isHealthy(instance, (app?.healthChecks.length ?? 0) > 0));
}

/** Returns the problems of instances that have been launched. */
function instanceCauses(state: MarathonState, app: App, nowMs: number): CauseData[] {
  const instances = state.instances.ofApp(app.id);
  const causes: CauseData[] = [];
  const isShort = goodOf(instances, app).length < instancesOf(state, app) - endedOf(state, app);
  const mayRun = new Set(instances.filter(isUnreachable).map(({ task }) => task?.id));
  const isReported = ({ atMs, taskId }: TasksFail): boolean => !mayRun.has(taskId) && (isShort || nowMs - atMs < recentFailureMs);
  const hasEnded = hasFailed(state, app) || (app.instances > 0 && endedOf(state, app) === app.instances);
  if (!hasEnded) causes.push(...failureOf(state, app, nowMs).filter(isReported));
  // A job run reports its preemptions itself, from its stored tasks.
  const preemption = state.root.apps.has(app.id) ? state.preemptions.get(app.id) : undefined;
  if (preemption) {
    const { instanceId, taskId, host, message, atMs } = preemption;
    const isWaiting = state.instances.get(instanceId)?.task?.id === taskId;
    if (isWaiting || nowMs - atMs < recentFailureMs) causes.push({ kind: "preempted", taskId, host, message, atMs });
  }
  const running = instances.filter(({ condition }) => condition === "Running");
  const unhealthy = running.filter(({ healthy }) => healthy === false);
  if (unhealthy.length > 0)
    causes.push({ kind: "unhealthy", instances: unhealthy.length, ...healthFailure(state, app, unhealthy) });
  const unknown = app.healthChecks.length === 0 ? [] : running.filter(({ healthy }) => healthy === undefined);
  if (unknown.length > 0)
    causes.push({
      kind: "healthUnknown",
      instances: unknown.length,
      delaySeconds: app.healthChecks.find(isMesosLevel)?.delaySeconds || undefined,
      ...unknownHealthDetails(state, unknown, nowMs),
    });
  causes.push(...heldBack(running), ...beforeKill(instances), ...draining(state, instances), ...ending(state, instances));
  const notReady = running.filter((instance) => isAwaited(state, instance) || pendingReadinessOf(state, instance.id).length > 0);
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
      progress: starting.map(({ task }) => task?.progress).find((one) => one && nowMs - one.atMs < 60_000)?.text,
      sinceMs: earliest(starting.map(({ sinceMs }) => sinceMs)),
      leftMs: Math.max(0, earliest(starting.map((instance) => overdueAtMs(instance, state.config, nowMs))) - nowMs),
    });
  const lost = instances.filter((instance) => isUnreachable(instance) && !instance.reservation);
  if (lost.length > 0)
    causes.push({ kind: "unreachable", instances: lost.length, host: lost[0]?.agent?.host, leftMs: replacedInMs(lost, nowMs) });
  return [...causes, ...dataOutsideVolumes(state, app)];
}

function heldBack(running: readonly Instance[]): CauseData[] {
  const held = running.flatMap(({ task, agent }) =>
    task?.heldBack === undefined ? [] : [{ taskId: task.id, host: agent?.host ?? "", message: task.heldBack }],
  );
  const [first] = held;
  return first === undefined ? [] : [{ kind: "heldBack", instances: held.length, ...first }];
}

function beforeKill(instances: readonly Instance[]): CauseData[] {
  const busy = instances.filter(isRunningBeforeKill);
  const [first] = busy;
  if (!first) return [];
  return [{ kind: "beforeKill", instances: busy.length, host: first.agent?.host ?? "", message: first.task?.message ?? "" }];
}

function draining(state: MarathonState, instances: readonly Instance[]): CauseData[] {
  const drains = instances.flatMap(({ id }) => state.kills.draining.get(id) ?? []);
  const [first] = drains;
  return first ? [{ kind: "draining", instances: drains.length, watchers: holdersOf(state, first), untilMs: first.untilMs }] : [];
}

function ending({ kills }: MarathonState, instances: readonly Instance[]): CauseData[] {
  const leaving = instances.filter(
    (instance) => isStopping(instance) && !kills.draining.has(instance.id) && !isRunningBeforeKill(instance),
  );
  const [first] = leaving;
  if (!first) return [];
  const { host = "", agentId = "" } = first.agent ?? {};
  return [{ kind: "ending", instances: leaving.length, host, agentId }];
}

/** Whether the instance's `beforeKill` command is running. */
function isRunningBeforeKill({ condition, task }: Instance): boolean {
  return condition === "Killing" && reportsBeforeKillRunning(task?.message);
}

/** Avoids `Math.min(...times)`, because the list may exceed the argument limit of a call. */
function earliest(times: readonly number[]): number {
  return times.reduce((first, atMs) => Math.min(first, atMs), Number.POSITIVE_INFINITY);
}

/** Describes one instance of unknown health, preferably one that has failed a check during its grace period. */
function unknownHealthDetails(
  { health }: MarathonState,
  unknown: readonly Instance[],
  nowMs: number,
): Partial<CauseOf<"healthUnknown">> {
  const shown = unknown.find(({ id }) => health.excused.has(id)) ?? unknown[0];
  const excused = shown && health.excused.get(shown.id);
  return {
    taskId: shown?.task?.id,
    agentId: shown?.agent?.agentId,
    failure: excused?.cause,
    graceLeftMs: excused && Math.max(0, excused.untilMs - nowMs),
  };
}

function replacedInMs(lost: readonly Instance[], nowMs: number): number | undefined {
  const times = lost.flatMap(({ condition, task, unreachableStrategy: strategy }) =>
    condition !== "Unreachable" || strategy === "disabled" || task?.unreachableSinceMs === undefined
      ? []
      : [task.unreachableSinceMs + strategy.inactiveAfterSeconds * 1000],
  );
  return times.length === 0 ? undefined : Math.max(0, earliest(times) - nowMs);
}

/**
 * Returns the app's last task failure as a cause. A failure of an older configuration is ignored, because it says nothing about
 * the current configuration. The one exception is a `beforeKill` command that failed recently, which is reported for any
 * configuration.
 */
function failureOf({ failures, failureReasons, versions }: MarathonState, app: App, nowMs: number): TasksFail[] {
  const failure = failures.get(app.id);
  const failed = failure?.version === app.version ? app : failure && versions.get(app.id)?.get(failure.version);
  if (failure === undefined) return [];
  const isBeforeKillFailure =
    reportsBeforeKillFailure(failure.message) && nowMs - Date.parse(failure.timestamp) < recentFailureMs;
  if (!isBeforeKillFailure && failed?.versionInfo.lastConfigChangeAt !== app.versionInfo.lastConfigChangeAt) return [];
  const { state, message, host, taskId, slaveId, timestamp } = failure;
  const reason = failureReasons.get(app.id);
  return [{ kind: "tasksFail", state, reason, message, host, taskId, agentId: slaveId, atMs: Date.parse(timestamp) }];
}

/** The output of a command is only in the task's log. */
function healthFailure(state: MarathonState, app: App, unhealthy: readonly Instance[]): Partial<CauseOf<"unhealthy">> {
  const shown = unhealthy.find((instance) => failureCause(state, instance) !== undefined);
  const isCommand = app.healthChecks.some(({ protocol }) => protocol === "COMMAND");
  return {
    failure: shown && failureCause(state, shown),
    ...(isCommand && { taskId: shown?.task?.id, agentId: shown?.agent?.agentId }),
  };
}

function readinessFailure({ health }: MarathonState, notReady: readonly Instance[]): string | undefined {
  const results = notReady.flatMap(({ id }) => [...(health.readiness.get(id)?.values() ?? [])]);
  return results.find(({ ready }) => !ready)?.problem;
}

/** Returns the reasons why instances without a task are not launched. */
function queueCauses(state: MarathonState, app: App, nowMs: number): CauseData[] {
  const entry = state.queue.get(app.id);
  const places = app.onEveryAgent ? coverageCauses(state, app, nowMs) : undefined;
  const causes: CauseData[] = [];
  if (!state.isSubscribed && (entry?.scheduled || state.instances.tallyOf(app.id).leaving > 0))
    causes.push({ kind: "notConnected" });
  if (!entry?.scheduled) return [...causes, ...(places?.length ? places : [{ kind: "nothingToLaunch" } as const])];
  if (entry.launchable === 0 && !places)
    causes.push({
      kind: "atOverCapacity",
      launched: state.instances.countWhere(app.id, usesCapacity),
      most: maxConcurrentInstances(app),
    });
  const leftMs = delayLeftMs(entry, app, nowMs);
  const backoff = validBackoff(entry, app, nowMs);
  if (backoff && leftMs > 0) causes.push({ kind: "backingOff", leftMs, delayMs: backoff.delayMs, failures: backoff.failures });
  const lacking = unavailableSecrets(state, app);
  if (lacking) causes.push(lacking);
  if (needsContent(app, state.config.restoringContent)) causes.push({ kind: "waitsForContent" });
  const obstacle = volumeObstacle(state, app);
  // `dataCauses` reports a lost volume.
  if (obstacle && obstacle.why !== "lost") causes.push({ kind: "namedVolume", ...obstacle });
  if (launchTokensLeft(state, app.role) <= 0) causes.push({ kind: "noLaunchTokens" });
  if (causes.length > 0) return causes;
  if (places) return places;
  if (entry.stats.processed > 0) return [{ kind: "offersDoNotFit" }];
  const { revive, config } = state;
  const reviveInMs = revive.due.has(app.role) ? revive.lastAtMs + config.minReviveOffersIntervalMs - nowMs : 0;
  return [reviveInMs > 0 ? { kind: "asksSoon", leftMs: reviveInMs } : { kind: "noOffers", role: app.role }];
}
