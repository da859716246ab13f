/** Relates migrations to the data below them, and to the services that wait for them after that data has been replaced. */
import type { App } from "../runspec/app/app.ts";
import { dataOf } from "../runspec/app/data-mounts.ts";
import { topGroupOf } from "../runspec/app/named-mounts.ts";
import { wantedBy } from "../runspec/dependency-graph.ts";
import { isWithin } from "../runspec/path-id.ts";
import { appsWithin, type Root } from "../runspec/root.ts";
import { hasFailed } from "./completions.ts";
import type { MarathonState } from "./marathon-state.ts";

/** Returns a migration and all apps that it depends on, directly or not. One team's data never stops another team's apps. */
export function withDependencies(root: Root, migration: App): readonly App[] {
  const found = new Set([migration]);
  for (const app of found)
    for (const id of wantedBy(root, app))
      for (const other of root.groups.has(id) ? appsWithin(root, id) : [root.apps.get(id)])
        if (other && topGroupOf(other.id) === topGroupOf(migration.id)) found.add(other);
  return [...found];
}

/** Returns an app below a due migration that a user has stopped. An app without data may have no instances by design. */
export function stoppedDependency({ root, projects, dueMigrations }: MarathonState, migration: App): App | undefined {
  if (!dueMigrations.has(migration.id)) return undefined;
  const stopped = withDependencies(root, migration).filter(
    (app) => app.instances === 0 && app.schedule === undefined && !app.onEveryAgent,
  );
  const hasData = (app: App): boolean => dataOf(app).some(({ isWritable }) => isWritable);
  return stopped.find(hasData) ?? stopped.find(({ id }) => projects.stopped.get(id));
}

/** Returns the migrations that are one of these apps, or depend on one. */
export function migrationsAbove(root: Root, appIds: readonly string[]): readonly App[] {
  const [ids, groups] = [new Set(appIds), new Set(appIds.map(topGroupOf))];
  return [...root.apps.values()]
    .filter(({ id, lifecycle, instances }) => lifecycle === "once" && instances > 0 && groups.has(topGroupOf(id)))
    .filter((app) => withDependencies(root, app).some(({ id }) => ids.has(id)));
}

/** Returns the first of the migrations that an app depends on directly. */
export function migrationAmong(root: Root, app: App, migrations: Iterable<string>): string | undefined {
  const wanted = wantedBy(root, app);
  for (const id of wanted.length > 0 ? migrations : [])
    if (id !== app.id && topGroupOf(id) === topGroupOf(app.id) && wanted.some((one) => isWithin(id, one))) return id;
  return undefined;
}

/** Returns the migration that must succeed before the next task starts. A run may have to repair the cause of its failure. */
export function awaitedMigration(state: MarathonState, spec: App): App | undefined {
  const { root, dueMigrations, backups } = state;
  const app = dueMigrations.size + backups.migrationsWithoutData.length > 0 ? root.apps.get(spec.runOf ?? spec.id) : undefined;
  const migration = app && root.apps.get(migrationAmong(root, app, [...dueMigrations, ...backups.migrationsWithoutData]) ?? "");
  return migration && spec.runOf !== undefined && hasFailed(state, migration) ? undefined : migration;
}

export function failedMigrationText(migration: string): string {
  return `the migration ${migration} has failed on the restored data. See "mesolite logs ${migration}", and retry with "mesolite restart ${migration}". To start without it, restore again with --skip-migrations`;
}
