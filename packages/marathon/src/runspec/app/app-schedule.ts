/** The app field `schedule`. `jobs/scheduled-apps.ts` keeps the job of such an app. */
import { jobIdOfApp } from "@mesolite/api/job-id";
import { isComposeService } from "@mesolite/base";
import { violation, type Violation } from "../failure.ts";
import { cronScheduleProblem } from "../job/cron-schedule.ts";
import { msOfTimestamp } from "../timestamp.ts";
import type { App } from "./app.ts";
import { isResident } from "./resident.ts";

type Schedule = NonNullable<App["schedule"]>;
type Settings = Exclude<Schedule, string>;

/** The limit for the ID of a job. */
const maxIdLength = 160;

export function scheduleSettings(
  schedule: Schedule,
): Settings & { readonly crons: readonly string[]; readonly timezone: string } {
  const settings: Settings = typeof schedule === "string" ? { cron: schedule } : schedule;
  return { ...settings, crons: [settings.cron, ...(settings.additionalCrons ?? [])], timezone: settings.timezone ?? "UTC" };
}

export function scheduleText(schedule: Schedule): string {
  const { crons, timezone, enabled = true } = scheduleSettings(schedule);
  return enabled ? `${crons.join(" and ")} in ${timezone}` : "disabled";
}

export function forbidsManualRuns(app: App | undefined): boolean {
  return app?.schedule !== undefined && scheduleSettings(app.schedule).manualRuns === false;
}

export function validateSchedule(app: App): Violation[] {
  const { id, schedule } = app;
  if (schedule === undefined) return [];
  const { crons, timezone } = scheduleSettings(schedule);
  const problems = crons.map((cron) => cronScheduleProblem({ cron, timezone }, msOfTimestamp(app.version) ?? 0));
  const found = problems
    .flatMap((one) => Object.entries(one))
    .map(([field, message]) => violation(typeof schedule === "string" ? "/schedule" : `/schedule/${field}`, message));
  if (id.includes(".") || jobIdOfApp(id).length > maxIdLength)
    found.push(
      violation("/schedule", `requires an app ID without dots and of at most ${maxIdLength} characters, to name its job`),
    );
  if (app.instances > 0)
    found.push(
      violation("/instances", `must be 0 with a schedule. To run the app now, use "mesolite job run ${jobIdOfApp(id)}"`),
    );
  for (const key of ["onEveryAgent", "autoscale", "expose"] as const)
    if (app[key]) found.push(violation(`/${key}`, "cannot be combined with schedule"));
  if (app.lifecycle === "once") found.push(violation("/lifecycle", "a migration cannot have a schedule"));
  // A Compose service's persistent volumes are its anonymous volumes. As with `docker compose run`, runs do not share them.
  if (isResident(app) && !isComposeService(app))
    found.push(violation("/container/volumes", "a scheduled app has no instance to own a persistent volume; use a named volume"));
  return found;
}
