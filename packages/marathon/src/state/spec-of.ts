import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "./marathon-state.ts";

/** What instances are launched from: the definition of an app, or that of a run of a job. */
export function specOf({ root, jobs }: Pick<MarathonState, "root" | "jobs">, id: string): App | undefined {
  return root.apps.get(id) ?? jobs.runs.get(id)?.spec;
}

/** The definition that an instance's task was made from; the present one stands in for a version that is no longer kept. */
export function definitionOf(state: Pick<MarathonState, "root" | "jobs" | "versions">, instance: Instance): App | undefined {
  const present = specOf(state, instance.appId);
  if (present?.version === instance.runSpecVersion) return present;
  return state.versions.get(instance.appId)?.get(instance.runSpecVersion) ?? present;
}
