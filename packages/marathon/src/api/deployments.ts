import type { Deployment as DeploymentJson } from "@mesolite/api";
import { pauseSeconds } from "../deployments/deployment-times.ts";
import { nextToPromote, promote } from "../deployments/promote.ts";
import { rollBackDeployment } from "../deployments/roll-back.ts";
import { cancelDeployment } from "../deployments/run-deployments.ts";
import { actionJson, affectedApps, affectedPods, type Deployment, isPaused, stepJson } from "../model/deployment.ts";
import type { Forbidden } from "../refusal.ts";
import { forbiddenMember, type Requester } from "../rights/conceal.ts";
import { forbidden, type Sees, viewOf } from "../rights/rights.ts";
import { absoluteId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { deploymentStarted, flag, json, refusalAnswer } from "./answers.ts";
import { readinessResults } from "./app-info.ts";
import { answered, refused } from "./change-answers.ts";
import type { Change, Read, Write } from "./request.ts";
import { waitsFor } from "./waits-for.ts";

/** `?embed=waitsFor` asks for what Marathon's own clients don't know: strict ones refuse unknown keys. */
export const listDeployments: Read = (state, _params, request) => {
  const tellsWhy = request.query["embed"]?.includes("waitsFor") === true;
  const sees = viewOf(state, request);
  const deployments = [...state.deployments.values()].filter(({ plan }) => affectedApps(plan).some(sees));
  return json(
    deployments.map((deployment): DeploymentJson => ({
      ...deploymentJson(state, deployment, sees),
      ...(tellsWhy &&
        ({
          isPaused: isPaused(deployment),
          promotesItself: isPaused(deployment) && [...deployment.paused].every((id) => pauseSeconds(state, id) !== undefined),
          isRollback: deployment.plan.isReturn === true,
          pausedApps: [...deployment.paused].filter(sees),
          waitsFor: waitsFor(state, deployment, sees),
        } satisfies Partial<DeploymentJson>)),
    })),
  );
};

/** Of a deployment that changes more than somebody may see, what he may. */
function deploymentJson(state: MarathonState, { plan, stepIndex }: Deployment, sees: Sees): DeploymentJson {
  const steps = state.config.acls
    ? plan.steps.map(({ actions }) => ({ actions: actions.filter(({ app }) => sees(app)) }))
    : plan.steps;
  const actions = steps[stepIndex]?.actions ?? [];
  const pods = affectedPods(plan).filter(sees);
  return {
    id: plan.id,
    version: plan.version,
    affectedApps: affectedApps(plan).filter((id) => sees(id) && !pods.includes(id)),
    affectedPods: pods,
    steps: steps.map(stepJson),
    currentActions: actions.map((action) => ({
      ...actionJson(action),
      readinessCheckResults: readinessResults(state, action.app),
    })),
    currentStep: stepIndex + 1,
    totalSteps: plan.steps.length,
  };
}

/** With `force` the deployment is only dropped; without, a new one takes back what it has changed. */
export const deleteDeployment: Change = function* (now, [id = ""], request) {
  const deployment = now.state.deployments.get(id);
  if (!deployment) return refused({ kind: "deploymentNotFound", id });
  if (flag(request.query, "force")) {
    const refusal = forbiddenToSteer(now.state, request, deployment);
    if (refusal) return refused(refusal);
    return {
      make: (turn) => {
        cancelDeployment(turn, deployment, { code: "cancelled", message: "cancelled by a request" });
        return { status: 202 };
      },
    };
  }
  return yield* answered(rollBackDeployment(now, deployment.plan, request));
};

/** Promotes the canaries of the app that `?app=` names, or else those of the current step. Apache Marathon has no such route. */
export const promoteDeployment: Write = (turn, [id = ""], request) => {
  const { state } = turn;
  const deployment = state.deployments.get(id);
  if (!deployment) return refusalAnswer({ kind: "deploymentNotFound", id });
  const named = request.query["app"]?.[0];
  const appId = named === undefined ? undefined : absoluteId(named);
  const refusal =
    appId === undefined ? forbiddenToSteer(state, request, deployment) : forbidden(state, request, "update_apps", appId);
  if (refusal) return refusalAnswer(refusal);
  if (appId !== undefined && !deployment.plan.change.apps[appId])
    return refusalAnswer({ kind: "notFound", message: `Deployment ${id} does not change '${appId}'` });
  promote(turn, deployment, appId === undefined ? nextToPromote(deployment) : [appId]);
  return deploymentStarted(deployment.plan);
};

/** Whoever has a deployment end or go on needs the right to change each of its apps. */
function forbiddenToSteer(state: MarathonState, requester: Requester, { plan }: Deployment): Forbidden | undefined {
  for (const app of affectedApps(plan)) {
    const refusal = forbiddenMember(state, requester, "update_apps", app);
    if (refusal) return refusal;
  }
  return undefined;
}
