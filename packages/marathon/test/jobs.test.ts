/** The job lifecycle, from definition to history. */
import type { TaskState } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";

const hour = 3_600_000;

function job(id: string, more: Record<string, unknown> = {}, run: Record<string, unknown> = {}): Record<string, unknown> {
  return { id, run: { cmd: "make report", cpus: 0.1, mem: 32, disk: 0, ...run }, ...more };
}

/** Returns a cluster whose tasks reach the given states in launch order. The last state applies to all later tasks. */
function withOutcomes(...ends: TaskState[]): FakeCluster {
  const c = cluster();
  let launched = 0;
  c.outcome = () => ["TASK_RUNNING", ends[Math.min(launched++, ends.length - 1)] ?? "TASK_RUNNING"];
  return c;
}

function historyOf(c: FakeCluster, id: string) {
  return c.http("GET", `/v1/jobs/${id}?embed=history`).json.history;
}

describe("a run", () => {
  it("finishes with its task and appears in the history", () => {
    const c = withOutcomes("TASK_FINISHED");
    expect(c.http("POST", "/v1/jobs", job("prod.report")).status).toBe(201);
    const started = c.http("POST", "/v1/jobs/prod.report/runs");
    expect([started.status, started.json.status, started.json.tasks]).toEqual([201, "STARTING", []]);
    c.advance(10_000);
    expect(c.http("GET", "/v1/jobs/prod.report/runs").json).toEqual([]);
    expect(c.http("GET", `/v1/jobs/prod.report/runs/${started.json.id}`).status).toBe(404);
    const history = historyOf(c, "prod.report");
    expect(history).toMatchObject({ successCount: 1, failureCount: 0, successfulFinishedRuns: [{ id: started.json.id }] });
    const [taskId] = history.successfulFinishedRuns[0].tasks;
    expect(taskId).toMatch(new RegExp(`^prod_report_${started.json.id}\\.instance-.*\\._app\\.1$`));
    // Only the history entry remains.
    c.advance(hour);
    expect([...c.store.keys()].filter((key) => key.includes(started.json.id))).toEqual([]);
    expect(c.tasks.size).toBe(1);
  });

  it("that fails is not retried unless its job has a restart policy", () => {
    const c = withOutcomes("TASK_FAILED");
    c.http("POST", "/v1/jobs", job("once"));
    c.http("POST", "/v1/jobs/once/runs");
    c.advance(60_000);
    expect([historyOf(c, "once").failureCount, c.tasks.size]).toEqual([1, 1]);
  });

  it("is retried with increasing backoff until it succeeds", () => {
    const c = withOutcomes("TASK_FAILED", "TASK_FAILED", "TASK_FINISHED");
    c.http("POST", "/v1/jobs", job("stubborn", {}, { restart: { policy: "ON_FAILURE" } }));
    const { id } = c.http("POST", "/v1/jobs/stubborn/runs").json;
    c.advance(60_000);
    const [run] = historyOf(c, "stubborn").successfulFinishedRuns;
    expect(run).toMatchObject({ id, taskCount: 3, lastTask: { status: "TASK_FINISHED" } });
    expect(run.tasks.map((task: string) => task.split(".").at(-1))).toEqual(["1", "2", "3"]);
  });

  it("is not retried after its deadline", () => {
    const c = withOutcomes("TASK_FAILED");
    c.http("POST", "/v1/jobs", job("j", {}, { restart: { policy: "ON_FAILURE", activeDeadlineSeconds: 20 } }));
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(hour);
    const { failedFinishedRuns, failureCount } = historyOf(c, "j");
    expect(failureCount).toBe(1);
    expect(failedFinishedRuns[0].taskCount).toBeGreaterThan(2);
    expect(Date.parse(failedFinishedRuns[0].finishedAt) - Date.parse(failedFinishedRuns[0].createdAt)).toBeLessThan(60_000);
  });

  it("that is stopped finishes when its task terminates", () => {
    const c = cluster();
    c.obeysKills = false;
    c.http("POST", "/v1/jobs", job("long"));
    const { id } = c.http("POST", "/v1/jobs/long/runs").json;
    c.advance(10_000);
    expect(c.http("GET", `/v1/jobs/long/runs/${id}`).json).toMatchObject({
      status: "ACTIVE",
      tasks: [{ status: "TASK_RUNNING" }],
    });
    expect(c.http("POST", `/v1/jobs/long/runs/${id}/actions/stop`)).toMatchObject({ status: 200, json: { isStopping: true } });
    c.advance(10_000);
    expect(c.http("GET", "/v1/jobs/long/runs").json).toHaveLength(1);
    const [task] = [...c.tasks.keys()];
    c.update(task ?? "", "TASK_KILLED");
    expect(c.http("GET", "/v1/jobs/long/runs").json).toEqual([]);
    expect(historyOf(c, "long").failedFinishedRuns).toMatchObject([{ id, reason: "stopped", tasks: [task] }]);
    c.advance(hour);
    expect(c.tasks.size).toBe(1);
  });

  it("that waits for an offer is stopped immediately", () => {
    const c = cluster(0);
    c.http("POST", "/v1/jobs", job("j"));
    const { id } = c.http("POST", "/v1/jobs/j/runs").json;
    c.http("POST", `/v1/jobs/j/runs/${id}/actions/stop`);
    expect(c.http("GET", "/v1/jobs/j/runs").json).toEqual([]);
    expect(historyOf(c, "j").failedFinishedRuns).toMatchObject([{ id, reason: "stopped", tasks: [] }]);
  });

  it.each([
    ["NEVER", 1],
    ["ON_FAILURE", 2],
  ])("whose agent is lost follows its restart policy %s", (policy, launches) => {
    const c = cluster();
    c.http("POST", "/v1/jobs", job("j", {}, { restart: { policy } }));
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(10_000);
    const [task = ""] = [...c.tasks.keys()];
    c.update(task, "TASK_UNREACHABLE", { message: "the agent is gone" });
    c.advance(30_000);
    expect(c.tasks.size).toBe(launches);
    expect(historyOf(c, "j").failureCount).toBe(2 - launches);
    // If the lost task comes back, it is killed.
    c.update(task, "TASK_RUNNING");
    expect(c.calls.filter((call) => call.kill?.task_id.value === task)).toHaveLength(1);
  });

  it("that never started is relaunched regardless of its policy", () => {
    const c = cluster();
    let launched = 0;
    c.outcome = () => (launched++ === 0 ? ["TASK_DROPPED"] : ["TASK_RUNNING", "TASK_FINISHED"]);
    c.http("POST", "/v1/jobs", job("j"));
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(30_000);
    expect(historyOf(c, "j")).toMatchObject({ successCount: 1, failureCount: 0 });
  });
});

