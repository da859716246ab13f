import { err } from "@mesolite/base";
import type { RootUpdate } from "../deployments/update-root.ts";
import type { ApiResponse } from "../messages.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import type { Refusal } from "../refusal.ts";
import type { Sliced } from "../slices.ts";
import type { Turn } from "../turn.ts";
import { deploymentStarted, refusalResponse } from "./responses.ts";
import type { PreparedChange } from "./change-state.ts";

/** Returns the result of a change that was rejected before it started. */
export function refused(refusal: Refusal): PreparedChange {
  return { update: err(refusal), make: () => refusalResponse(refusal) };
}

/** Prepares an update of the root group. `respond` builds the response once the deployment has started. */
export function* prepareWithResponse(
  update: Sliced<RootUpdate>,
  respond: (plan: DeploymentPlan, turn: Turn) => ApiResponse = (plan) => deploymentStarted(plan),
): Sliced<PreparedChange> {
  const { prepared, make } = yield* update;
  return {
    update: prepared,
    make: (turn) => {
      const plan = make(turn);
      return plan.ok ? respond(plan.value, turn) : refusalResponse(plan.error);
    },
  };
}
