/** Adds the apps to a change that have to run again because of it, although their own definition is the same. */
import { hasLiveTask, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { isSameConfig } from "../runspec/app/same-config.ts";
import { wantedBy } from "../runspec/dependency-graph.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import type { RootDraft } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { endedOf, hasFailed } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { asVersion } from "./rollback-target.ts";

/**
 * @param named the apps that the request defines
 * @returns the migrations that the deployment has to run or wait for
 */
export function* addImpliedRestarts(state: MarathonState, draft: RootDraft, named: readonly string[]): Sliced<Set<string>> {
  const { version, before } = draft;
  const view = { apps: draft.apps.whole, groups: draft.groups.whole };
  const isRenewed = (app: App): boolean => app.versionInfo.lastConfigChangeAt === version;
  const renewed = new Set(named.flatMap((id) => view.apps.get(id) ?? []).filter(isRenewed));
  const restart = (app: App): void => {
    if (isRenewed(app) || app.instances === 0) return;
    const next = { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } };
    draft.apps.set(app.id, next);
    renewed.add(next);
  };
  const awaited = new Set<string>();
  for (const app of yield* migrationsBelow(view, before.apps, renewed)) {
    if (isRenewed(app) || !isUnfinished(state, app)) restart(app);
    else {
      // A migration in progress is neither interrupted nor repeated. The new deployment takes it over.
      draft.apps.set(app.id, asVersion(app, version));
      awaited.add(app.id);
    }
  }
  for (const id of named) {
    const app = view.apps.get(id);
    if (app && app === before.apps.get(id) && hasFailed(state, app) && !draft.scaledManually.has(id)) restart(app);
  }
  const followers = renewed.size > 0 && before.tally.dependants > 0 ? yield* followersOf(view.apps) : undefined;
  for (const app of renewed) {
    if (app.lifecycle === "once") awaited.add(app.id);
    for (const id of followers?.get(app.id) ?? []) restart(view.apps.get(id)!);
    yield 0.01;
  }
  return awaited;
}

function isUnfinished(state: MarathonState, app: App): boolean {
  if (app.instances === 0 || endedOf(state, app) > 0) return false;
  return state.deployments.hasApp(app.id) || state.instances.countWhere(app.id, (one) => isNew(app, one) && hasLiveTask(one)) > 0;
}

/** Returns the migrations that changed apps depend on, directly or through other migrations. A mere restart is not a change. */
function* migrationsBelow(
  root: Pick<RootDraft["before"], "apps" | "groups">,
  previous: ReadonlyMap<string, App>,
  renewed: ReadonlySet<App>,
): Sliced<ReadonlySet<App>> {
  const targets = new Set<string>();
  for (const app of renewed) {
    const [old, ids] = [previous.get(app.id), wantedBy(root, app)];
    if (ids.length > 0 && !(old && isSameConfig(old, app))) for (const id of ids) targets.add(id);
    yield ids.length > 0 ? 0.5 : 0.02;
  }
  const found = new Set<App>();
  let byGroup: ReadonlyMap<string, readonly App[]> | undefined;
  for (const id of targets) {
    const apps = root.groups.has(id) ? (byGroup ??= yield* migrationsByGroup(root.apps)).get(id) : [root.apps.get(id)];
    for (const app of apps ?? []) {
      if (app?.lifecycle !== "once" || found.has(app)) continue;
      found.add(app);
      for (const next of wantedBy(root, app)) targets.add(next);
    }
    yield 0.01;
  }
  return found;
}

/** Returns the migrations below each group, at any depth. */
function* migrationsByGroup(apps: ReadonlyMap<string, App>): Sliced<ReadonlyMap<string, readonly App[]>> {
  const found = new Map<string, App[]>();
  for (const app of apps.values()) {
    if (app.lifecycle === "once") for (const id of ancestorsOf(app.id)) if (!found.get(id)?.push(app)) found.set(id, [app]);
    yield 0.01;
  }
  return found;
}

/** Returns, by app ID, the apps that restart with it. */
function* followersOf(apps: ReadonlyMap<string, App>): Sliced<ReadonlyMap<string, ReadonlySet<string>>> {
  const followers = new Map<string, Set<string>>();
  for (const { id, dependencyOptions } of apps.values()) {
    if (!dependencyOptions) continue;
    for (const [other, { restart }] of Object.entries(dependencyOptions))
      if (restart) followers.set(other, (followers.get(other) ?? new Set<string>()).add(id));
    yield 0.02;
  }
  return followers;
}
