/** Restored or imported data may have an older schema, so its migrations run again before the services that depend on them. */
import { decommission } from "../instances/update-instance.ts";
import { getsOtherData, type VolumeOperationRecord } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { hasFailed } from "../state/completions.ts";
import { migrationAmong, migrationsAbove } from "../state/due-migrations.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { releaseDependants, repeatMigration } from "../versions/record-completion.ts";
import { usersOf } from "./volume-sets.ts";

type Operation = Pick<VolumeOperationRecord, "kind" | "sets" | "request" | "copiedFrom" | "isFill">;

/** Returns the migrations that mount the replaced data, or depend on an app that does. */
export function migrationsOfData(state: MarathonState, { kind, sets, copiedFrom, isFill }: Operation): readonly App[] {
  // A release runs its migrations itself.
  if ((kind !== "restore" && kind !== "import") || copiedFrom || isFill) return [];
  const replaced = sets.filter(({ parts }) => parts.some(getsOtherData));
  const users = usersOf(state, replaced).map(({ id }) => id);
  return migrationsAbove(state.root, users);
}

/** The services were rolled back after such a failure, and the restore is likely to undo what the migration has done. */
export function hasFailedInRelease(state: MarathonState, migration: App): boolean {
  return hasFailed(state, migration) && !state.dueMigrations.has(migration.id);
}

export function planMigrations(
  state: MarathonState,
  operation: Operation,
): Pick<VolumeOperationRecord, "migrations" | "dependants"> {
  const all = operation.request.skipMigrations ? [] : migrationsOfData(state, operation);
  const migrations = all.filter((app) => !hasFailedInRelease(state, app)).map(({ id }) => id);
  if (migrations.length === 0) return { migrations: undefined, dependants: undefined };
  const services = [...state.root.apps.values()].filter(
    (app) => app.lifecycle !== "once" && migrationAmong(state.root, app, migrations),
  );
  return { migrations, dependants: services.map(({ id }) => id) };
}

/** Called in the commit of the switch. */
export function repeatMigrations(turn: Turn, record: VolumeOperationRecord): void {
  for (const app of migrationsOfData(turn.state, record)) {
    if (record.request.skipMigrations) releaseDependants(turn, app.id);
    if (!record.migrations?.includes(app.id)) continue;
    // A run on a lost machine would block the next one forever.
    for (const instance of turn.state.instances.ofApp(app.id)) decommission(turn, instance);
    repeatMigration(turn, app);
  }
}
