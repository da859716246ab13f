import { revertChange } from "../runspec/root.ts";
import { log, type Moment, type Turn } from "../turn.ts";
import type { Sliced } from "../slices.ts";
import type { DeploymentPlan } from "./deployment.ts";
import { deadlineSeconds } from "./deployment-times.ts";
import { provenChange } from "./proven.ts";
import { cancelDeployment } from "./run-deployments.ts";
import { editAtOnce, type RootUpdate, type UpdateOptions, updateRoot } from "./update-root.ts";

/** Everything is to be as it was before a change, whatever else has changed since. */
export function takeBack(now: Moment, plan: DeploymentPlan, by: UpdateOptions["by"], because: string): Sliced<RootUpdate> {
  const edit = editAtOnce((draft) => revertChange(draft, provenChange(plan, draft.version)));
  return updateRoot(now, edit, { by, force: true, returnsBecause: because });
}

/**
 * Ends a deployment that was not done in time. Its apps go back to what they were; those that it has created have nothing to go back to, and
 * stay, so that somebody can see what is wrong with them.
 * @returns what does it, once it is prepared
 */
export function* endOverdue(now: Moment, deploymentId: string): Sliced<(turn: Turn) => void> {
  const deployment = now.state.deployments.get(deploymentId);
  if (!deployment) return () => {};
  const { plan } = deployment;
  const because = `it was not done within ${deadlineSeconds(plan)} s`;
  const apps = Object.fromEntries(Object.entries(plan.change.apps).filter(([, { before }]) => before !== null));
  const update =
    Object.keys(apps).length > 0
      ? yield* takeBack(now, { ...plan, change: { ...plan.change, apps } }, "marathon", because)
      : undefined;
  return (turn) => {
    const returned = update?.make(turn);
    const left = turn.state.deployments.get(deploymentId);
    if (left) cancelDeployment(turn, left, because);
    if (returned?.ok === false)
      log(turn, "error", `What deployment ${deploymentId} has changed can't be taken back: ${returned.error.kind}`);
  };
}
