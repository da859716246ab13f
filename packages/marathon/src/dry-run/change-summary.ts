import type { AppPlan, GroupPlan, PlanWarning, WithoutText } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { conflictsOf, type PreparedUpdate } from "../deployments/update-root.ts";
import type { DeploymentStep } from "../model/deployment.ts";
import { counts, hasLiveTask, isNew, type Instance } from "../model/instance.ts";
import { downloadCommand } from "../model/left-files.ts";
import { capacityBounds } from "../model/replace.ts";
import { withheldPrivileges } from "../permissions/withheld-privileges.ts";
import { scheduleText } from "../runspec/app/app-schedule.ts";
import type { App } from "../runspec/app/app.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import type { GroupNode, RootChange } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { withoutEnded } from "../state/completions.ts";
import { continues, updateStrategyOf } from "../state/container-files.ts";
import { sized, shownApp } from "../state/coverage.ts";
import type { ReadContext } from "../turn.ts";
import { canariesOf } from "../versions/canaries.ts";
import { differencesBetween, differencesOf } from "./differences.ts";
import { addedVolumes, sizeChanges, unusedData, volumeChanges, deletionsByApp } from "./volume-changes.ts";
import { warningsOf } from "./warnings.ts";

/** The effects of a change that Marathon can determine without querying the master. */
export interface ChangeSummary {
  readonly steps: readonly DeploymentStep[];
  /**
   * The deployments in progress that hold a lock on one of the affected apps. If there are any, the change is rejected unless it
   * is forced.
   */
  readonly lockedBy: readonly string[];
  readonly apps: readonly AppPlan[];
  readonly groups: readonly GroupPlan[];
}

export function* summarizeChange(
  now: ReadContext,
  { deployment: { plan }, after: root, removal }: PreparedUpdate,
): Sliced<ChangeSummary> {
  const { state } = now;
  const restarting = new Set(
    plan.steps.flatMap(({ actions }) => actions.filter(({ action }) => action === "RestartApplication").map(({ app }) => app)),
  );
  const apps: AppPlan[] = [];
  // Clients announce every volume in the plan of a removal as deleted, so the retained ones are left out.
  const deletions = removal && deletionsByApp(now, removal, plan.change);
  const isolated = new Set(plan.isolates?.map(({ appId }) => appId));
  const listed = new Set<string>();
  for (const [id, { before, after }] of Object.entries(plan.change.apps)) {
    const runsOnce = after?.lifecycle === "once" ? restarting.has(id) : undefined;
    const restarts = restarting.has(id) && before !== null;
    const canaries = restarts && after ? canariesOf(plan, sized(state, after)) : undefined;
    const { resized = [], unchanged = [] } = after ? sizeChanges(now, root, after, restarts) : {};
    // A named volume is listed only with its first user.
    const unlisted = resized.filter((volume) => !listed.has(volume.id) && listed.add(volume.id));
    const volumes = deletions ? (deletions.get(id) ?? []) : [...volumeChanges(now, before, after), ...unlisted];
    const added = before && after ? addedVolumes(now, before, after) : [];
    const copies = plan.copies?.flatMap(({ from: { appId, containerPath }, to, users }) =>
      users[0] === id ? { appId, containerPath, to } : [],
    );
    const replacesAll = restarts && canaries === undefined && !plan.isReturn && state.instances.countWhere(id, counts) > 0;
    const [known, withheld = []] = [before, after].map((app) => (app ? withheldPrivileges(state.config, root, app) : []));
    const ofPolicy = isSameJson(known, withheld) ? [] : withheld;
    const others = [...ofPolicy, ...(after && restarts ? leftData(now, after) : []), ...unusedData(now, id, added, volumes)];
    const warnings = after ? warningsOf(sized(state, after), root, { replacesAll, unchanged, before, others }) : [];
    apps.push({
      id,
      isPod: (after ?? before)?.pod && true,
      change: changeOf(before, after),
      differences: before && after ? differencesOf(before, after) : [],
      restarts,
      runsOnce,
      ...(after?.schedule && { schedule: scheduleText(after.schedule) }),
      stopsFirst: restarts && !runsOnce && after && stopsFirst(now, sized(state, after)) ? true : undefined,
      canary: canaries === undefined ? undefined : { ...after?.upgradeStrategy.canary, instances: canaries },
      volumes: volumes.length > 0 ? volumes : undefined,
      copies: copies?.length ? copies : undefined,
      isIsolatedLater: isolated.has(id) || undefined,
      addedVolumes: added.length > 0 ? added : undefined,
      ...(warnings.length > 0 && { warnings: warnings.map(({ text }) => text), warningDetails: warnings }),
      ...movesOf(
        state.instances.ofApp(id).filter((instance) => counts(instance) && hasLiveTask(instance)),
        after && runsOnce !== false ? withoutEnded(state, after.sidecar ? shownApp({ ...state, root }, after) : after) : null,
        restarts,
      ),
    });
    yield 0.2;
  }
  const groups = yield* groupPlans(plan.change);
  return { steps: plan.steps, lockedBy: conflictsOf(state, plan.change).map((conflict) => conflict.plan.id), apps, groups };
}

/** Names the first running task whose data outside volumes the new definition does not get. */
function leftData({ state }: ReadContext, app: App): WithoutText<PlanWarning>[] {
  for (const { task, ...instance } of state.instances.ofApp(app.id).filter(hasLiveTask))
    if (task?.layerData && !continues(state, app, { ...instance, dataPath: task.layerData }))
      return [{ code: "dataLeftBehind", path: task.layerData, command: downloadCommand(task.id, task.layerData) }];
  return [];
}

function stopsFirst({ state }: ReadContext, app: App): boolean {
  return capacityBounds(app.instances, updateStrategyOf(state, app), Infinity).minHealthy < app.instances;
}

function* groupPlans({ apps, groups }: RootChange): Sliced<readonly GroupPlan[]> {
  const withChangedApps = new Set<string>();
  for (const id of Object.keys(apps)) {
    for (const group of ancestorsOf(id)) withChangedApps.add(group);
    yield 0.01;
  }
  const found: GroupPlan[] = [];
  for (const [id, { before, after }] of Object.entries(groups)) {
    const change = changeOf(before, after);
    const differences = after ? differencesBetween(settingsOf(before), settingsOf(after)) : [];
    if (differences.length > 0 || (change !== "update" && !withChangedApps.has(id))) found.push({ id, change, differences });
    yield 0.01;
  }
  return found;
}

function settingsOf(group: GroupNode | null): Pick<GroupNode, "dependencies" | "enforceRole"> {
  return { dependencies: group?.dependencies ?? [], enforceRole: group?.enforceRole ?? false };
}

function changeOf<T>(before: T | null, after: T | null): AppPlan["change"] {
  return before === null ? "create" : after === null ? "remove" : "update";
}

function movesOf(present: readonly Instance[], app: App | null, restarts: boolean): Pick<AppPlan, "start" | "stop" | "keep"> {
  // The number of agents that match an `onEveryAgent` app is unknown here. Use the current instance count as a lower bound.
  const wanted = app?.onEveryAgent ? present.length : (app?.instances ?? 0);
  const usable = app && restarts ? present.filter((instance) => isNew(app, instance)).length : present.length;
  const keep = Math.min(wanted, usable);
  return { start: wanted - keep, stop: present.length - keep, keep };
}
