import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "./marathon-state.ts";

/** Returns the definition that instances are launched from, for an app or a job run. */
export function specOf({ root, jobs }: Pick<MarathonState, "root" | "jobs">, id: string): App | undefined {
  return root.apps.get(id) ?? jobs.runs.get(id)?.spec;
}

/**
 * Returns the definition that an instance's task was launched from, or the current definition if that version is no longer
 * stored.
 */
export function definitionOf(state: Pick<MarathonState, "root" | "jobs" | "versions">, instance: Instance): App | undefined {
  const present = specOf(state, instance.appId);
  if (present?.version === instance.runSpecVersion) return present;
  return state.versions.get(instance.appId)?.get(instance.runSpecVersion) ?? present;
}
