/** Keeps a job for each app that has a `schedule`. */
import { jobIdOfApp } from "@mesolite/api/job-id";
import { isSameJson } from "@mesolite/base";
import { isBusyWith } from "../model/deployment.ts";
import { publishJob } from "../outbox/job-events.ts";
import { scheduleSettings } from "../runspec/app/app-schedule.ts";
import type { App } from "../runspec/app/app.ts";
import { resourcesOfApp } from "../runspec/job/app-run.ts";
import type { StoredJob } from "../runspec/job/run-spec.ts";
import { parentId } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import { completionOf } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { scheduleJob } from "./cron-scheduler.ts";
import { forgetJob, forgetRun, saveJob } from "./save-jobs.ts";

/** Updates the jobs of the apps that have changed, and of those that may have waited for them. */
export function updateScheduledApps(turn: Turn, touched: readonly string[]): void {
  const { heldApps } = turn.state.jobs;
  const groups = new Set(heldApps.size > 0 ? touched.map(parentId) : []);
  for (const appId of [...touched, ...[...heldApps].filter((id) => groups.has(parentId(id)))]) updateJob(turn, appId);
}

function updateJob(turn: Turn, appId: string): void {
  const { root, jobs } = turn.state;
  const app = root.apps.get(appId);
  const before = jobs.jobs.size > 0 ? jobs.jobs.get(jobIdOfApp(appId)) : undefined;
  if (before && before.managedBy !== appId) return;
  jobs.heldApps.delete(appId);
  // The removal of an app waits for the migrations of its deployment, and is undone if one of them fails.
  if (!app && before && isDeploying(turn.state, appId)) return;
  if (app?.schedule === undefined) return before && removeJob(turn, before);
  if (before?.base?.version === app.version) return;
  const isNewCode = before?.base?.versionInfo.lastConfigChangeAt !== app.versionInfo.lastConfigChangeAt;
  const isHeld = isNewCode && (isDeploying(turn.state, appId) || pendingMigration(turn.state, app) !== undefined);
  if (isHeld) jobs.heldApps.add(appId);
  const job = jobOf(app, app.schedule, isHeld ? before?.base : app);
  if (isSameJson(before, job)) return;
  saveJob(turn, job);
  scheduleJob(turn, job, before);
  publishJob(turn, before ? "job_updated" : "job_created", job);
}

function isDeploying({ deployments }: MarathonState, appId: string): boolean {
  return deployments.ofApp(appId).some((deployment) => isBusyWith(deployment, appId));
}

/** Cached because a deployment checks each held app after every status update. */
const migrations = new WeakMap<Root, readonly App[]>();

/** Returns a migration of the app's group that has not succeeded. New code may need it, even without a declared dependency. */
export function pendingMigration(state: MarathonState, { id, dependencies }: App): App | undefined {
  const { root } = state;
  const all = migrations.get(root) ?? [...root.apps.values()].filter((app) => app.lifecycle === "once" && app.instances > 0);
  migrations.set(root, all);
  return all.find(
    (app) => (parentId(app.id) === parentId(id) || dependencies.includes(app.id)) && !completionOf(state, app)?.complete,
  );
}

/**
 * The schedule applies immediately, so that a job can always be paused.
 * @param base the definition to run, or undefined if none has been deployed yet
 */
function jobOf(app: App, schedule: NonNullable<App["schedule"]>, base: App | undefined): StoredJob {
  const settings = scheduleSettings(schedule);
  const { timezone, timeLimitSeconds, concurrencyPolicy = "FORBID", startingDeadlineSeconds = 900, enabled = true } = settings;
  return {
    id: jobIdOfApp(app.id),
    managedBy: app.id,
    base,
    labels: {},
    dependencies: [],
    schedules: settings.crons.map((cron, i) => ({
      id: i === 0 ? "default" : `schedule-${i + 1}`,
      cron,
      timezone,
      concurrencyPolicy,
      startingDeadlineSeconds,
      enabled: enabled && !!base,
    })),
    timeLimitSeconds,
    run: {
      app: app.id,
      ...resourcesOfApp(base ?? app),
      env: {},
      secrets: {},
      placement: { constraints: [] },
      artifacts: [],
      networks: [],
      volumes: [],
      maxLaunchDelay: 3600,
      restart: { policy: "NEVER" },
    },
  };
}

function removeJob(turn: Turn, job: StoredJob): void {
  for (const run of turn.state.jobs.runs.ofJob(job.id)) forgetRun(turn, run);
  forgetJob(turn, job.id);
  publishJob(turn, "job_deleted", job);
}

/** A failover may have come between the change of an app and that of its job. */
export function resumeScheduledApps({ state, touchedApps }: Turn): void {
  for (const { id, schedule } of state.root.apps.values()) if (schedule !== undefined) touchedApps.add(id);
  for (const { managedBy } of state.jobs.jobs.values()) if (managedBy !== undefined) touchedApps.add(managedBy);
}