/** The clock of FakeCluster starts at 8:00:00 UTC. */
describe("a schedule", () => {
  const schedule = { id: "often", cron: "*/10 * * * *" };

  /** Returns the scheduled times of a job's runs, oldest first. */
  function dueTimes(c: FakeCluster, id: string): string[] {
    const { successfulFinishedRuns, failedFinishedRuns } = historyOf(c, id);
    const finished = [...successfulFinishedRuns, ...failedFinishedRuns] as { dueAt: string }[];
    const active = c.http("GET", `/v1/jobs/${id}/runs`).json as { dueAt: string }[];
    return [...finished, ...active].map(({ dueAt }) => dueAt.slice(11, 16)).sort();
  }

  it("starts runs when they are due, and reports the next run time", () => {
    const c = withOutcomes("TASK_FINISHED");
    const created = c.http("POST", "/v1/jobs", job("j", { schedules: [schedule] }));
    expect(created.json.schedules).toEqual([
      {
        ...schedule,
        timezone: "UTC",
        startingDeadlineSeconds: 900,
        concurrencyPolicy: "ALLOW",
        enabled: true,
        nextRunAt: "2026-01-31T08:10:00.000+0000",
      },
    ]);
    c.advance(hour / 2);
    expect(dueTimes(c, "j")).toEqual(["08:10", "08:20", "08:30"]);
  });

  it("and an active run both continue under the next leader", () => {
    const c = cluster();
    c.http("POST", "/v1/jobs", job("j"));
    const { id } = c.http("POST", "/v1/jobs/j/runs").json;
    c.advance(10_000);
    const [task = ""] = [...c.tasks.keys()];
    c.restart();
    c.advance(10_000);
    expect(c.http("GET", `/v1/jobs/j/runs/${id}`).json).toMatchObject({ status: "ACTIVE", tasks: [{ id: task }] });
    c.update(task, "TASK_FINISHED");
    expect([historyOf(c, "j").successCount, c.tasks.size]).toEqual([1, 1]);
  });

  it("continues under the next leader without duplicating or skipping a run", () => {
    const c = withOutcomes("TASK_FINISHED");
    c.http("POST", "/v1/jobs", job("j", { schedules: [schedule] }));
    c.advance(hour / 6);
    c.restart();
    c.advance(hour / 6);
    c.nowMs += 25 * 60_000; // There is no leader from 8:20 to 8:45, so the 8:30 run is still within its deadline.
    c.restart(3);
    c.advance(1_000);
    expect(dueTimes(c, "j")).toEqual(["08:10", "08:20", "08:30", "08:40"]);
    c.nowMs += hour;
    c.restart(4);
    c.advance(1_000);
    expect(dueTimes(c, "j")).toEqual(["08:10", "08:20", "08:30", "08:40", "09:40"]);
    expect(c.http("GET", "/v1/jobs/j").json.lastSkipped).toEqual({ dueAt: "2026-01-31T08:50:00.000+0000", reason: "missed" });
  });

  it("with the FORBID policy starts no concurrent run", () => {
    const c = cluster();
    c.http("POST", "/v1/jobs", job("j", { schedules: [{ ...schedule, concurrencyPolicy: "FORBID" }] }));
    c.advance(hour / 2);
    expect(dueTimes(c, "j")).toEqual(["08:10"]);
    expect(c.http("GET", "/v1/jobs/j").json.lastSkipped).toMatchObject({ reason: "forbidden" });
  });

  it("that fires every minute does not accumulate unlimited runs", () => {
    const c = cluster(3, { launchTokens: 1000 });
    c.http("POST", "/v1/jobs", job("j", { schedules: [{ id: "all", cron: "* * * * *" }] }, { cpus: 0.01 }));
    c.advance(2 * hour);
    expect(dueTimes(c, "j")).toHaveLength(100);
    expect(c.http("GET", "/v1/jobs/j").json.lastSkipped).toMatchObject({ reason: "tooMany" });
    expect(c.http("POST", "/v1/jobs/j/runs").status).toBe(409);
  });

  it("fails a run that is not placed before its deadline", () => {
    const c = cluster(0);
    c.http("POST", "/v1/jobs", job("j", { schedules: [{ id: "hourly", cron: "@hourly", startingDeadlineSeconds: 60 }] }));
    c.advance(hour + 61_000);
    expect(historyOf(c, "j").failedFinishedRuns).toMatchObject([{ reason: "startedTooLate", tasks: [] }]);
  });

  it("follows the system clock, even when it is adjusted or the machine was suspended", () => {
    const c = withOutcomes("TASK_FINISHED");
    c.http("POST", "/v1/jobs", job("j", { schedules: [schedule] }));
    const set = (minutes: number): void => c.dispatch({ kind: "clockSet", aheadMs: minutes * 60_000 });
    set(65); // The clock jumps from 8:00 to 9:05. Runs that were due in the last 15 minutes are caught up.
    c.advance(60_000);
    expect(dueTimes(c, "j")).toEqual(["08:50", "09:00"]);
    expect(c.http("GET", "/v1/jobs/j").json.schedules[0].nextRunAt).toMatch("T09:10");
    c.advance(5 * 60_000);
    expect(dueTimes(c, "j")).toEqual(["08:50", "09:00", "09:10"]);
    set(35); // The clock goes back to 8:41. Completed runs are not repeated.
    c.advance(30 * 60_000);
    expect(dueTimes(c, "j")).toEqual(["08:50", "09:00", "09:10"]);
    c.advance(10 * 60_000);
    expect(dueTimes(c, "j")).toEqual(["08:50", "09:00", "09:10", "09:20"]);
    set(60 * 24 * 365 * 10);
    c.advance(60_000);
    set(0); // The clock was ten years ahead. The schedule must not wait that long for its next run.
    c.advance(11 * 60_000);
    expect(c.http("GET", "/v1/jobs/j").json.schedules[0].nextRunAt).toMatch("2026-01-31T09:00");
    expect(dueTimes(c, "j").filter((time) => time === "08:50")).toHaveLength(2);
  });

  it("that is changed or enabled starts no runs for past times", () => {
    const c = withOutcomes("TASK_FINISHED");
    const daily = { id: "daily", cron: "0 12 * * *", enabled: false };
    c.http("POST", "/v1/jobs", job("j", { schedules: [daily] }));
    c.advance(4 * hour + 60_000);
    expect(dueTimes(c, "j")).toEqual([]);
    expect(c.http("PUT", "/v1/jobs/j/schedules/daily", { ...daily, enabled: true }).json.nextRunAt).toMatch("02-01T12:00");
    c.http("PUT", "/v1/jobs/j/schedules/daily", { cron: "0 11 * * *" });
    c.advance(hour);
    expect(dueTimes(c, "j")).toEqual([]);
    expect(c.http("DELETE", "/v1/jobs/j/schedules/daily").status).toBe(200);
    c.advance(24 * hour);
    expect(dueTimes(c, "j")).toEqual([]);
  });
});

