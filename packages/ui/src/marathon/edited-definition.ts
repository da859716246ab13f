/** The definitions of apps, pods and jobs as a form edits them, without the fields that Marathon sets. */
import { mergeEdit } from "../shared/merge-edit.ts";
import { fetchVersion } from "./api.ts";
import { marathon } from "./client.ts";
import { at, type Draft, set } from "./form-fields.ts";
import type { Job } from "./jobs/jobs.ts";

/** What the user has started from. */
export interface EditBase {
  readonly kind: "app" | "pod" | "job";
  readonly id: string;
  readonly definition: Draft;
}

/**
 * @param instances the present count. A stored version has the count that it was deployed with, and disabling autoscaling must
 * not return to that one
 */
export function editableVersion({ version: _version, versionInfo: _info, ...definition }: Draft, instances: number): Draft {
  const path = "scaling" in definition ? "/scaling/instances" : "/instances";
  return definition["autoscale"] && at(definition, path) !== 0 && instances > 0 ? set(definition, path, instances) : definition;
}

export function editableJob({ activeRuns: _runs, history: _history, schedules, ...definition }: Job): Draft {
  const { lastSkipped: _skipped, isOneOff: _isOneOff, ...rest }: Draft = definition;
  return { ...rest, schedules: schedules.map(({ nextRunAt: _next, ...schedule }) => schedule) };
}

async function fetchLatest({ kind, id }: EditBase): Promise<Draft> {
  if (kind === "job") return editableJob(await marathon.jobs.get(id, { embed: ["activeRuns"] }));
  if (kind === "pod") {
    const pod = await marathon.pods.get(id);
    return editableVersion(pod, pod.scaling.instances);
  }
  const { version, instances } = await marathon.apps.get(id);
  return editableVersion(await fetchVersion({ id }, version), instances);
}

/** Returns the present definition with the user's changes. */
export async function withLatest(base: EditBase, edited: unknown): Promise<unknown> {
  return mergeEdit<unknown>(base.definition, edited, await fetchLatest(base));
}
