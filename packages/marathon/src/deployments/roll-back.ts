import { err, ok, type Result } from "@mesolite/base";
import type { DeploymentPlan } from "../model/deployment.ts";
import type { CancelReason } from "../outbox/deployment-events.ts";
import type { Refusal } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { putApp, revertChange, type RootChange, type RootDraft } from "../runspec/root.ts";
import { claimsOf, sharesClaims } from "../runspec/service/claims.ts";
import { rivalClaimants } from "../runspec/service/rival-claimants.ts";
import { claimKeyOf, outsideGroupsOf } from "../runspec/service/service-definition.ts";
import { withoutClaims } from "../runspec/service/without-claims.ts";
import type { Sliced } from "../slices.ts";
import { log, type ReadContext, type Turn } from "../turn.ts";
import { healthOf } from "../versions/version-health.ts";
import { deadlineSeconds } from "./deployment-timers.ts";
import { holdersOfPending, restoreSecrets } from "./restore-secrets.ts";
import { asVersion, lastPromoted, lastWorking, previousWorking } from "./rollback-target.ts";
import { cancelDeployment } from "./run-deployments.ts";
import { type Edit, synchronousEdit, nextVersion, type RootUpdate, type UpdateOptions, updateRoot } from "./update-root.ts";

const rolledBack: CancelReason = { code: "rolledBack", message: "rolled back on request" };

type Requester = UpdateOptions["by"];

/**
 * Rolls back all apps of a deployment at a client's request. Apps that the deployment created are removed, but their volumes are
 * retained.
 */
export function rollBackDeployment(now: ReadContext, plan: DeploymentPlan, by: Requester): Sliced<RootUpdate> {
  const target = (id: string, version: string): App | null =>
    (plan.isReturn ? undefined : lastWorking(now, plan, id, version)) ?? lastPromoted(plan, id);
  return revert(now, plan, target, by, rolledBack);
}

/**
 * Rolls back or cancels a deployment that has missed its deadline. Some apps have no working definition to return to, for example
 * because the deployment created them. These apps are left unchanged, so that the operator can inspect them.
 * @returns a function that applies the prepared change
 */
export function* prepareOverdueRollback(now: ReadContext, deploymentId: string): Sliced<(turn: Turn) => void> {
  const deployment = now.state.deployments.get(deploymentId);
  if (!deployment) return () => {};
  const { plan } = deployment;
  const reason: CancelReason = {
    code: "deadlineExceeded",
    message: `the deployment did not finish within ${deadlineSeconds(plan)} s`,
  };
  const target = (id: string, version: string): App | undefined => {
    const { before, after } = plan.change.apps[id] ?? {};
    return before && !after ? before : lastWorking(now, plan, id, version);
  };
  const canRollBack =
    Object.keys(plan.change.apps).some((id) => target(id, plan.version)) ||
    holdersOfPending(now.state, now.state.root.apps, [plan.id]).length > 0;
  const update = canRollBack ? yield* revert(now, plan, target, "marathon", reason) : undefined;
  return (turn) => {
    const result = update?.make(turn);
    if (result?.ok !== false && update) return;
    cancelIfActive(turn, deploymentId, reason);
    if (result?.ok === false) log(turn, "error", `Cannot roll back deployment ${deploymentId}: ${result.error.kind}`);
  };
}

/** @param target returns the definition to roll an app back to; null removes the app, and undefined leaves it unchanged */
export function* revert(
  now: ReadContext,
  plan: DeploymentPlan,
  target: (appId: string, version: string) => App | null | undefined,
  by: Requester,
  reason: CancelReason,
): Sliced<RootUpdate> {
  const edit: Edit = function* (draft) {
    const apps: Record<string, RootChange["apps"][string]> = {};
    for (const [id, { after }] of Object.entries(plan.change.apps)) {
      const before = target(id, draft.version);
      if (before !== undefined) apps[id] = { before, after };
      yield 0.2;
    }
    revertChange(draft, { ...plan.change, apps });
    if (by === "marathon") yield* releaseTakenClaims(draft, apps);
    restoreSecrets(now.state, draft, [plan.id]);
    return ok(undefined);
  };
  const { prepared, make } = yield* updateRoot(now, edit, { by, force: true, returnsBecause: reason });
  return {
    prepared,
    make: (turn) => {
      const result = make(turn);
      // A rollback normally conflicts with the deployment, because both change the same apps, and the conflict cancels the
      // deployment. If the rollback changes no app, there is no conflict, so cancel the deployment explicitly.
      if (result.ok) cancelIfActive(turn, plan.id, reason);
      return result;
    },
  };
}

