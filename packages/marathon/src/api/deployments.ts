import type { Deployment as DeploymentJson } from "@mesolite/api";
import { pauseSeconds } from "../deployments/deployment-timers.ts";
import { interruptionRefusal } from "../deployments/follow-copies.ts";
import { nextToPromote, promote } from "../deployments/promote.ts";
import { rollBackDeployment } from "../deployments/roll-back.ts";
import { cancelDeployment } from "../deployments/run-deployments.ts";
import { actionJson, affectedApps, affectedPods, type Deployment, isPaused, stepJson } from "../model/deployment.ts";
import type { Forbidden } from "../refusal.ts";
import { forbiddenMember, type Requester } from "../permissions/conceal.ts";
import { forbidden, type CanView, viewOf } from "../permissions/permissions.ts";
import { canViewOutput } from "../permissions/agent-files.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { pendingCopies } from "../state/release-copies.ts";
import { deploymentStarted, flag, json, refusalResponse } from "./responses.ts";
import { readinessResults } from "./app-info.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { Change, Read, Write } from "./request.ts";
import { waitsFor } from "./waits-for.ts";

/**
 * Lists the deployments. Mesolite's additional fields are included only with `?embed=waitsFor`, because strict Marathon clients
 * reject unknown keys.
 */
export const listDeployments: Read = (state, _params, request) => {
  const embedsWaitsFor = request.query["embed"]?.includes("waitsFor") === true;
  const canView = viewOf(state, request);
  const deployments = [...state.deployments.values()].filter(({ plan }) => affectedApps(plan).some(canView));
  return json(
    deployments.map((deployment): DeploymentJson => ({
      ...deploymentJson(state, deployment, canView, canViewOutput(state, request)),
      ...(embedsWaitsFor &&
        ({
          isPaused: isPaused(deployment),
          promotesItself: isPaused(deployment) && [...deployment.paused].every((id) => pauseSeconds(state, id) !== undefined),
          isRollback: deployment.plan.isReturn === true,
          principal: deployment.plan.principal,
          pausedApps: [...deployment.paused].filter(canView),
          waitsFor: waitsFor(state, deployment, canView),
        } satisfies Partial<DeploymentJson>)),
    })),
  );
};

/** Renders a deployment, omitting the apps that the caller may not view. */
function deploymentJson(
  state: MarathonState,
  { plan, stepIndex, open, early, lastSteps }: Deployment,
  canView: CanView,
  showsOutput: boolean,
): DeploymentJson {
  const steps = state.config.acls
    ? plan.steps.map(({ actions }) => ({ actions: actions.filter(({ app }) => canView(app)) }))
    : plan.steps;
  const ahead = [...early].filter((id) => canView(id) && lastSteps.get(id) !== stepIndex).flatMap((id) => open.get(id) ?? []);
  const actions = [...(steps[stepIndex]?.actions ?? []), ...ahead];
  const pods = affectedPods(plan).filter(canView);
  return {
    id: plan.id,
    version: plan.version,
    affectedApps: affectedApps(plan).filter((id) => canView(id) && !pods.includes(id)),
    affectedPods: pods,
    steps: steps.map(stepJson),
    currentActions: actions.map((action) => ({
      ...actionJson(action),
      readinessCheckResults: readinessResults(state, action.app, showsOutput),
    })),
    currentStep: stepIndex + 1,
    totalSteps: plan.steps.length,
  };
}

/** With `force`, cancels the deployment. Without it, starts a new deployment that rolls back the changes. */
export const deleteDeployment: Change = function* (now, [id = ""], request) {
  const deployment = now.state.deployments.get(id);
  if (!deployment) return refused({ kind: "deploymentNotFound", id });
  if (flag(request.query, "force")) {
    const refusal =
      forbiddenToControl(now.state, request, deployment) ??
      interruptionRefusal(pendingCopies(now.state, deployment.plan), now.state.root);
    if (refusal) return refused(refusal);
    return {
      make: (turn) => {
        cancelDeployment(turn, deployment, { code: "cancelled", message: "cancelled by a request" });
        return { status: 202 };
      },
    };
  }
  return yield* prepareWithResponse(rollBackDeployment(now, deployment.plan, request));
};

/**
 * Promotes the canaries of the app that is given in `?app=`. Without that parameter, promotes the canaries of the deployment's
 * current step. Apache Marathon has no such route.
 */
export const promoteDeployment: Write = (turn, [id = ""], request) => {
  const { state } = turn;
  const deployment = state.deployments.get(id);
  if (!deployment) return refusalResponse({ kind: "deploymentNotFound", id });
  const named = request.query["app"]?.[0];
  const appId = named === undefined ? undefined : absoluteId(named);
  const refusal =
    appId === undefined ? forbiddenToControl(state, request, deployment) : forbidden(state, request, "update_apps", appId);
  if (refusal) return refusalResponse(refusal);
  if (appId !== undefined && !deployment.plan.change.apps[appId])
    return refusalResponse({ kind: "notFound", message: `Deployment ${id} does not change '${appId}'` });
  promote(turn, deployment, appId === undefined ? nextToPromote(deployment) : [appId]);
  return deploymentStarted(deployment.plan);
};

/** Canceling or promoting a deployment requires permission to update every app in it. */
function forbiddenToControl(state: MarathonState, requester: Requester, { plan }: Deployment): Forbidden | undefined {
  for (const app of affectedApps(plan)) {
    const refusal = forbiddenMember(state, requester, "update_apps", app);
    if (refusal) return refusal;
  }
  return undefined;
}