describe("a job that depends on others", () => {
  it("runs when all of them have succeeded since its last run", () => {
    const c = withOutcomes("TASK_FINISHED");
    for (const id of ["a", "b"]) c.http("POST", "/v1/jobs", job(id));
    c.http("POST", "/v1/jobs", job("sum", { dependencies: [{ id: "a" }, { id: "b" }] }));
    const runs = (): number => historyOf(c, "sum").successCount;
    const run = (id: string): void => {
      c.http("POST", `/v1/jobs/${id}/runs`);
      c.advance(10_000);
    };
    run("a");
    expect(runs()).toBe(0);
    run("b");
    expect(runs()).toBe(1);
    run("b");
    run("b");
    expect(runs()).toBe(1);
    c.restart();
    run("a");
    expect(runs()).toBe(2);
    expect(c.http("DELETE", "/v1/jobs/a").status).toBe(409);
  });

  it("runs after each success of overlapping parent runs, also within one millisecond", () => {
    const c = cluster();
    c.http("POST", "/v1/jobs", job("parent"));
    c.http("POST", "/v1/jobs", job("child", { dependencies: [{ id: "parent" }] }));
    for (let i = 0; i < 3; i++) c.http("POST", "/v1/jobs/parent/runs");
    c.advance(10_000);
    const childRuns = [...c.tasks.keys()].map((taskId, i) => {
      c.update(taskId, i < 2 ? "TASK_FINISHED" : "TASK_FAILED");
      return c.http("GET", "/v1/jobs/child/runs").json.length;
    });
    expect(childRuns).toEqual([1, 2, 2]);
  });
});

