import { expect, test } from "vitest";
import { type RunsView, ScheduledRuns } from "./scheduled-runs.ts";

const [noon, later] = [Date.parse("2026-01-01T12:00Z"), Date.parse("2026-01-01T12:05Z")];
const run = (id: string, atMs: number) => ({ id, job: { id: "j" }, due: { atMs } });

/** Returns a Marathon state with these active runs and `successCount` completed runs. */
function view(active: readonly object[], successCount = 0): RunsView {
  const all = active.map((one) => ({ run: one }));
  const runs = { all: () => all, ofJob: () => all };
  const histories = new Map([["j", { jobId: "j", successCount, failureCount: 0, successful: [], failed: [] }]]);
  return { jobs: { runs, histories } } as unknown as RunsView;
}

function history(...events: readonly [type: string, runId: string, dueAt?: string][]): ScheduledRuns {
  const runs = new ScheduledRuns();
  for (const [type, runId, dueAt] of events) runs.eventReceived({ eventType: `job_run_${type}`, jobId: "j", runId, dueAt });
  return runs;
}

const began = ["started", "a", "2026-01-01T12:00Z"] as const;

test("accepts a due run that starts once and finishes once, even if its event was lost in a failover", () => {
  history([...began], ["finished", "a"]).checkSettled(view([], 1), "j", [noon]);
  const runs = history();
  runs.checkRecovered(view([run("a", noon)]));
  runs.eventReceived({ eventType: "job_run_finished", jobId: "j", runId: "a" });
  runs.checkSettled(view([], 1), "j", [noon]);
});

test.each([
  [
    "a run starts twice for one due time",
    () => history([...began], ["started", "b", "2026-01-01T12:00Z"]),
    /has run twice: a and b/,
  ],
  [
    "the next leader starts the same run again",
    () => history([...began]).checkRecovered(view([run("b", noon)])),
    /has run twice: a and b/,
  ],
  ["a run ends in two ways", () => history([...began], ["finished", "a"], ["failed", "a"]), /ended twice/],
  ["a run ends without having started", () => history(["failed", "a"]), /never started/],
  [
    "a finished run is active again",
    () => history([...began], ["finished", "a"]).checkRecovered(view([run("a", noon)])),
    /active again after a crash/,
  ],
  [
    "a due run is skipped",
    () => history([...began], ["finished", "a"]).checkSettled(view([], 1), "j", [noon, later]),
    /12:05:00.*has not run/,
  ],
  ["a run never ends", () => history([...began]).checkSettled(view([run("a", noon)]), "j", []), /never finished/],
  [
    "a finished run is not counted",
    () => history([...began], ["finished", "a"]).checkSettled(view([], 0), "j", [noon]),
    /has run 1 times: 0 succeeded/,
  ],
])("detects a forged history: %s", (_, forge, message) => {
  expect(forge).toThrow(message);
});

test("a retry may be launched before the deadline of its run, and not after it", () => {
  const job = { id: "j", run: { restart: { activeDeadlineSeconds: 100 } } };
  const jobs = { runs: { all: () => [{ run: { id: "a", job, createdAtMs: noon, taskCount: 1 }, spec: { id: "/j/a" } }] } };
  const check = (stagedAtMs: number): void =>
    history().checkStepped({ jobs, instances: { ofApp: () => [{ task: { stagedAtMs } }] } } as never);
  check(noon + 99_999);
  expect(() => check(noon + 100_000)).toThrow(/retry after its deadline/);
});
