/** The REQUEST calls with which Marathon reports waiting instances, and the order in which they get an offer. */
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

function lists(c: FakeCluster) {
  return c.calls.flatMap(({ request }) => (request ? [request.requests ?? []] : []));
}

function last(c: FakeCluster) {
  return (lists(c).at(-1) ?? []).map(({ name, count, agent_ids = [], max_per_agent }) => ({
    name,
    count,
    agents: agent_ids.map(({ value }) => value),
    max: max_per_agent,
  }));
}

/** Fills all agents with tasks of 1 CPU. They belong to job runs, which are not replaced when they finish. */
function fill(c: FakeCluster): FakeCluster {
  c.http("POST", "/v1/jobs", { id: "small", run: { cmd: "work", cpus: 1, mem: 32 } });
  for (let i = 0; i < 4 * c.agents.length; i++) c.http("POST", "/v1/jobs/small/runs");
  c.advance(10_000);
  expect(c.running()).toHaveLength(4 * c.agents.length);
  return c;
}

function finish(c: FakeCluster, count: number, agentId = "agent-0"): void {
  const tasks = c.running().filter(({ agent, info }) => agent.id === agentId && info.name.endsWith("small"));
  for (const { info } of tasks.slice(0, count)) c.update(info.task_id.value, "TASK_FINISHED");
}

describe("REQUEST", () => {
  it("is sent once per subscription, before the first REVIVE, and not for instances that start immediately", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/web", 3));
    c.advance(60_000);
    expect(c.calls.map(({ type }) => type).filter((type) => type === "REQUEST" || type === "REVIVE")[0]).toBe("REQUEST");
    expect(lists(c)).toEqual([[]]);
    c.disconnect();
    expect(lists(c)).toEqual([[], []]);
  });

  it("describes one task, is not repeated, and is cancelled when nothing waits", () => {
    const c = fill(cluster(1));
    const before = lists(c).length;
    c.http("POST", "/v2/apps", sleepApp("/big", 2, { cpus: 3 }));
    c.advance(1_000);
    const allocation_info = { role: "*" };
    expect(lists(c).at(-1)).toMatchObject([
      {
        name: "/big",
        count: 2,
        resources: [
          { name: "cpus", scalar: { value: 3 }, allocation_info },
          { name: "mem", scalar: { value: 32 }, allocation_info },
        ],
      },
    ]);
    c.advance(600_000);
    expect(lists(c)).toHaveLength(before + 1);
    c.http("DELETE", "/v2/apps/big?force=true");
    c.advance(1_000);
    expect(lists(c).slice(before + 1)).toEqual([[]]);
  });

  it("lists apps before job runs, merges the runs of a job, and coalesces changes", () => {
    const c = fill(cluster(1));
    const before = lists(c).length;
    for (let i = 0; i < 20; i++) {
      c.http("POST", "/v1/jobs/small/runs");
      c.advance(100);
    }
    c.http("POST", "/v2/apps", sleepApp("/web"));
    c.advance(1_000);
    expect(last(c)).toMatchObject([
      { name: "/web", count: 1 },
      { name: "small", count: 20 },
    ]);
    expect(lists(c).length - before).toBe(3);
  });

  it("is repeated after a launch, after a failed call and after a failover", () => {
    const c = fill(cluster(1));
    c.http("POST", "/v1/jobs/small/runs");
    c.advance(10_000);
    const before = lists(c).length;
    finish(c, 1);
    c.advance(0);
    c.http("POST", "/v1/jobs/small/runs");
    c.advance(10_000);
    c.dispatch({ kind: "schedulerCallFailed", call: { type: "REQUEST" }, message: "reset" });
    c.advance(1_000);
    c.restart();
    expect(lists(c).slice(before)).toMatchObject(Array.from({ length: 3 }, () => [{ name: "small", count: 1 }]));
  });

  it("names the agents that the constraints allow, even if they were never offered", () => {
    const rack = (value: string) => [{ name: "rack", type: "TEXT" as const, text: { value } }];
    const c = fill(new FakeCluster(agents(3).map((agent, i) => ({ ...agent, attributes: rack(i < 2 ? "a" : "b") }))).start());
    c.restart();
    const constraints = [
      ["rack", "IS", "a"],
      ["hostname", "UNIQUE"],
    ];
    c.http("POST", "/v2/apps", sleepApp("/db", 2, { cpus: 1, constraints }));
    c.advance(1_000);
    expect(last(c)).toEqual([{ name: "/db", count: 2, agents: ["agent-0", "agent-1"], max: 1 }]);
    finish(c, 1);
    c.advance(10_000);
    expect(last(c)).toEqual([{ name: "/db", count: 1, agents: ["agent-1"], max: 1 }]);
  });

  it("omits instances that free resources would not help", () => {
    const c = cluster(1);
    c.outcome = () => ["TASK_FAILED"];
    c.http("POST", "/v2/apps", sleepApp("/crashing", 1, { backoffSeconds: 200 }));
    c.http("POST", "/v2/apps", sleepApp("/huge", 1, { cpus: 5 }));
    c.http("POST", "/v2/apps", sleepApp("/elsewhere", 1, { constraints: [["rack", "IS", "z"]] }));
    c.advance(100_000);
    expect(lists(c)).toEqual([[]]);
  });

  it("reaches an app behind many that no agent allows, and has at most 100 entries", () => {
    const c = new FakeCluster(agents(200, 1)).start();
    c.offerFree = () => {};
    const nowhere = Array.from({ length: 150 }, (_, i) => sleepApp(`/a${i}`, 1, { constraints: [["rack", "IS", `r${i}`]] }));
    c.http("PUT", "/v2/apps", nowhere);
    c.http(
      "PUT",
      "/v2/apps",
      Array.from({ length: 120 }, (_, i) => sleepApp(`/b${i}`)),
    );
    c.advance(4_000);
    expect(last(c).map(({ name }) => name?.[1])).toEqual(Array.from({ length: 100 }, () => "b"));
  });
});

describe("an offer that a waiting large instance fits", () => {
  it("goes to that instance, and not to older small apps or job runs", () => {
    const c = fill(cluster(1));
    for (let i = 0; i < 3; i++) c.http("POST", "/v1/jobs/small/runs");
    c.http("POST", "/v2/apps", sleepApp("/many", 10, { cpus: 1 }));
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 3 }));
    c.advance(10_000);
    finish(c, 3);
    c.advance(0);
    expect([c.running("/big").length, c.running("/many").length]).toEqual([1, 0]);
  });

  it("is not taken by job runs while the app waits for an emptier agent", () => {
    const c = fill(new FakeCluster(agents(2)).start());
    c.http("POST", "/v2/apps", sleepApp("/web", 2, { cpus: 2 }));
    finish(c, 2);
    c.advance(10_000);
    finish(c, 1, "agent-1");
    for (let i = 0; i < 3; i++) c.http("POST", "/v1/jobs/small/runs");
    finish(c, 2);
    c.advance(3_000);
    expect(c.running("/web")).toHaveLength(2);
  });
});