describe("a job that is deleted", () => {
  it("has its runs stopped and all its data removed with stopCurrentJobRuns", () => {
    const c = cluster();
    c.http("POST", "/v1/jobs", job("j", { schedules: [{ id: "s", cron: "@hourly" }] }));
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(10_000);
    expect(c.http("DELETE", "/v1/jobs/j").status).toBe(409);
    expect(c.http("DELETE", "/v1/jobs/j?stopCurrentJobRuns=true")).toMatchObject({ status: 200, json: { id: "j" } });
    c.advance(2 * hour);
    expect([...c.tasks.values()].map(({ state }) => state)).toEqual(["TASK_KILLED"]);
    expect([...c.store.keys()].filter((key) => /^(?:job|instances|failures)/.test(key))).toEqual([]);
    expect(c.http("GET", "/v1/jobs/j").status).toBe(404);
  });

  it("leaves no failure records, neither earlier ones nor one for a task that fails while stopping", () => {
    const c = withOutcomes("TASK_FAILED", "TASK_RUNNING");
    c.obeysKills = false;
    c.http("POST", "/v1/jobs", job("j", {}, { restart: { policy: "ON_FAILURE" } }));
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(10_000);
    c.http("DELETE", "/v1/jobs/j?stopCurrentJobRuns=true");
    c.update([...c.tasks.keys()].at(-1) ?? "", "TASK_FAILED");
    c.advance(10_000);
    expect([...c.store.keys()].filter((key) => /^(?:job|instances|failures)/.test(key))).toEqual([]);
    expect(c.marathon.state.failures.size).toBe(0);
  });
});

