/** The rules for requests about jobs that have `run.app`. */
import type { JobDefinition as Job } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { appPolicyOf } from "@mesolite/http-api";
import { withApp } from "../jobs/with-app.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forbidsManualRuns } from "../runspec/app/app-schedule.ts";
import { violation } from "../runspec/failure.ts";
import { resourcesOfApp } from "../runspec/job/app-run.ts";
import { appRunViolations } from "../runspec/job/read-job.ts";
import { jobPath, type StoredJob } from "../runspec/job/run-spec.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import type { ReadContext } from "../turn.ts";

/**
 * Completes a job with its app.
 * @param body the valid job as it was sent, which shows the resources that it leaves to the app
 */
export function jobOfApp({ state, nowMs }: ReadContext, caller: Caller, job: Job, body: unknown): Result<StoredJob, Refusal> {
  if (job.run.app === undefined) return ok(job);
  const path = jobPath(job.id);
  const app = absoluteId(job.run.app, parentId(path));
  const refusal = forbidden(state, caller, "update_apps", app);
  if (refusal) return err(refusal);
  const refused = (message: string): Result<StoredJob, Refusal> => err(invalid([violation("/run/app", message)]));
  // The ID of a run selects its networks, its files and its policy.
  if (parentId(app) !== parentId(path)) return refused(`must be in the group of the job, ${parentId(path)}`);
  if (appPolicyOf(state.config.acls, app)?.policy !== appPolicyOf(state.config.acls, path)?.policy)
    return refused("must have the same policy as the job");
  const { base } = withApp(state, { ...job, run: { ...job.run, app } });
  if (!base) return refused(state.root.apps.has(app) ? `${app} is a pod, and not an app` : `the app ${app} does not exist`);
  const scheduledOnly = manualRunProblem(state, app);
  if (scheduledOnly !== undefined) return refused(scheduledOnly);
  const sent = (body as { readonly run: Readonly<Record<string, unknown>> }).run;
  const inherited = Object.entries(resourcesOfApp(base)).filter(([name]) => typeof sent[name] !== "number");
  const completed = { ...job, base, run: { ...job.run, ...Object.fromEntries(inherited), app } };
  const violations = appRunViolations(job, base, state.config, nowMs);
  return violations.length > 0 ? err(invalid(violations)) : ok(completed);
}

export function manualRunProblem({ root }: ReadContext["state"], appId: string): string | undefined {
  if (!forbidsManualRuns(root.apps.get(appId))) return undefined;
  return `${appId} runs only on its schedule. To allow other runs, remove "manual: false" from its triggers, or schedule.manualRuns from the app`;
}

/** Rejects a change to a job that Marathon keeps for a scheduled app. */
export function managedJobRefusal(job: StoredJob | undefined): Refusal | undefined {
  if (job?.managedBy === undefined) return undefined;
  const message = `Job '${job.id}' is defined by the schedule of the app ${job.managedBy}. Change or remove that app, or its service in the Compose file`;
  return { kind: "conflict", code: "conflict", message };
}
