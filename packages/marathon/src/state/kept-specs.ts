import type { App } from "../runspec/app/app.ts";
import { jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import type { RootChange } from "../runspec/root.ts";
import type { MarathonState } from "./marathon-state.ts";

/**
 * Yields every definition that runs or that a rollback can restore, some of them more than once. The caller may pause between
 * definitions. A definition that is stored during such a pause may be missed.
 */
export function* keptSpecs(state: MarathonState): Generator<App> {
  const { root, jobs, config } = state;
  const [rootVersions, deployments] = [[...state.rootVersions], [...state.deployments.values()]];
  yield* root.apps.values();
  for (const versions of state.versions.values()) yield* versions.values();
  for (const { change } of rootVersions) yield* specsIn(change);
  for (const { plan } of deployments) {
    yield* specsIn(plan.change);
    yield* Object.values(plan.proven ?? {});
  }
  for (const { content } of state.releases.all()) yield* content.apps;
  for (const job of jobs.jobs.values()) yield runSpecOf(job, jobPath(job.id), config, root.version);
  for (const { spec } of jobs.runs.all()) yield spec;
}

function* specsIn({ apps }: RootChange): Generator<App> {
  for (const { before, after } of Object.values(apps)) {
    if (before) yield before;
    if (after) yield after;
  }
}
