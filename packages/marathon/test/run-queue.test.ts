/** One-off runs, time limits and the queue of runs. */
import type { QueuedRun } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const job = (id: string, cpus = 4, fields: object = {}) => ({ id, ...fields, run: { args: ["work"], cpus, mem: 32 } });
const history = (c: FakeCluster, id: string) => c.http("GET", `/v1/jobs/${id}?embed=history`).json.history;
const lines = (runs: readonly QueuedRun[]): string[] =>
  runs.map(({ position = "-", jobId, owner, reason, state }) => `${position} ${jobId} ${owner} ${reason ?? state}`);

function submit(c: FakeCluster, body: object): string {
  const { status, json } = c.http("POST", "/v1/runs", body);
  expect(status).toBe(201);
  return json.id;
}

describe("a one-off run", () => {
  it("starts once, even if the client repeats its request after a failover", () => {
    const c = cluster(2);
    submit(c, job("once"));
    c.restart();
    c.advance(5_000);
    expect(c.http("POST", "/v1/runs", job("once")).json.code).toBe("alreadyExists");
    expect(c.running()).toHaveLength(1);
  });

  it("leaves no job if it is rejected", () => {
    const { ann, olga } = teams();
    const scheduled = job("eng.a", 1, { schedules: [{ id: "s", cron: "* * * * *" }] });
    const codes = [job("eng.a", 5), job("ops.a"), scheduled].map((body) => ann("POST", "/v1/runs", body).json.code);
    expect(codes).toEqual(["runTooLarge", "forbidden", "validationFailed"]);
    expect(olga("GET", "/v1/jobs").json).toEqual([]);
  });

  it("keeps the task of every rank", () => {
    const c = cluster(1);
    submit(c, job("wide", 0.1, { parallelism: 20, gang: true }));
    c.advance(5_000);
    for (const { info } of c.running()) c.update(info.task_id.value, "TASK_FINISHED");
    expect(history(c, "wide").successfulFinishedRuns[0].rankTasks).toHaveLength(20);
  });

  it("is deleted after a day and 100 later runs of its group, unless its job was edited or is needed", () => {
    const c = cluster(1);
    const finish = (id: string): unknown => c.http("POST", `/v1/jobs/${id}/runs/${submit(c, job(id))}/actions/stop`);
    const old = ["eng.old", "eng.edited", "eng.parent", "ops.old"];
    const kept = (): string[] => old.filter((id) => c.http("GET", `/v1/jobs/${id}`).status === 200);
    submit(c, job("eng.active"));
    c.advance(5_000);
    old.forEach(finish);
    c.http("PUT", "/v1/jobs/eng.edited", job("eng.edited", 1));
    c.http("POST", "/v1/jobs", job("eng.child", 1, { dependencies: [{ id: "eng.parent" }] }));
    c.advance(1_000);
    for (let i = 0; i < 100; i++) finish(`eng.n${i}`);
    expect(kept()).toEqual(old);
    c.nowMs += 25 * 3_600_000;
    c.restart();
    finish("eng.last");
    expect(kept()).toEqual(old.slice(1));
    expect(c.http("GET", "/v1/jobs").json).toHaveLength(105);
  });
});

it("a time limit counts from the start of each attempt, and survives a failover", () => {
  const c = cluster(1);
  submit(c, job("slow", 1, { timeLimitSeconds: 60 }));
  c.advance(50_000);
  c.update(c.running()[0]!.info.task_id.value, "TASK_KILLED", { reason: "REASON_CONTAINER_PREEMPTED" });
  c.advance(50_000);
  expect(c.running()).toHaveLength(1);
  c.restart();
  c.advance(20_000);
  expect(c.running()).toEqual([]);
  expect(history(c, "slow").failedFinishedRuns).toMatchObject([{ reason: "timeLimit" }]);
  expect(c.http("GET", "/v1/jobs/slow/explain").json.causes[0].kind).toBe("timeLimit");
});

describe("the queue", () => {
  function backlog() {
    const all = teams();
    const { c, ann, otto, olga } = all;
    for (const id of ["/eng", "/ops"]) olga("POST", "/v2/groups", { id, enforceRole: true });
    olga("POST", "/v1/runs", job("busy", 4, { parallelism: 3 }));
    c.advance(10_000);
    otto("POST", "/v1/runs", job("ops.a"));
    ann("POST", "/v1/runs", job("eng.a"));
    return { ...all, path: `/v1/jobs/eng.b/runs/${ann("POST", "/v1/runs", job("eng.b")).json.id}/priority` };
  }

  it("shows position, owner and reason, and only counts the runs of other teams", () => {
    const { ann, olga } = backlog();
    ann("POST", "/v1/jobs", job("eng.huge", 64));
    ann("POST", "/v1/jobs/eng.huge/runs");
    const { runs, restricted } = ann("GET", "/v1/runs").json;
    expect([lines(runs), restricted]).toEqual([["1 eng.a ann resources", "2 eng.b ann behind", "3 eng.huge ann noAgent"], 1]);
    expect(olga("GET", "/v1/runs?limit=2").json).toMatchObject({ runs: [{ role: "ops" }, { role: "eng" }], omitted: 3 });
    expect(olga("GET", "/v1/runs?limit=x").status).toBe(400);
  });

  it("stores a new priority, which reorders only the run's own role", () => {
    const { c, ann, otto, olga, path } = backlog();
    expect(otto("PUT", path, { priority: 5 }).status).toBe(403);
    expect(ann("PUT", path, { priority: 5_000 }).text).toContain("must be from -1000 to 1000");
    expect(ann("PUT", path, { priority: 5 }).status).toBe(200);
    c.restart();
    c.advance(5_000);
    expect(lines(olga("GET", "/v1/runs").json.runs)).toEqual([
      "1 eng.b ann resources",
      "1 ops.a otto resources",
      "2 eng.a ann behind",
      "- busy olga running",
    ]);
  });
});