describe("a definition", () => {
  const refused = (body: unknown): unknown => {
    const { status, json } = cluster().http("POST", "/v1/jobs", body);
    return [status, json.details?.[0]?.path];
  };

  it.each([
    ["a cron that is never due", job("j", { schedules: [{ id: "s", cron: "0 0 30 2 *" }] }), "/schedules(0)/cron"],
    [
      "an unknown zone",
      job("j", { schedules: [{ id: "s", cron: "@daily", timezone: "CET/Nowhere" }] }),
      "/schedules(0)/timezone",
    ],
    ["an id with capitals", job("Report"), "/id"],
    ["an id with two dots", job("a..b"), "/id"],
    ["nothing to run", job("j", {}, { cmd: undefined }), "/run"],
    ["docker and ucr", job("j", {}, { docker: { image: "a" }, ucr: { image: { id: "a" } } }), "/run"],
    ["little memory", job("j", {}, { mem: 1 }), "/run/mem"],
    ["an unknown policy", job("j", {}, { restart: { policy: "ALWAYS" } }), "/run/restart/policy"],
    ["an unknown dependency", job("j", { dependencies: [{ id: "x" }] }), "/dependencies"],
    ["a dependency on itself", job("j", { dependencies: [{ id: "j" }] }), "/dependencies"],
    [
      "a bad regular expression",
      job("j", {}, { placement: { constraints: [{ attribute: "rack", operator: "LIKE", value: "(" }] } }),
      "/run/placement/constraints(0)",
    ],
    ["a volume without a source", job("j", {}, { volumes: [{ containerPath: "a" }] }), "/run/volumes(0)"],
    ["secrets", job("j", {}, { env: { A: { secret: "s" } } }), "/run/env/A"],
    ["no object", "[]", "/"],
  ])("with %s is rejected", (_, body, path) => {
    expect(refused(body)).toEqual([422, path]);
  });

  it("is returned as by Metronome, with all defaults and IS for EQ", () => {
    const constraint = { attribute: "rack", operator: "EQ", value: "r1" };
    const { json } = cluster().http(
      "POST",
      "/v1/jobs",
      job("prod.example.app", {}, { placement: { constraints: [constraint] } }),
    );
    expect(json).toEqual({
      id: "prod.example.app",
      labels: {},
      dependencies: [],
      schedules: [],
      run: {
        cmd: "make report",
        cpus: 0.1,
        mem: 32,
        disk: 0,
        gpus: 0,
        env: {},
        secrets: {},
        placement: { constraints: [{ ...constraint, operator: "IS" }] },
        artifacts: [],
        networks: [],
        volumes: [],
        maxLaunchDelay: 3600,
        restart: { policy: "NEVER" },
      },
    });
  });

  it("with an unset secret reports that in a dry run", () => {
    const c = cluster();
    const run = { env: { P: { secret: "s" } }, secrets: { s: { source: "shop/db" } } };
    const { apps } = c.http("PUT", "/v0/scheduled-jobs/j?mayCreate=true&dryRun=true", job("j", {}, run)).json;
    expect(apps[0].causes).toMatchObject([
      { kind: "waitsForSecrets", text: expect.stringContaining("mesolite secret set shop/db") },
    ]);
  });

  it("can be planned with dryRun without changing anything", () => {
    const c = cluster();
    const planned = (path: string, body: unknown) => c.http("PUT", `/v0/scheduled-jobs/${path}dryRun=true`, body);
    expect(planned("j?mayCreate=true&", job("j")).json.apps).toMatchObject([{ id: "j", isJob: true, change: "create" }]);
    expect(c.http("GET", "/v1/jobs").json).toEqual([]);
    expect(c.http("PUT", "/v0/scheduled-jobs/j?mayCreate=true", job("j")).status).toBe(201);
    expect(planned("j?", job("j")).json.apps).toEqual([]);
    expect(planned("j?", job("j", {}, { mem: 64 })).json.apps[0].differences).toEqual([
      { path: "/run/mem", before: 32, after: 64 },
    ]);
    expect(planned("j?", job("j", {}, { mem: 1 })).status).toBe(422);
  });

  it("with an unknown field is accepted with a warning that names the field", () => {
    const { status, headers } = cluster().http("POST", "/v1/jobs", { ...job("j"), cmd: "x", historySummary: {}, nextRunAt: "" });
    expect([status, headers["Warning"]]).toEqual([
      201,
      '299 - "unknown field /cmd is ignored: it belongs in run", 299 - "unknown field /nextRunAt is ignored"',
    ]);
  });

  it("can be sent back as it was returned, including embeds", () => {
    const c = withOutcomes("TASK_FINISHED");
    c.http("POST", "/v0/scheduled-jobs", job("old", { schedules: [{ id: "nightly", cron: "30 2 * * *" }] }));
    c.http("POST", "/v1/jobs/old/runs");
    const embed = "activeRuns,schedules,history,historySummary";
    const { activeRuns, history, historySummary, ...definition } = c.http("GET", `/v1/jobs/old?embed=${embed}`).json;
    const { status, headers, json } = c.http("PUT", "/v0/scheduled-jobs/old", {
      ...definition,
      activeRuns,
      history,
      historySummary,
    });
    expect([status, headers["Warning"], json]).toEqual([200, undefined, definition]);
  });

  it("that is updated keeps its schedules, except through /v0/scheduled-jobs", () => {
    const c = cluster();
    const schedules = [{ id: "s", cron: "@daily" }];
    expect(c.http("POST", "/v0/scheduled-jobs", job("j", { schedules })).status).toBe(201);
    expect(c.http("POST", "/v1/jobs", job("j")).status).toBe(409);
    expect(c.http("PUT", "/v1/jobs/j", { ...job("x"), description: "new" }).json).toMatchObject({
      id: "j",
      description: "new",
      schedules,
    });
    expect(c.http("PUT", "/v0/scheduled-jobs/j", job("j")).json.schedules).toEqual([]);
    expect(c.http("PUT", "/v1/jobs/other", job("other")).status).toBe(404);
  });
});