/**
 * While a deployment runs, another app may claim a host or port that the deployment released. An automatic rollback must neither
 * fail nor take that traffic, so it restores the definition without the claim.
 */
function* releaseTakenClaims(draft: RootDraft, reverted: RootChange["apps"]): Sliced<void> {
  const { apps } = draft.before;
  for (const { before: app } of Object.values(reverted)) {
    if (!app) continue;
    const isRival = (id: string): boolean => reverted[id] === undefined && !sharesClaims(app, apps.get(id)!);
    const current = apps.get(app.id);
    const released = withoutClaims(app, (claim) => {
      const key = claimKeyOf(claim.value);
      const restored = outsideGroupsOf((current && claimsOf(current).get(key)) ?? [], claim);
      return restored !== undefined && rivalClaimants(draft.before, restored.value).some(isRival);
    });
    if (released !== app) putApp(draft, asVersion(released, draft.version));
    yield 0.05;
  }
}

export function cancelIfActive(turn: Turn, deploymentId: string, reason: CancelReason): void {
  const deployment = turn.state.deployments.get(deploymentId);
  if (deployment) cancelDeployment(turn, deployment, reason);
}

/**
 * Rolls back one app. If the app is part of a deployment with other apps, the deployment continues for the other apps.
 * @param wanted a stored version to return to; by default the last one that worked
 */
export function rollBackApp(
  now: ReadContext,
  id: string,
  wanted: App | undefined,
  by: Requester,
): Result<Sliced<RootUpdate>, Refusal> {
  const { state } = now;
  const version = nextVersion(now);
  const plan = state.deployments.ofApp(id).at(-1)?.plan;
  // The other apps of the deployment must not continue without their migration.
  if (plan && !plan.isReturn && state.root.apps.get(id)?.lifecycle === "once") return ok(rollBackDeployment(now, plan, by));
  const target = wanted ? ok(asVersion(wanted, version)) : defaultTarget(now, id, plan, version);
  if (!target.ok) return err({ kind: "conflict", message: target.error });
  const { value: app } = target;
  const created = Object.entries(plan?.change.groups ?? {}).filter(([, { before }]) => before === null);
  // A version that never worked is deployed like any other change, with its canaries and its deadline.
  const isUnproven = wanted !== undefined && healthOf(state, wanted) === "never";
  const edit = synchronousEdit((draft) => {
    if (app) putApp(draft, app);
    else revertChange(draft, { apps: { [id]: { before: null, after: null } }, groups: Object.fromEntries(created) });
    if (plan && !isUnproven) restoreSecrets(state, draft, [plan.id]);
  });
  return ok(
    updateRoot(now, edit, {
      by,
      force: true,
      detaches: true,
      returnsBecause: isUnproven ? undefined : rolledBack,
    }),
  );
}

/**
 * Returns the definition to roll back to if the client names no version. The result is null if the deployment in progress created
 * the app, which means that the rollback removes the app.
 */
function defaultTarget(now: ReadContext, id: string, plan: DeploymentPlan | undefined, version: string): Result<App | null> {
  const app = now.state.root.apps.get(id);
  const choose = `To choose a version, run "mesolite versions ${id}" and "mesolite rollback ${id} --to VERSION"`;
  if (plan?.isReturn) return err(`A rollback of ${id} is already in progress. ${choose}`);
  const before = plan?.change.apps[id]?.before;
  if (before === null || (before && !app)) return ok(before);
  const duringDeployment = plan && lastWorking(now, plan, id, version);
  const isChange = duringDeployment && duringDeployment.version !== app?.version;
  const target = isChange ? duringDeployment : app && previousWorking(now, app, version);
  return target ? ok(target) : err(`${id} has no earlier version that was healthy. ${choose}`);
}
