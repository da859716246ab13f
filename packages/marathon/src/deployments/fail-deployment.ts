/** Ends a deployment whose migration or copy has failed, so that the previous version keeps serving. */
import { type Deployment, isBusyWith, migrationsOf, previousOf } from "../model/deployment.ts";
import { hasLiveTask, isNew } from "../model/instance.ts";
import type { CancelReason } from "../outbox/deployment-events.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import type { App } from "../runspec/app/app.ts";
import { wantedBy } from "../runspec/dependency-graph.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import type { Sliced } from "../slices.ts";
import { completionOf, endedOf } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { appsOfCopy, copyFailureOf, pendingCopies } from "../state/release-copies.ts";
import { log, type ReadContext, type Turn } from "../turn.ts";
import { putCompletion } from "../versions/record-completion.ts";
import { failsDeployment } from "./actions.ts";
import { deadlineSeconds } from "./deployment-timers.ts";
import { holdersOfPending } from "./restore-secrets.ts";
import { cancelIfActive, prepareOverdueRollback, revert } from "./roll-back.ts";
import { lastWorking } from "./rollback-target.ts";

export function failedAppOf(state: MarathonState, deploymentId: string): App | undefined {
  const { open, plan } = state.deployments.get(deploymentId) ?? {};
  const failed = [...(open?.values() ?? [])].find((action) => plan && failsDeployment(state, plan, action));
  return failed && state.root.apps.get(failed.app);
}

/**
 * Prepares the rollback of a deployment that has a failed app or has missed its deadline.
 * @returns a function that applies the prepared change
 */
export function* prepareFailure(now: ReadContext, deploymentId: string): Sliced<(turn: Turn) => void> {
  const { state } = now;
  const deployment = state.deployments.get(deploymentId);
  if (!deployment) return () => {};
  const { plan } = deployment;
  const failed = failedAppOf(state, deploymentId);
  const seconds = deadlineSeconds(plan);
  const copyFailure = copyFailureOf(state, plan);
  if (!failed && copyFailure === undefined && seconds === undefined) return () => {};
  const migrations = migrationsOf(plan).flatMap((id) => state.root.apps.get(id) ?? []);
  const unfinished = migrations.filter((app) => endedOf(state, app) === 0);
  if (!failed && unfinished.length === 0 && !plan.copies) return yield* prepareOverdueRollback(now, deploymentId);
  const reason: CancelReason = failed
    ? { code: "taskFailed", message: `${failed.id} failed: ${completionOf(state, failed)?.message}` }
    : copyFailure !== undefined
      ? { code: "stepFailed", message: copyFailure }
      : { code: "deadlineExceeded", message: `the deployment did not finish within ${seconds} s` };
  const target = targetsOf(now, deployment, migrations);
  const canRollBack =
    Object.keys(plan.change.apps).some((id) => target(id, plan.version) !== undefined) ||
    holdersOfPending(state, state.root.apps, [plan.id]).length > 0;
  const update = canRollBack ? yield* revert(now, plan, target, "marathon", reason) : undefined;
  return (turn) => {
    const result = update?.make(turn);
    // The deployment stays, because without it the new version would start although its migration has failed.
    if (result?.ok === false) return log(turn, "error", `Cannot roll back deployment ${deploymentId}: ${result.error.kind}`);
    cancelIfActive(turn, deploymentId, reason);
    for (const app of failed ? [] : unfinished)
      if (state.root.apps.get(app.id) === app && endedOf(state, app) === 0)
        putCompletion(turn, app, { failed: 1, message: `It was stopped, because ${reason.message}` });
  };
}

/** The resulting function returns null to remove an app, and undefined to leave it unchanged. */
function targetsOf(
  now: ReadContext,
  deployment: Deployment,
  migrations: readonly App[],
): (appId: string, version: string) => App | null | undefined {
  const { state } = now;
  const { plan, open } = deployment;
  const below = new Set(migrations.map(({ id }) => id));
  for (const id of below) {
    const app = state.root.apps.get(id);
    for (const next of app ? wantedBy(state.root, app) : []) below.add(next);
  }
  const hasRemovals = Object.values(plan.change.apps).some(({ after }) => !after);
  const uncopied = new Set(pendingCopies(state, plan).flatMap(appsOfCopy));
  return (id, version) => {
    const [before, after] = [previousOf(plan, id), plan.change.apps[id]?.after];
    if (!after) return before;
    if (uncopied.has(id)) return plan.change.apps[id]?.before;
    const isBusy = isBusyWith(deployment, id);
    const hasRun = completionOf(state, after) ?? state.instances.ofApp(id).some((one) => isNew(after, one) && hasLiveTask(one));
    if (isBusy && !open.has(id) && !hasRun) return before;
    // A migration stays, with its outcome and logs. So does its database, whose old version may not read the files any more.
    if (after.lifecycle === "once") return undefined;
    const isDependency = [id, ...ancestorsOf(id)].some((one) => below.has(one));
    // A new app may have taken the ports or the volume of a removed app, which now returns.
    if (!before) return hasRemovals ? null : undefined;
    if (isDependency && !isBusy && !mobilityOf(after).isStateless) return undefined;
    return lastWorking(now, plan, id, version) ?? before;
  };
}