describe("many runs that are due at the same time", () => {
  const starting = ({ marathon }: FakeCluster): number => marathon.state.jobs.runs.size;

  it("are started in small batches, each exactly once", () => {
    const c = cluster(0);
    for (let i = 0; i < 50; i++) c.http("POST", "/v1/jobs", job(`j${i}`, { schedules: [{ id: "s", cron: "0 9 * * *" }] }));
    c.nowMs += hour;
    const started: number[] = [];
    for (let before = 0; before < 50; before = starting(c)) {
      c.fireDue();
      started.push(starting(c) - before);
    }
    expect(started.filter((count) => count > 0)).toEqual([20, 20, 10]);
    c.advance(60_000);
    expect(starting(c)).toBe(50);
  });

  it("are matched over several steps against an offer that fits none of them", () => {
    const c = cluster(0);
    const schedules = [{ id: "s", cron: "* * * * *", startingDeadlineSeconds: 7200 }];
    for (let i = 0; i < 11; i++) c.http("POST", "/v1/jobs", job(`j${i}`, { schedules }));
    c.nowMs += 1.7 * hour; // Each job has 100 runs to catch up on.
    while (c.fireDue());
    c.agents.push({ id: "small", hostname: "small", cpus: 0.01, mem: 10 });
    c.offerFree();
    const compared = (): number => [...c.marathon.state.queue.values()].filter(({ stats }) => stats.processed === 1).length;
    // A step has 1,000 attempts. Each run takes one, and a small fraction for listing its instance.
    expect([compared(), c.marathon.state.offers.size]).toEqual([999, 1]);
    while (c.fireDue());
    expect([compared(), c.marathon.state.offers.size]).toEqual([1_100, 0]);
  });
});

