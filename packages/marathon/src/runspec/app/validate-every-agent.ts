import { isComposeService } from "@mesolite/base";
import type { App } from "./app.ts";
import { violation, type Violation } from "../failure.ts";
import { isResident } from "./resident.ts";

/** Rejects settings that conflict with running one independent instance on every matching agent. */
export function validateEveryAgent(app: App): Violation[] {
  if (!app.onEveryAgent) return [];
  const found = app.constraints.flatMap((constraint, i) =>
    dependsOnOtherInstances(constraint) ? [violation(`/constraints(${i})`, unsupportedConstraintMessage(constraint))] : [],
  );
  if (app.instances !== 1) found.push(notScalable);
  if (app.spread?.length) found.push(violation("/spread", "cannot be combined with onEveryAgent"));
  if (app.instanceNumbers) found.push(violation("/instanceNumbers", "cannot be combined with onEveryAgent"));
  // The image of a Compose service decides whether it has volumes.
  if (isResident(app) && !isComposeService(app))
    found.push(violation("/container/volumes", "persistent volumes cannot be combined with onEveryAgent; use hostPath instead"));
  return found;
}

export const notScalable = violation(
  "/instances",
  "cannot be combined with onEveryAgent, which runs one instance per matching agent. Omit instances, and select the agents with constraints",
);

/**
 * Whether a constraint depends on the placement of other instances. A UNIQUE constraint on the host name does not count, because
 * `onEveryAgent` already implies it.
 */
function dependsOnOtherInstances([field = "", operator = "", value]: readonly string[]): boolean {
  if (operator === "UNIQUE") return field !== "hostname" && field !== "@hostname";
  return operator === "GROUP_BY" || operator === "MAX_PER" || (operator === "CLUSTER" && !value);
}

function unsupportedConstraintMessage([, operator = ""]: readonly string[]): string {
  return `${operator} depends on other instances and cannot be combined with onEveryAgent; use LIKE, UNLIKE, IS, or CLUSTER with a value`;
}
