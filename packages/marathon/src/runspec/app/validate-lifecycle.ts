import { violation, type Violation } from "../failure.ts";
import { parentId } from "../path-id.ts";
import type { App } from "./app.ts";

export function validateLifecycle(app: App): Violation[] {
  const { id, lifecycle, dependencyOptions = {} } = app;
  const found: Violation[] = [];
  for (const name of ["onEveryAgent", "autoscale", "instanceNumbers"] as const)
    if (lifecycle && app[name]) found.push(violation(`/${name}`, `cannot be combined with the lifecycle ${lifecycle}`));
  if (lifecycle === "once" && app.instances > 1) found.push(violation("/instances", "must be 0 or 1 with the lifecycle once"));
  if (!lifecycle && app.maxRetries !== undefined) found.push(violation("/maxRetries", "needs the lifecycle untilDone or once"));
  const dependencies = new Set(app.dependencies);
  for (const [other, { restart }] of Object.entries(dependencyOptions)) {
    if (!dependencies.has(other)) found.push(violation("/dependencyOptions", `${other} is not in dependencies`));
    // Otherwise one team could make its app part of another team's deployments.
    else if (restart && parentId(other) !== parentId(id))
      found.push(violation("/dependencyOptions", `restart needs a dependency in the app's own group, which ${other} is not`));
  }
  return found;
}