describe("explain", () => {
  const explained = (c: FakeCluster, id = "j") => c.http("GET", `/v1/jobs/${id}/explain`).json;
  const texts = (c: FakeCluster): string[] => explained(c).causes.map(({ text }: { text: string }) => text);

  it("diagnoses a waiting run like an app", () => {
    const c = cluster(1);
    c.http("POST", "/v1/jobs", job("j", {}, { cpus: 6 }));
    const { id } = c.http("POST", "/v1/jobs/j/runs").json;
    c.advance(10_000);
    expect(explained(c)).toMatchObject({
      headline: `j: run ${id} has been waiting for 10 s`,
      wanted: 1,
      causes: [{ kind: "offersDoNotFit" }],
      agents: [{ mismatches: [{ reason: "InsufficientCpus" }] }],
    });
    expect(c.http("GET", "/v1/queue").json).toMatchObject([
      { jobId: "j", runs: [{ runId: id, processedOffersSummary: { unusedOffersCount: expect.any(Number) } }] },
    ]);
    expect(c.http("GET", "/v2/queue").json).toEqual({ queue: [] });
  });

  it("reports the outcome of the last run and what triggers the next one", () => {
    const c = withOutcomes("TASK_FAILED");
    c.http("POST", "/v1/jobs", job("j"));
    expect(texts(c)).toEqual(['the job has no schedule: start it with "mesolite job run j"']);
    c.http("POST", "/v1/jobs/j/schedules", { id: "noon", cron: "0 12 * * *" });
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(10_000);
    expect(texts(c)).toEqual([
      expect.stringMatching(/^the last run, .*, failed .* ago on host-\d: no message$/),
      "the schedule noon (0 12 * * *, UTC) is due in 4 h, at 2026-01-31T12:00:00.000Z",
    ]);
  });
});

it("Marathon clients see no job tasks or events unless they request them", () => {
  const c = withOutcomes("TASK_RUNNING");
  c.http("POST", "/v1/jobs", job("j"));
  c.http("POST", "/v1/jobs/j/runs");
  c.advance(10_000);
  expect(c.http("GET", "/v2/tasks").json).toEqual({ tasks: [] });
  expect(c.types().filter((type) => !/^(job|scheduler)_/.test(type))).toEqual([]);
  expect(c.types()).toEqual(expect.arrayContaining(["job_created", "job_run_started"]));
});

