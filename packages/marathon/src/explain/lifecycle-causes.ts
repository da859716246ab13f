/** Explains the state of apps that run to completion. */
import type { Cause, WithoutText } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { awaitedDependency } from "../deployments/run-migration.ts";
import { isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { completionOf, endedOf, hasFailed } from "../state/completions.ts";
import { awaitedMigration, failedMigrationText } from "../state/due-migrations.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { migrationBackups } from "../state/volume-operation-state.ts";

export function lifecycleCauses(state: MarathonState, app: App): WithoutText<Cause>[] {
  const appId = app.id;
  const record = endedOf(state, app) > 0 ? completionOf(state, app) : undefined;
  if (record) {
    const { complete, failed, retries, skipped, atMs, message, host = "", taskId, agentId } = record;
    const failure = { kind: "tasksFail", state: "TASK_FAILED", message, host, taskId, agentId, atMs } as const;
    if (failed > 0) return [failure, { kind: "noRetryLeft", retries, appId }];
    return [{ kind: "complete", instances: complete, skipped, atMs, appId }, ...(skipped === "optional" ? [failure] : [])];
  }
  if (app.lifecycle !== "once" || !state.root.apps.has(appId)) return [];
  const [instance] = state.instances.ofApp(appId);
  if (instance && !isNew(app, instance)) return [{ kind: "migrating", waitsFor: "previousRun", appId }];
  if (instance) return instance.condition === "Running" ? [{ kind: "migrating", waitsFor: "exit", appId }] : [];
  if (migrationBackups(state, app.versionInfo.lastConfigChangeAt).some(({ finishedAtMs }) => finishedAtMs === undefined))
    return [{ kind: "migrating", waitsFor: "backup", appId }];
  const dependency =
    state.deployments.hasApp(appId) || state.dueMigrations.has(appId) ? awaitedDependency(state, app) : undefined;
  return dependency === undefined ? [] : [{ kind: "migrating", waitsFor: "dependency", dependency, appId }];
}

export function lifecycleText(
  cause: WithoutText<Extract<Cause, { kind: "complete" | "noRetryLeft" | "migrating" }>>,
  nowMs: number,
): string {
  const restart = `"mesolite restart ${cause.appId}"`;
  if (cause.kind === "noRetryLeft")
    return `${cause.retries > 0 ? `all retries (${cause.retries}) have failed` : "a failed task is not retried"}. Apply the definition again to start a new attempt`;
  if (cause.kind === "migrating")
    return {
      exit: `the migration has not exited yet. "mesolite logs ${cause.appId}" shows its output`,
      backup: 'the migration waits for a backup of its data. "mesolite volumes operations" shows the progress',
      previousRun: "the migration waits until its previous run has stopped",
      dependency: `the migration waits until ${cause.dependency} is running and healthy`,
    }[cause.waitsFor];
  if (cause.skipped === "notRun")
    return `the changes of all earlier runs remain, because rollbacks and scaling neither undo nor start a migration. ${restart} runs this version`;
  if (cause.skipped === "optional") return `failed, but no app requires it. ${restart} runs it again`;
  return `${cause.instances > 1 ? `${cause.instances} instances ` : ""}completed ${spanText(nowMs - cause.atMs)} ago`;
}

type WaitsForMigration = WithoutText<Extract<Cause, { kind: "waitsForMigration" }>>;

export function migrationCauses(state: MarathonState, app: App): WaitsForMigration[] {
  const migration = app.instances > 0 ? awaitedMigration(state, app) : undefined;
  return migration ? [{ kind: "waitsForMigration", migration: migration.id, hasFailed: hasFailed(state, migration) }] : [];
}

export function migrationText(cause: WaitsForMigration): string {
  const { migration } = cause;
  return cause.hasFailed
    ? failedMigrationText(migration)
    : `waiting until the migration ${migration} has run on the restored data`;
}
