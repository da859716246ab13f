import type { scheduler } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

it("does not log a lost acknowledgement, because the agent resends the update", () => {
  const c = cluster(1);
  const lines = c.logs.length;
  for (const type of ["ACKNOWLEDGE", "REVIVE"] as const)
    c.dispatch({ kind: "schedulerCallFailed", call: { type }, outcome: "failed", message: "other side closed" });
  expect(c.logs.slice(lines)).toEqual(["REVIVE may not have reached the master: other side closed"]);
});

describe("an ACCEPT that failed", () => {
  /** Creates an app whose launch was sent, but whose task has no status update yet. */
  function launched(c: FakeCluster): { readonly taskId: string; readonly call: scheduler.Call } {
    c.outcome = () => [];
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(1000);
    const call = c.calls.find(({ type }) => type === "ACCEPT");
    const [taskId] = c.tasks.keys();
    if (!call || taskId === undefined) throw new Error("nothing was launched");
    c.outcome = () => ["TASK_RUNNING"];
    return { taskId, call };
  }

  const running = (c: FakeCluster): string[] => c.running("/a").map((task) => task.info.task_id.value);
  const reconciledIds = (c: FakeCluster): string[] =>
    c.calls.flatMap(({ reconcile }) => (reconcile?.tasks ?? []).map((task) => task.task_id.value));

  it("is retried for its instances if the master rejected it", () => {
    const c = cluster(1);
    const { call } = launched(c);
    c.tasks.clear();
    c.dispatch({ kind: "schedulerCallFailed", call, outcome: "refused", message: "400 Bad Request" });
    c.advance(5_000);
    expect(running(c)).toEqual([expect.stringMatching(/\._app\.2$/)]);
    expect(reconciledIds(c)).toEqual([]);
  });

  it("may still have arrived: Marathon reconciles and keeps a task that the master knows", () => {
    const c = cluster(1);
    const { taskId, call } = launched(c);
    c.dispatch({ kind: "schedulerCallFailed", call, outcome: "failed", message: "other side closed" });
    expect(reconciledIds(c)).toEqual([taskId]);
    c.advance(5_000);
    c.update(taskId, "TASK_RUNNING");
    c.advance(30_000);
    expect([running(c), c.tasks.size]).toEqual([[taskId], 1]);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  });

  it("may not have arrived: a task that the master does not know is launched again", () => {
    const c = cluster(1);
    const { call } = launched(c);
    c.tasks.clear();
    c.dispatch({ kind: "schedulerCallFailed", call, outcome: "failed", message: "other side closed" });
    c.advance(5_000);
    expect(running(c)).toEqual([expect.stringMatching(/\._app\.2$/)]);
  });

  it("is reconciled again on the next connection if the first request was lost with the connection", () => {
    const c = cluster(1, { reconciliationInitialDelayMs: 3_600_000 });
    launched(c);
    c.tasks.clear();
    c.disconnect();
    c.advance(5_000);
    expect(running(c)).toEqual([expect.stringMatching(/\._app\.2$/)]);
  });

  it("is reconciled until the new master responds, even if its agent was never listed as missing", () => {
    const c = cluster(1, { reconciliationInitialDelayMs: 3_600_000 });
    launched(c);
    c.tasks.clear();
    // The master ignores requests until the agent has reregistered.
    c.ignoresReconciliation = true;
    c.disconnect();
    c.advance(3_000);
    c.ignoresReconciliation = false;
    c.advance(10_000);
    expect(running(c)).toEqual([expect.stringMatching(/\._app\.2$/)]);
    const requests = reconciledIds(c).length;
    c.advance(60_000);
    expect(reconciledIds(c)).toHaveLength(requests);
  });

  it("kills a task that turns up after its launch was considered failed", () => {
    const c = cluster(1);
    const { taskId, call } = launched(c);
    c.dispatch({ kind: "schedulerCallFailed", call, outcome: "refused", message: "503 Service Unavailable" });
    c.update(taskId, "TASK_RUNNING");
    expect(c.tasks.get(taskId)?.state).toBe("TASK_KILLED");
    c.advance(20_000);
    expect(running(c)).toEqual([expect.stringMatching(/\._app\.2$/)]);
  });

  it("does not retain an instance that was decommissioned in the meantime", () => {
    const c = cluster(1);
    c.obeysKills = false;
    const { call } = launched(c);
    c.http("PUT", "/v2/apps//a?force=true", { instances: 0 });
    c.tasks.clear();
    c.dispatch({ kind: "schedulerCallFailed", call, outcome: "refused", message: "400 Bad Request" });
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    expect([...c.store.keys()].filter((key) => key.startsWith("instances/"))).toEqual([]);
  });
});

it("replaces a task that was lost during a disconnection, unless --reconcile_on_connect is off", () => {
  const isReplaced = (reconcilesOnConnect: boolean): boolean => {
    const c = cluster(1, { reconcilesOnConnect });
    c.http("POST", "/v2/apps", sleepApp("/a", 1));
    c.advance(60_000);
    c.tasks.clear();
    c.disconnect();
    c.advance(60_000);
    return c.running("/a").length === 1;
  };
  expect([isReplaced(true), isReplaced(false)]).toEqual([true, false]);
});

it("counts the launches that a failover has lost as one failure", () => {
  const c = cluster(10);
  c.outcome = () => [];
  c.http("POST", "/v2/apps", sleepApp("/a", 50));
  c.advance(1_000);
  expect(c.tasks.size).toBe(50);
  c.tasks.clear();
  c.outcome = () => ["TASK_RUNNING"];
  c.restart();
  c.advance(10_000);
  expect(c.running("/a")).toHaveLength(50);
});

it("resends a kill as soon as its agent has returned", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", sleepApp("/a", 2, { constraints: [["hostname", "UNIQUE"]] }));
  c.advance(60_000);
  const agents = c.agents.map(({ id }) => ({ id, sinceMs: c.nowMs }));
  c.dispatch({ kind: "missingAgentsListed", agents });
  c.obeysKills = false;
  c.http("DELETE", "/v2/apps/a");
  c.advance(1_000);
  c.obeysKills = true;
  c.dispatch({ kind: "missingAgentsListed", agents: agents.slice(1) });
  expect(c.running().map(({ info }) => info.agent_id.value)).toEqual([agents[1].id]);
});
