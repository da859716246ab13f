import { ok } from "@mesolite/base";
import { restoreSecrets } from "../deployments/restore-secrets.ts";
import type { Edit, RootUpdate } from "../deployments/update-root.ts";
import type { DeploymentStep } from "../model/deployment.ts";
import { counts, isNew } from "../model/instance.ts";
import type { Requester } from "../permissions/conceal.ts";
import type { App } from "../runspec/app/app.ts";
import { exclusiveVolumeNames } from "../runspec/app/external-volumes.ts";
import { namedMountsOf, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { hasSameLiveSettings, isSameConfig } from "../runspec/app/same-config.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import { ensureGroup, putApp, type RootDraft } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { hasFailed } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { KeptRelease } from "../state/release-state.ts";
import type { ReadContext } from "../turn.ts";
import { updateWithReleases } from "./record-releases.ts";
import { movedSince, withClusterNetwork } from "./with-cluster-network.ts";
import { withCurrentData } from "./with-current-data.ts";

/**
 * Returns a group to one of its releases in one deployment, which takes over the apps of any deployment in progress.
 * @param removesFirst by default, the apps that the release lacks serve until the others no longer need them
 */
export function rollBackGroup(now: ReadContext, target: KeptRelease, by: Requester, removesFirst: boolean): Sliced<RootUpdate> {
  const { state } = now;
  const { groupId, content } = target;
  const releases = state.releases.of(groupId);
  const later = releases.filter(({ number }) => number > target.number);
  const [countsNow, countsThen] = [definedCounts(releases, releases.at(-1) ?? target), definedCounts(releases, target)];
  const usedThen = new Set(content.apps.flatMap(volumeNamesOf));
  const moved = movedSince(target, later);
  const mounted = new Set<string>();
  const edit: Edit = function* (draft) {
    const restored = new Set(content.apps.map(({ id }) => id));
    for (const { id } of later.flatMap((release) => release.content.apps)) if (!restored.has(id)) draft.apps.delete(id);
    for (const released of content.apps) {
      const current = state.root.apps.get(released.id);
      // Scaling is not a release, so its result stays unless the releases differ in their counts.
      const keepsScale = current && countsNow.get(released.id) === countsThen.get(released.id);
      const scaled = keepsScale ? { ...released, instances: current.instances } : released;
      const app = withCurrentData(state, withClusterNetwork(scaled, moved, groupId), usedThen);
      putApp(draft, versioned(state, app, released, draft.version));
      for (const name of volumeNamesOf(app)) mounted.add(name);
      yield 1;
    }
    restoreGroups(draft, target, later);
    const stopped = state.deployments.ofApps(Object.keys(draft.apps.changes())).map(({ plan }) => plan.id);
    restoreSecrets(state, draft, stopped);
    return ok(undefined);
  };
  return updateWithReleases(now, edit, {
    by,
    force: true,
    detaches: true,
    returnsBecause: { code: "rolledBack", message: "rolled back on request" },
    reorder: (steps) => (removesFirst ? steps : withRemovalsLast(steps, (id) => canStay(state, id, mounted))),
    groupIds: () => [groupId],
    restores: target,
  });
}

/** Returns the instance counts that a release was defined with. Those of a rollback may come from scaling. */
function definedCounts(releases: readonly KeptRelease[], { restores, content }: KeptRelease): ReadonlyMap<string, number> {
  const origin = releases.find(({ number }) => number === restores);
  return origin ? definedCounts(releases, origin) : new Map(content.apps.map(({ id, instances }) => [id, instances]));
}

/** Chooses the configuration version so that the instances that already run this definition stay. */
function versioned(state: MarathonState, app: App, released: App, version: string): App {
  const { id } = app;
  const current = state.root.apps.get(id);
  const runs = (one: App): boolean =>
    state.instances.countWhere(id, (instance) => counts(instance) && instance.condition === "Running" && isNew(one, instance)) >
    0;
  const stored = [released, ...(state.versions.get(id)?.values() ?? [])];
  const isMigrating = app.lifecycle === "once" && state.deployments.ofApp(id).length > 0;
  const candidates = isMigrating ? [released] : [...stored.filter(runs), current ?? released, released];
  const same = candidates.find((one) => isSameConfig(one, app) && !hasFailed(state, one));
  const lastConfigChangeAt = same?.versionInfo.lastConfigChangeAt ?? version;
  const isUnchanged = lastConfigChangeAt === current?.versionInfo.lastConfigChangeAt && hasSameLiveSettings(current, app);
  // A copy counts as a change, so the rollback takes the app out of its deployment.
  if (isUnchanged && state.deployments.ofApp(id).length > 0) return { ...current };
  return { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt } };
}

function restoreGroups(draft: RootDraft, { groupId, content }: KeptRelease, later: readonly KeptRelease[]): void {
  for (const { id, dependencies } of content.groups)
    draft.groups.set(id, { ...ensureGroup(draft, id), dependencies, version: draft.version });
  const added = new Set(later.flatMap((release) => release.content.groups.map(({ id }) => id)));
  const others = draft.groups.idsWithPrefix(`${groupId}/`).filter((id) => !added.has(id));
  const used = new Set([groupId, ...[...draft.apps.idsWithPrefix(`${groupId}/`), ...others].flatMap(ancestorsOf)]);
  for (const id of added) if (!used.has(id)) draft.groups.delete(id);
}

/** Whether a removed app is running, and holds no volume or port that a restored app may need. */
function canStay({ root, instances }: MarathonState, id: string, mounted: ReadonlySet<string>): boolean {
  const app = root.apps.get(id);
  if (!app || isResident(app) || instances.tallyOf(id).running === 0) return false;
  const mayHoldPorts =
    app.requirePorts ||
    app.container?.portMappings?.some(({ hostPort }) => hostPort) ||
    (app.container?.docker && app.portDefinitions?.length === 0);
  return (
    !mayHoldPorts &&
    exclusiveVolumeNames(app).length === 0 &&
    !namedMountsOf(app).some(({ name, isWritable }) => isWritable && mounted.has(name))
  );
}

function withRemovalsLast(steps: readonly DeploymentStep[], isLast: (id: string) => boolean): readonly DeploymentStep[] {
  const last = steps.flatMap(({ actions }) => actions.filter(({ action, app }) => action === "StopApplication" && isLast(app)));
  const others = steps.map((step) => ({ ...step, actions: step.actions.filter((action) => !last.includes(action)) }));
  return [...others, { actions: last }].filter(({ actions }) => actions.length > 0);
}
