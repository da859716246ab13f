import type { App } from "./app.ts";
import { violation, type Violation } from "../failure.ts";
import { isResident } from "./resident.ts";

/** What contradicts one instance on each agent that matches, whatever the others do. */
export function validateEveryAgent(app: App): Violation[] {
  if (!app.onEveryAgent) return [];
  const found = app.constraints.flatMap((constraint, i) =>
    looksAtOthers(constraint) ? [violation(`/constraints(${i})`, onlyAgents(constraint))] : [],
  );
  if (app.instances !== 1) found.push(notScalable);
  if (app.spread) found.push(violation("/spread", "cannot be combined with onEveryAgent"));
  if (app.instanceNumbers) found.push(violation("/instanceNumbers", "cannot be combined with onEveryAgent"));
  if (isResident(app))
    found.push(violation("/container/volumes", "persistent volumes cannot be combined with onEveryAgent; use hostPath instead"));
  return found;
}

export const notScalable = violation(
  "/instances",
  "cannot be combined with onEveryAgent, which runs one instance per matching agent; omit it and select the agents with constraints",
);

/** Whether an agent matches may not depend on where other instances are. That each has its host goes without saying. */
function looksAtOthers([field = "", operator = "", value]: readonly string[]): boolean {
  if (operator === "UNIQUE") return field !== "hostname" && field !== "@hostname";
  return operator === "GROUP_BY" || operator === "MAX_PER" || (operator === "CLUSTER" && !value);
}

function onlyAgents([, operator = ""]: readonly string[]): string {
  return `${operator} depends on other instances and cannot be combined with onEveryAgent; use LIKE, UNLIKE, IS, or CLUSTER with a value`;
}
