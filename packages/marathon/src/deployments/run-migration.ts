/** Runs an app with the lifecycle `once`. Only a deployment or replaced data starts its instance, and only when no other instance is left. */
import { ok } from "@mesolite/base";
import { requestKill } from "../instances/kill-service.ts";
import { expungeInstance } from "../instances/update-instance.ts";
import { hasLiveTask, type Instance, isNew, isUnreachable } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { scheduleInstances } from "../scaling/scale-app.ts";
import { completionOf, endedOf, hasFailed } from "../state/completions.ts";
import { sized } from "../state/coverage.ts";
import { stoppedDependency, withDependencies } from "../state/due-migrations.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { putCompletion, releaseDependants, repeatMigration } from "../versions/record-completion.ts";
import { backUpForMigration } from "./back-up-for-migration.ts";
import { needOf } from "./start-early.ts";

/** Nothing notifies a migration of a dependency that is not in its deployment. */
const dependencyPollMs = 500;

/** @returns whether the deployment may continue */
export function runMigration(turn: Turn, app: App): boolean {
  const { state } = turn;
  const isRepeated = state.dueMigrations.has(app.id);
  // A rollback has accepted the definition without running it.
  if (isRepeated && completionOf(state, app)?.complete) repeatMigration(turn, app);
  stopUnwanted(turn, app);
  if (hasFailed(state, app) && isOptional(state, app)) putCompletion(turn, app, { complete: 1, failed: 0, skipped: "optional" });
  if (endedOf(state, app) > 0) return !hasFailed(state, app);
  if (state.instances.countOf(app.id) > 0 || stoppedDependency(state, app)) return false;
  const isReady = awaitedDependency(state, app) === undefined;
  const saved = isReady && !isRepeated ? backUpForMigration(turn, app) : ok(isReady);
  if (!saved.ok)
    putCompletion(turn, app, { failed: 1, message: `It did not start, because the backup before it failed: ${saved.error}` });
  else if (saved.value) scheduleInstances(turn, app, 1);
  else setTimer(turn, `steady/${app.id}`, turn.nowMs + dependencyPollMs, { kind: "steadyCheck", appId: app.id });
  return false;
}

/**
 * Accepts a definition without running it, as in a rollback.
 * @returns whether the run of any other definition has stopped
 */
export function skipMigration(turn: Turn, app: App): boolean {
  const { instances } = turn.state;
  const { complete = 0, failed = 0 } = completionOf(turn.state, app) ?? {};
  const isRunning = instances.countWhere(app.id, (one) => isWanted(turn.state, app, one) && hasLiveTask(one)) > 0;
  if (complete + failed === 0 && !isRunning) putCompletion(turn, app, { complete: 1, skipped: "notRun" });
  stopUnwanted(turn, app);
  return isRunning || instances.ofApp(app.id).every(isUnreachable);
}

/** Nothing waits for a migration that has been removed or scaled to 0. */
export function dropIfRemoved(turn: Turn, appId: string): void {
  if (!turn.state.dueMigrations.has(appId)) return;
  const app = turn.state.root.apps.get(appId);
  if (app?.lifecycle !== "once" || app.instances === 0) releaseDependants(turn, appId);
}

/** Without a deployment, a running task may finish, but a task starts only for replaced data. */
export function settleMigration(turn: Turn, app: App): void {
  const { state } = turn;
  if (state.dueMigrations.has(app.id)) return void runMigration(turn, app);
  const isRunning = state.instances.countWhere(app.id, (one) => isNew(app, one) && hasLiveTask(one)) > 0;
  if (endedOf(state, app) < app.instances && !isRunning)
    putCompletion(turn, app, { failed: 1, message: completionOf(state, app)?.message ?? "Its deployment was cancelled" });
  stopUnwanted(turn, app);
}

function isWanted(state: MarathonState, app: App, instance: Instance): boolean {
  return instance.goal === "Running" && isNew(app, instance) && endedOf(state, app) < app.instances;
}

/** Unlike `retire`, this keeps an unreachable instance, which blocks the next run until its task is known to have stopped. */
export function stopUnwanted(turn: Turn, app: App): void {
  for (const instance of turn.state.instances.ofApp(app.id)) {
    if (isWanted(turn.state, app, instance)) continue;
    if (!hasLiveTask(instance)) expungeInstance(turn, instance);
    else if (!isUnreachable(instance)) requestKill(turn, instance.id);
  }
}

function isOptional({ root }: MarathonState, { id }: App): boolean {
  const dependants = [...root.apps.values()].filter(({ dependencies }) => dependencies.includes(id));
  return dependants.length > 0 && dependants.every(({ dependencyOptions }) => dependencyOptions?.[id]?.required === false);
}

/** Returns a dependency that has no usable instance. The order of a deployment covers only the apps that it changes. */
export function awaitedDependency(state: MarathonState, app: App): string | undefined {
  // A migration of replaced data is not part of the deployment that starts its database again.
  const below = state.dueMigrations.has(app.id) ? withDependencies(state.root, app) : [];
  const starting = below.flatMap((one) => unusableDependency(state, one) ?? []).find((id) => state.deployments.hasApp(id));
  return stoppedDependency(state, app)?.id ?? unusableDependency(state, app) ?? starting;
}

function unusableDependency(state: MarathonState, app: App): string | undefined {
  return app.dependencies.find((id) => {
    const dependency = state.root.apps.get(id);
    if (!dependency || app.dependencyOptions?.[id]?.required === false || sized(state, dependency).instances === 0) return false;
    const { running, healthy } = state.instances.tallyOf(id);
    if (needOf(app, id).until === "started") return running === 0;
    return dependency.lifecycle === "once" || (dependency.healthChecks.length > 0 ? healthy : running) === 0;
  });
}
