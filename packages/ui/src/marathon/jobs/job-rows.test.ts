import { expect, test } from "vitest";
import { jobRow, runRows } from "./job-rows.ts";
import type { Job } from "./jobs.ts";

const at = (minute: number): string => `2026-05-04T10:${String(minute).padStart(2, "0")}:00.000+0000`;
const job: Job = { id: "j", schedules: [], dependencies: [], run: {}, activeRuns: [] };
const schedule = { id: "s", cron: "* * * * *", timezone: "UTC", enabled: true };
const active = (id: string, status: string, minute: number) => ({ id, status, createdAt: at(minute), tasks: [] });

test("takes the later of the last success and the last failure as a job's last run", () => {
  const last = (lastSuccessAt: string | null, lastFailureAt: string | null) =>
    jobRow({ ...job, historySummary: { lastSuccessAt, lastFailureAt } }).last;
  expect(last(at(1), at(2))).toEqual({ state: "failed", atMs: Date.parse(at(2)) });
  expect(last(at(2), null)).toEqual({ state: "succeeded", atMs: Date.parse(at(2)) });
  expect(last(null, null)).toBeUndefined();
});

test("takes the next run from the schedule that is due first", () => {
  const schedules = [schedule, { ...schedule, nextRunAt: at(9) }, { ...schedule, nextRunAt: at(5) }];
  expect([jobRow({ ...job, schedules }).nextMs, jobRow(job).nextMs]).toEqual([Date.parse(at(5)), Infinity]);
});

test("sorts runs by start time, regardless of their outcome", () => {
  const finished = (id: string, minute: number) => ({ id, createdAt: at(minute), finishedAt: at(minute + 1), taskCount: 2 });
  const history = { successfulFinishedRuns: [finished("b", 2)], failedFinishedRuns: [finished("d", 4), finished("a", 1)] };
  const rows = runRows({ activeRuns: [active("c", "ACTIVE", 3), active("e", "STARTING", 5)], history });
  expect(rows.map(({ id, state, tookMs }) => [id, state, tookMs])).toEqual([
    ["e", "waitingForPlace", undefined],
    ["d", "failed", 60_000],
    ["c", "running", undefined],
    ["b", "succeeded", 60_000],
    ["a", "failed", 60_000],
  ]);
});
