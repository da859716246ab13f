import { err } from "@mesolite/base";
import type { RootUpdate } from "../deployments/update-root.ts";
import type { Answer } from "../messages.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import type { Refusal } from "../refusal.ts";
import type { Sliced } from "../slices.ts";
import type { Turn } from "../turn.ts";
import { deploymentStarted, refusalAnswer } from "./answers.ts";
import type { Finish } from "./change-state.ts";

/** A change that ends before it has begun. */
export function refused(refusal: Refusal): Finish {
  return { update: err(refusal), make: () => refusalAnswer(refusal) };
}

/** An update of the root, and what is answered when its deployment has started. */
export function* answered(
  update: Sliced<RootUpdate>,
  answer: (plan: DeploymentPlan, turn: Turn) => Answer = (plan) => deploymentStarted(plan),
): Sliced<Finish> {
  const { prepared, make } = yield* update;
  return {
    update: prepared,
    make: (turn) => {
      const plan = make(turn);
      return plan.ok ? answer(plan.value, turn) : refusalAnswer(plan.error);
    },
  };
}