describe("activeDeadlineSeconds", () => {
  function started(c: FakeCluster, activeDeadlineSeconds: number): FakeCluster {
    c.http("POST", "/v1/jobs", job("j", {}, { restart: { policy: "ON_FAILURE", activeDeadlineSeconds } }));
    c.http("POST", "/v1/jobs/j/runs");
    return c;
  }

  it("fails a run whose retry is still in backoff", () => {
    const c = started(withOutcomes("TASK_FAILED"), 200);
    c.advance(199_000);
    const launched = c.tasks.size;
    expect(historyOf(c, "j").failureCount).toBe(0);
    c.advance(1_000);
    expect(historyOf(c, "j").failedFinishedRuns).toMatchObject([{ taskCount: launched, lastTask: { status: "TASK_FAILED" } }]);
    c.advance(hour);
    expect(c.tasks.size).toBe(launched);
  });

  it("fails a run whose retry waits for an offer, also after a failover", () => {
    const c = started(cluster(1), 60);
    c.advance(10_000);
    for (const { id } of c.agents) c.away.add(id);
    c.update([...c.tasks.keys()][0] ?? "", "TASK_FAILED");
    c.restart();
    c.advance(50_000);
    expect([historyOf(c, "j").failureCount, c.tasks.size]).toEqual([1, 1]);
  });

  it("does not stop a retry that is already running", () => {
    const c = started(withOutcomes("TASK_FAILED", "TASK_RUNNING"), 30);
    c.advance(60_000);
    c.update([...c.tasks.keys()][1] ?? "", "TASK_FINISHED");
    expect(historyOf(c, "j").successCount).toBe(1);
  });

  it("does not prevent the first task", () => {
    const c = started(withOutcomes("TASK_FINISHED"), 0);
    c.advance(10_000);
    expect(historyOf(c, "j").successCount).toBe(1);
  });
});

describe("a job with both cmd and args", () => {
  it.each([
    ["without an image runs args", {}, "report"],
    ["with a volume and no image runs args", { volumes: [{ containerPath: "a", hostPath: "/a", mode: "RW" }] }, "report"],
    ["with an image has cmd as its entry point", { docker: { image: "a" } }, "/bin/report"],
  ])("%s", (_, more, value) => {
    const c = cluster();
    const run = { cmd: "/bin/report", args: ["report", "--all"], ...more };
    expect(c.http("POST", "/v1/jobs", job("j", {}, run))).toMatchObject({ status: 201, json: { run } });
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(10_000);
    expect(c.running()[0]?.info.command).toMatchObject({ shell: false, value, arguments: run.args });
  });
});

describe("the role of a run", () => {
  function roleOfRun(c: FakeCluster, id: string): string | undefined {
    c.http("POST", "/v1/jobs", job(id));
    c.http("POST", `/v1/jobs/${id}/runs`);
    c.advance(10_000);
    return c.running().at(-1)?.info.resources?.[0]?.allocation_info?.role;
  }

  it("is that of its top-level group if the group has enforceRole", () => {
    const c = cluster();
    c.http("POST", "/v2/groups", { id: "/eng", enforceRole: true });
    c.http("POST", "/v2/groups", { id: "/ops" });
    expect(["eng.daily.report", "ops.report", "eng"].map((id) => roleOfRun(c, id))).toEqual(["eng", "*", "*"]);
    c.http("POST", "/v1/jobs", job("eng.idle"));
    expect(["eng.daily.report", "eng.idle"].map((id) => c.http("GET", `/v1/jobs/${id}/explain`).json.role)).toEqual([
      "eng",
      "eng",
    ]);
  });

  it("follows --new_group_enforce_role while the group does not exist", () => {
    const c = cluster(3, { newGroupEnforceRole: "top", acceptedResourceRolesDefaultBehavior: "unreserved" });
    expect(["eng.report", "report"].map((id) => roleOfRun(c, id))).toEqual(["eng", "*"]);
  });

  it("stays the same after a failover, and Marathon subscribes to it until the last run ends", () => {
    const c = cluster();
    c.http("POST", "/v2/groups", { id: "/eng", enforceRole: true });
    roleOfRun(c, "eng.report");
    c.http("PATCH", "/v2/groups/eng", { enforceRole: false });
    c.restart();
    c.advance(10_000);
    expect(c.marathon.state.subscribedRoles).toEqual(["*", "eng"]);
    c.update([...c.tasks.keys()][0] ?? "", "TASK_FINISHED");
    expect(c.marathon.state.subscribedRoles).toEqual(["*"]);
  });
});
