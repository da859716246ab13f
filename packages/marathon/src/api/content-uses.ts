import type { StoredImageName } from "@mesolite/base";
import { previousWorking } from "../deployments/rollback-target.ts";
import { aclIdOf } from "../permissions/permissions.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import { releasesOf, rollbackTargetOf } from "../versions/release-history.ts";
import type { App } from "../runspec/app/app.ts";
import { fileBlobsOf } from "../runspec/app/file-blobs.ts";
import { jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import { fetchedArtifactsOf, storedImagesOf } from "../runspec/stored-images.ts";
import { marksOf } from "../state/job-state.ts";
import { keptSpecs } from "../state/kept-specs.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** The content of the artifact store that one definition needs. */
export interface ContentUse {
  readonly id: string;
  /** False if the definition may be needed only for a rollback. */
  readonly isCurrent: boolean;
  /** Whether a rollback without a target returns to the definition. */
  readonly isPrevious: boolean;
  readonly versionMs: number;
  readonly images: readonly StoredImageName[];
  readonly blobs: readonly string[];
  /** The paths of its `artifact:///` URIs. Absent for a run, whose inputs are temporary. */
  readonly fetched?: readonly string[];
}

/** The caller may pause between the results, as with `keptSpecs`. */
export function* contentUses(state: MarathonState): Generator<ContentUse> {
  const { jobs, root } = state;
  // A one-off job stays for its logs. Only its run, which has another ID, needs the content.
  const oneOff = new Set([...jobs.jobs.keys()].filter((id) => marksOf(jobs, id).isOneOff).map(jobPath));
  const isNeeded = ({ id }: App): boolean => !oneOff.has(id) || root.apps.has(id);
  for (const spec of currentSpecs(state)) if (isNeeded(spec)) yield useOf(spec, true);
  for (const spec of keptSpecs(state)) if (isNeeded(spec)) yield useOf(spec, false);
  for (const spec of previousSpecs(state)) yield { ...useOf(spec, false), isPrevious: true };
}

function useOf(spec: App, isCurrent: boolean): ContentUse {
  return {
    id: aclIdOf(spec.id),
    isCurrent,
    isPrevious: false,
    versionMs: Date.parse(spec.version),
    images: storedImagesOf(spec),
    blobs: fileBlobsOf(spec),
    ...(isCurrent && !isRunSpecId(spec.id) && { fetched: fetchedArtifactsOf(spec) }),
  };
}

function* currentSpecs({ root, jobs, deployments, config }: MarathonState): Generator<App> {
  yield* root.apps.values();
  // The previous version serves until its deployment has finished.
  for (const { plan } of deployments.values()) {
    for (const { before } of Object.values(plan.change.apps)) if (before) yield before;
    yield* Object.values(plan.proven ?? {});
  }
  for (const job of jobs.jobs.values()) yield runSpecOf(job, jobPath(job.id), config, root.version);
  for (const { spec } of jobs.runs.all()) yield spec;
}

function* previousSpecs(state: MarathonState): Generator<App> {
  for (const app of state.root.apps.values()) yield previousWorking({ state }, app, app.version) ?? app;
  for (const groupId of new Set(Array.from(state.releases.all(), (release) => release.groupId)))
    yield* rollbackTargetOf(releasesOf(state, groupId))?.content.apps ?? [];
}
