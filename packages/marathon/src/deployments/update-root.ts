import { err, ok, type Result } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { passOnReplica } from "../instances/replica-records.ts";
import {
  affectedApps,
  beginDeployment,
  type DataStep,
  type Deployment,
  type DeploymentPlan,
  migrationsOf,
} from "../model/deployment.ts";
import { type CancelReason, planText } from "../outbox/deployment-events.ts";
import { errorResponseOf, invalid, type Refusal } from "../refusal.ts";
import type { Requester } from "../permissions/conceal.ts";
import { forbiddenChange } from "../permissions/forbidden-change.ts";
import { forbiddenNames } from "../permissions/forbidden-names.ts";
import { restoreHiddenValues } from "../permissions/hidden-values.ts";
import { accessOf } from "../permissions/permissions.ts";
import { forgetRemovedProjects } from "../volumes/forget-removed-projects.ts";
import { servicePortsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { withAutoscaledCount } from "../runspec/app/autoscale-settings.ts";
import { inCurrentFormat } from "../runspec/app/read-app.ts";
import { hasSameLiveSettings, isSameConfig } from "../runspec/app/same-config.ts";
import { assignServicePorts, type PortsInUse } from "../runspec/app/service-ports.ts";
import { groupByPath, violation, type Violation } from "../runspec/failure.ts";
import { parentId } from "../runspec/path-id.ts";
import { tallyAfter } from "../runspec/root-tally.ts";
import { changeOf, draftOf, type Root, type RootChange, type RootDraft, rootOf } from "../runspec/root.ts";
import { claimsOf, listenerKey } from "../runspec/service/claims.ts";
import { ReservedPorts } from "../runspec/service/reserved-ports.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import { msOfTimestamp, timestampOf } from "../runspec/timestamp.ts";
import { validateRoot } from "../runspec/validate-root.ts";
import type { Sliced } from "../slices.ts";
import { maxRunningDeployments } from "../state/launch-limits.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { hasSwitched, pendingCopies } from "../state/release-copies.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { inheritedRollouts } from "../versions/canaries.ts";
import { cancelVolumeOperation } from "../volume-operations/end-operation.ts";
import { type CopyRequest, planCopies, type PlannedCopy, startCopies } from "../volume-operations/plan-copies.ts";
import { type FillRequest, planFills, type PlannedFills } from "../volume-operations/plan-fills.ts";
import { validateMounts } from "../volumes/mount-conflicts.ts";
import { releaseRemovedApps, destroyedBy, type Removal, removalRefusal } from "../volumes/remove-volumes.ts";
import { validateResizes } from "../volumes/validate-resizes.ts";
import { deferIsolation, inheritedIsolation } from "./deferred-isolation.ts";
import { encodeUpdate, type EncodedUpdate } from "./encode-update.ts";
import { followCopies, interruptedCopies, interruptionRefusal } from "./follow-copies.ts";
import { addImpliedRestarts } from "./implied-restarts.ts";
import { keepDeployedVariables, type KeptVariables } from "./keep-deployed-variables.ts";
import { planDeployment } from "./plan.ts";
import { applyPolicyDefaults, keepRoles } from "./policy-defaults.ts";
import { cancelDeployment, detachApps, removeDeployment, startDeployment } from "./run-deployments.ts";
import { saveRoot } from "./save-root.ts";
import { planOfApps } from "./split-plan.ts";
import { unfinishedRestarts, withApps } from "./unfinished-restarts.ts";
import { validateLinks } from "./validate-links.ts";
import type { UploadChecks } from "../model/volume-report.ts";
import { recordUploadTerms } from "../volumes/upload-changes.ts";

export interface UpdateOptions {
  /** The caller whose permissions are checked. Changes that Marathon makes itself are not checked. */
  readonly by: (Requester & { readonly uploadChecks?: UploadChecks | undefined }) | "marathon";
  /** Cancels conflicting deployments instead of rejecting the update. */
  readonly force: boolean;
  readonly toKill?: DeploymentPlan["toKill"];
  /** Set if the request is an explicit delete. No other update destroys volumes. */
  readonly removal?: Removal;
  /** Set when the change is a rollback. */
  readonly returnsBecause?: CancelReason | undefined;
  /** Set when the request names an earlier version. Like a rollback, it runs no migration. */
  readonly isRestore?: boolean;
  /** If set, a conflicting deployment is not cancelled. Only the apps of this update are removed from that deployment. */
  readonly detaches?: true;
  /** Changes the order of the steps of a rollback or a stop. */
  readonly reorder?: (steps: DeploymentPlan["steps"]) => DeploymentPlan["steps"];
  /** Divides the changed apps into sets that each get their own deployment. */
  readonly partition?: (after: Root, appIds: readonly string[]) => readonly ReadonlySet<string>[];
  /** The volumes of instances whose data the deployment copies into named volumes. */
  readonly copies?: readonly CopyRequest[] | undefined;
  /** The project whose new volumes the deployment fills from the backups of another. */
  readonly fill?: FillRequest | undefined;
  /** The apps that the deployment isolates in a second step. */
  readonly isolateLater?: readonly string[] | undefined;
  /** A deployment that has finished its steps, and continues with this update. It has already run the migrations. */
  readonly secondStepOf?: Deployment;
}

/** Modifies a draft or rejects the request. A rejected edit has no effect. */
export type Edit = (draft: RootDraft) => Sliced<Result<void, Refusal>>;

/** Wraps an edit that changes only a few apps and therefore does not need to yield. */
export function synchronousEdit(edit: (draft: RootDraft) => void): Edit {
  // oxlint-disable-next-line require-yield -- The edit finishes within one slice.
  return function* (draft) {
    edit(draft);
    return ok(undefined);
  };
}

/** Returns the version for a new change: a timestamp later than all previous versions. */
export function nextVersion({ state, nowMs }: ReadContext): string {
  const lastMs = msOfTimestamp(state.root.version) ?? 0;
  return timestampOf(Math.max(nowMs, lastMs + 1));
}

/**
 * All changes to app definitions go through this function. It first prepares the change in short slices of work: it edits a
 * draft, assigns ports and versions, validates the result, plans the deployment and encodes the records. The returned `make`
 * function then atomically checks for conflicts, stores the change and starts the deployment. Only one update may be in progress,
 * so that the root group cannot change before `make` is called.
 */
export function* updateRoot(now: ReadContext, edit: Edit, options: UpdateOptions): Sliced<RootUpdate> {
  const prepared = yield* prepare(now, edit, options);
  const make = (turn: Turn): Result<DeploymentPlan, Refusal> => {
    const result = prepared.ok ? apply(turn, prepared.value, options) : prepared;
    if (!result.ok) {
      const { status, message } = errorResponseOf(result.error);
      // With ACLs, omit the error message: all subscribers receive this event, and the message may name an app that some of them
      // may not view.
      const reason = turn.state.config.acls ? `The change was rejected with status ${status}` : message;
      turn.publish("group_change_failed", { groupId: "/", version: nextVersion(turn), reason });
    }
    return result;
  };
  return { prepared, make };
}

/** A prepared update. Nothing changes until `make` is called. */
export interface RootUpdate {
  readonly prepared: Result<PreparedUpdate, Refusal>;
  readonly make: (turn: Turn) => Result<DeploymentPlan, Refusal>;
}

/** A validated and encoded update that is ready to be applied. */
export interface PreparedUpdate {
  readonly deployment: Deployment;
  readonly after: Root;
  readonly removal: Removal | undefined;
  readonly isRestore: boolean;
  readonly encoded: EncodedUpdate;
  /** The deployments that start in place of `deployment`, if the update is partitioned. */
  readonly parts: readonly EncodedDeployment[];
  readonly copies: readonly PlannedCopy[];
  /** The copies of other deployments that the update cancels. */
  readonly interrupted: readonly DataStep[];
  readonly filled: PlannedFills | undefined;
  /** The stored variables that a rollback does not return to their earlier values. */
  readonly keptVariables: KeptVariables["keptVariables"];
  readonly outdatedVariables: KeptVariables["outdatedVariables"];
}

interface EncodedDeployment {
  readonly deployment: Deployment;
  readonly bytes: Uint8Array;
}

function* prepare(now: ReadContext, edit: Edit, options: UpdateOptions): Sliced<Result<PreparedUpdate, Refusal>> {
  const { state } = now;
  const before = state.root;
  const draft = draftOf(before, nextVersion(now), state.config.newGroupEnforceRole === "top");
  // A copy can switch between two slices. `apply` notices that, because this list is older than the edit.
  const pending = [...state.deployments.values()].flatMap(({ plan }) => pendingCopies(state, plan));
  const edited = yield* edit(draft);
  if (!edited.ok) return edited;
  const unknown = yield* restoreHiddenValues(draft);
  const isBackward = options.returnsBecause !== undefined || options.isRestore === true;
  const variables = isBackward
    ? yield* keepDeployedVariables(state, draft, options.by === "marathon" ? undefined : options.by.variableValues)
    : { keptVariables: [], outdatedVariables: new Map() };
  yield* followCopies(state, draft, options.isRestore === true);
  const deferred = yield* deferIsolation(state, draft, options.isolateLater ?? []);
  const named = newApps(draft).map(({ id }) => id);
  yield* keepAutoscaledCounts(draft);
  const reserved = new ReservedPorts(state.config, state.services.watchers);
  const ports = yield* assignPorts(state, draft, reserved);
  yield* keepRoles(state, draft);
  yield* setVersions(before, draft);
  const migrations = isBackward || options.secondStepOf ? [] : yield* addImpliedRestarts(state, draft, named);
  yield* applyPolicyDefaults(state, draft, options.by !== "marathon");
  yield* deriveClaims(draft);
  const diff = changeOf(draft);
  const changed = Object.keys(diff.apps).length / appsPerWorkUnit;
  yield changed;
  const after = rootOf(draft);
  yield changed;
  // A conflicting deployment may finish before this change is applied. That is harmless: the new deployment still takes over its
  // apps, and finds that they need no more work.
  const conflicting = conflictsOf(state, diff).filter((one) => one !== options.secondStepOf);
  const refusal =
    options.by === "marathon"
      ? undefined
      : forbiddenChange(state, options.by, { ...diff, named, cancelled: options.force && !options.detaches ? conflicting : [] });
  if (refusal) return err(refusal);
  yield changed;
  const access = options.by === "marathon" ? undefined : accessOf(state, options.by);
  const violations = groupByPath([
    ...unknown,
    ...ports,
    ...(yield* validateRoot(before, after, diff, newApps(draft), state.config, reserved, access)),
  ]);
  if (violations.length > 0) return err(invalid(violations));
  const conflicts = access ? [...validateLinks(state, after, diff), ...(yield* validateMounts(state, after, diff))] : [];
  if (conflicts.length > 0) return err(invalid(groupByPath(conflicts)));
  // A rollback must not fail because of a size, so a volume keeps its size if necessary.
  const unfit = options.returnsBecause === undefined ? yield* validateResizes(state, after, diff) : [];
  if (unfit.length > 0) return err(invalid(groupByPath(unfit)));
  const taken = options.by === "marathon" ? undefined : yield* forbiddenNames(state, options.by, diff);
  if (taken) return err(taken);
  const interrupted = interruptedCopies(pending, conflicting, diff, options.detaches === true);
  const needed = interruptionRefusal(interrupted, after);
  if (needed) return err(needed);
  const planned = options.by === "marathon" ? ok([]) : yield* planCopies(now, after, options.copies ?? [], options.by);
  if (!planned.ok) return planned;
  const copies = planned.value;
  const fill = options.fill && options.by !== "marathon" ? yield* planFills(now, after, options.fill, options.by) : ok(undefined);
  if (!fill.ok) return fill;
  const filled = fill.value;
  const isolates = [...deferred, ...(isBackward || options.detaches ? [] : inheritedIsolation(conflicting, diff))];
  const restarting = unfinishedRestarts(conflicting, after);
  // A new deployment normally finishes the rolling updates that it interrupts. A rollback finishes them only for the apps that the
  // rollback itself changes. Rollbacks do not pause for canaries, so including another app would replace all of its instances
  // without a promotion.
  const unfinished =
    options.detaches || options.returnsBecause !== undefined
      ? new Set([...restarting].filter((id) => diff.apps[id]))
      : restarting;
  yield unfinished.size / appsPerWorkUnit;
  const change = withApps(diff, unfinished, after);
  yield unfinished.size / appsPerWorkUnit;
  const isOldMigration = (id: string): boolean => isBackward && diff.apps[id]?.after?.lifecycle === "once";
  const mustRestart = new Set([...unfinished, ...migrations].filter((id) => !isOldMigration(id)));
  const principal = options.by === "marathon" ? options.secondStepOf?.plan.principal : options.by.principal;
  const forward = {
    ...planDeployment(options.secondStepOf?.plan.id ?? state.random.uuid(), after, change, options.toKill ?? {}, mustRestart),
    ...(principal !== undefined && { principal }),
    ...(copies.length > 0 && { copies: copies.map(({ copy }) => copy) }),
    ...(filled && filled.fills.length > 0 && { fills: filled.fills }),
    ...(isolates.length > 0 && { isolates }),
  };
  const steps = options.reorder?.(forward.steps) ?? forward.steps;
  const plan: DeploymentPlan =
    options.returnsBecause === undefined
      ? { ...forward, steps, ...inheritedRollouts(state, conflicting, change) }
      : { ...forward, steps, isReturn: true };
  const affected = affectedApps(plan).length / appsPerWorkUnit;
  yield affected;
  const deployment = beginDeployment(plan);
  yield affected;
  const { removal, by } = options;
  const obstacle = removal?.withVolumes && by !== "marathon" && removalRefusal(state, by, removal, change);
  if (obstacle) return err(obstacle);
  const update = { deployment, after, removal, isRestore: options.isRestore === true, copies, filled, interrupted, ...variables };
  if (now.isDryRun) return ok({ ...update, encoded: emptyEncoding, parts: [] });
  planText(plan); // Serialize the plan now, so that the deployment's events find the text in the cache.
  yield affected;
  const parts = yield* partsOf(state, plan, options.partition?.(after, affectedApps(plan)) ?? []);
  return ok({ ...update, parts, encoded: yield* encodeUpdate(plan, state) });
}

/**
 * Splits a plan into one deployment per set of apps. The first deployment keeps the ID of the whole plan. Returns an empty list
 * if there would be only one deployment, or more than `--max_running_deployments`.
 */
function* partsOf(
  state: MarathonState,
  whole: DeploymentPlan,
  sets: readonly ReadonlySet<string>[],
): Sliced<EncodedDeployment[]> {
  const parts: EncodedDeployment[] = [];
  if (whole.copies ?? whole.fills ?? whole.isolates) return parts; // These steps can span the sets.
  if (sets.length < 2 || sets.length > maxRunningDeployments(state)) return parts;
  for (const appIds of sets) {
    const plan = planOfApps(whole, appIds, parts.length === 0 ? whole.id : state.random.uuid());
    parts.push({ deployment: beginDeployment(plan), bytes: encodeUtf8(JSON.stringify(plan)) });
    yield appIds.size + affectedApps(whole).length / appsPerWorkUnit;
  }
  return parts;
}

/**
 * In loops that do very little for each app, this many apps count as one unit of work. After a fixed number of units, the slice
 * ends and other events are handled.
 */
const appsPerWorkUnit = 100;

const emptyEncoding: EncodedUpdate = {
  apps: [],
  evicted: new Map(),
  rootVersion: new Uint8Array(),
  deployment: new Uint8Array(),
};

function apply(turn: Turn, prepared: PreparedUpdate, options: UpdateOptions): Result<DeploymentPlan, Refusal> {
  const { deployment, after, encoded, parts, removal } = prepared;
  const { plan } = deployment;
  const conflicting = conflictsOf(turn.state, plan.change);
  const refusal = checkLimits(turn, plan, conflicting, options);
  if (refusal) return err(refusal);
  const destroyed = removal ? destroyedBy(turn.state, removal, plan.change) : [];
  const switched = prepared.interrupted.find((copy) => hasSwitched(turn.state, copy));
  if (switched) return err({ kind: "conflict", message: `The copy to ${switched.to} has just finished. Try again` });
  for (const { copy } of prepared.copies) if (!after.apps.has(copy.from.appId)) passOnReplica(turn, copy);
  recordUploadTerms(turn, plan, options.by === "marathon" ? undefined : options.by.uploadChecks);
  saveRoot(turn, after, plan.change, encoded);
  for (const id of turn.state.dueMigrations) turn.touchedApps.add(id); // The change may start a stopped dependency.
  // Behind a migration, the deployment stops the removed apps, which also retains their volumes.
  if (removal || migrationsOf(plan).length === 0) releaseRemovedApps(turn, plan.change, destroyed, removal !== undefined);
  forgetRemovedProjects(turn, Object.keys(plan.change.apps).map(parentId));
  const reason: CancelReason = options.returnsBecause ?? { code: "superseded", message: "cancelled by a forced change" };
  if (options.secondStepOf) removeDeployment(turn, options.secondStepOf);
  for (const other of conflicting)
    if (other !== options.secondStepOf) (options.detaches ? detachApps : cancelDeployment)(turn, other, reason, plan);
  for (const { operationId } of prepared.interrupted) cancelVolumeOperation(turn, { id: operationId });
  startCopies(turn, [...prepared.copies.map(({ operation }) => operation), ...(prepared.filled?.operations ?? [])]);
  const fitsParts = parts.length > 0 && turn.state.deployments.size + parts.length <= maxRunningDeployments(turn.state);
  for (const part of fitsParts ? parts : [{ deployment, bytes: encoded.deployment }])
    startDeployment(turn, part.deployment, part.bytes);
  return ok(plan);
}

/** Returns the deployments that lock any app of this change. */
export function conflictsOf({ deployments }: MarathonState, { apps }: RootChange): readonly Deployment[] {
  return deployments.ofApps(Object.keys(apps));
}

/** A team may run this share of the limit even if other teams have used it up. */
const guaranteedShare = 0.1;

function checkLimits(
  turn: Turn,
  plan: DeploymentPlan,
  conflicting: readonly Deployment[],
  { force, detaches }: UpdateOptions,
): Refusal | undefined {
  const { deployments } = turn.state;
  const limit = maxRunningDeployments(turn.state);
  if (conflicting.length > 0 && !force) return { kind: "locked", deployments: conflicting.map(({ plan: { id } }) => id) };
  if (conflicting.length > 0 && !detaches) return undefined; // It takes the slot of a deployment that it cancels.
  const teamOf = (one: DeploymentPlan): string | undefined => teamRoleOf(turn.state.config, affectedApps(one)[0] ?? "/");
  const hasUsedShare = (team: string | undefined): boolean => {
    let left = limit * guaranteedShare;
    for (const other of deployments.values())
      if (!conflicting.includes(other) && teamOf(other.plan) === team && --left <= 0) break;
    return left <= 0;
  };
  const isFull = deployments.size - conflicting.length >= limit && hasUsedShare(teamOf(plan));
  if (isFull) turn.state.counters["deployments.dismissed"]++;
  return isFull ? { kind: "tooManyDeployments", limit } : undefined;
}

/** Returns the apps that were written to the draft, even if they equal their current definition. */
function newApps({ apps }: RootDraft): readonly App[] {
  return Object.values(apps.changes()).flatMap(({ after }) => after ?? []);
}

function* keepAutoscaledCounts(draft: RootDraft): Sliced<void> {
  for (const app of newApps(draft)) {
    if (!app.autoscale || draft.scaledManually.has(app.id)) continue;
    draft.apps.set(app.id, withAutoscaledCount(app, draft.before.apps.get(app.id)));
    yield 0.1;
  }
}

/** Fills the cache of claims in slices, because the tally of the draft reads the claims of all changed apps in one step. */
function* deriveClaims(draft: RootDraft): Sliced<void> {
  for (const app of newApps(draft)) yield claimsOf(app).size / 5;
}

/** Assigns service ports to the apps that the draft adds or changes. */
function* assignPorts({ root, config, random }: MarathonState, draft: RootDraft, reserved: ReservedPorts): Sliced<Violation[]> {
  const open = newApps(draft).filter((app) => servicePortsOf(app).includes(0));
  if (open.length === 0) return [];
  yield* deriveClaims(draft);
  yield open.length / appsPerWorkUnit;
  const { servicePorts, claims } = tallyAfter(root.tally, changeOf(draft));
  yield open.length / appsPerWorkUnit;
  const assigned = new Set<number>();
  const taken: PortsInUse = {
    has: (port) => assigned.has(port) || servicePorts.has(port) || claims.has(listenerKey(port)) || reserved.has(port),
    add: (port) => assigned.add(port),
  };
  const range = { min: config.localPortMin, max: config.localPortMax };
  for (const app of open) {
    const result = assignServicePorts(app, root.apps.get(app.id), taken, range, random);
    if (!result.ok) return [violation("/portDefinitions", result.error)];
    draft.apps.set(app.id, result.value);
    yield 0.2;
  }
  return [];
}

/** Gives each changed app the draft's version. Unchanged apps and restored definitions keep their own version. */
function* setVersions(before: Root, draft: RootDraft): Sliced<void> {
  for (const app of newApps(draft)) {
    const old = before.apps.get(app.id);
    if (!old || app.version !== draft.version) continue;
    draft.apps.set(app.id, versioned(old, app, draft.version));
    yield 0.5;
  }
}

function versioned(old: App, app: App, version: string): App {
  if (app.versionInfo.lastConfigChangeAt === forcedRestart)
    return { ...app, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } };
  // In a rollback, the restored definition keeps its original configuration version.
  const configVersion = app.versionInfo.lastConfigChangeAt;
  if (configVersion !== version && configVersion !== old.versionInfo.lastConfigChangeAt) return app;
  // Restart the app only if its configuration really changed. Two definitions can also differ merely because different releases
  // stored them in different formats.
  if (!isSameConfig(old, app) && !isSameConfig(inCurrentFormat(old), inCurrentFormat(app))) return app;
  if (hasSameLiveSettings(old, app)) return old;
  return { ...app, versionInfo: { lastScalingAt: version, lastConfigChangeAt: old.versionInfo.lastConfigChangeAt } };
}

/** A sentinel for `lastConfigChangeAt` that forces all instances to be replaced although the definition is unchanged. */
const forcedRestart = "restart";

export function markRestart(app: App, version: string): App {
  return { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: forcedRestart } };
}
