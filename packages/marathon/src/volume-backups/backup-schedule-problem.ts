import { cronScheduleProblem } from "../runspec/job/cron-schedule.ts";

export function backupScheduleProblem(cron: string, nowMs: number): string | undefined {
  return cron === "off" ? undefined : cronScheduleProblem({ cron, timezone: "UTC" }, nowMs).cron;
}
