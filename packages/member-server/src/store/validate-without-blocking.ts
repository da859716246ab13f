import { setImmediate as nextTurn } from "node:timers/promises";
import type { Result } from "@mesolite/base";
import { type ClusterState, validateClusterStateInSteps } from "@mesolite/membership";

/** Validates a cluster state, and yields to the event loop between the steps. A small state takes only one step. */
export async function validateWithoutBlocking(value: unknown): Promise<Result<ClusterState>> {
  const steps = validateClusterStateInSteps(value);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value;
    await nextTurn();
  }
}
