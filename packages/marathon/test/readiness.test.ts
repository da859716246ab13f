import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

const readinessChecks = [{ name: "up", portName: "http", intervalSeconds: 2, timeoutSeconds: 1 }];
const withCheck = { portDefinitions: [{ port: 0, name: "http" }], readinessChecks };

/** Returns a cluster whose services become ready the given time after their first probe. */
function slowCluster(readyAfterMs: number): FakeCluster {
  const c = cluster(2);
  const firstProbeMs = new Map<string, number>();
  c.probe = ({ host, port }) => {
    const service = `${host}:${port}`;
    const sinceMs = firstProbeMs.get(service) ?? c.nowMs;
    firstProbeMs.set(service, sinceMs);
    return { kind: "http", status: c.nowMs - sinceMs >= readyAfterMs ? 200 : 503 };
  };
  return c;
}

function results(c: FakeCluster, id: string): Json[] {
  return c.http("GET", `/v2/apps/${id}?embed=app.readiness`).json.app.readinessCheckResults;
}

const isDeploying = (c: FakeCluster): boolean => c.http("GET", "/v2/deployments").json.length > 0;

describe("a deployment waits until the tasks that it launches are ready", () => {
  it("for a new app", () => {
    const c = slowCluster(12_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 2, withCheck));
    c.advance(11_000);
    expect(c.running("/a")).toHaveLength(2);
    expect(isDeploying(c)).toBe(true);
    expect(results(c, "/a")).toMatchObject([{ ready: false }, { ready: false }]);
    const { causes } = c.http("GET", "/v2/apps//a/explain").json;
    const [{ waitsFor }] = c.http("GET", "/v2/deployments?embed=waitsFor").json;
    const readiness = [{ name: "up", ready: false, problem: "HTTP status 503 for /" }];
    expect(waitsFor).toMatchObject([
      { app: "/a", action: "ScaleApplication", wanted: 2, counts: { readiness: 2 }, instances: [{ readiness }, { readiness }] },
    ]);
    expect(causes[0]).toMatchObject({ kind: "notReady", instances: 2, text: expect.stringContaining("HTTP status 503") });
    c.advance(4_000);
    expect(isDeploying(c)).toBe(false);
  });

  it("for an app that is scaled up, without probing the old tasks", () => {
    const c = slowCluster(12_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(20_000);
    const [old] = c.running("/a");
    c.http("PUT", "/v2/apps//a", { instances: 2 });
    c.advance(10_000);
    expect(c.running("/a")).toHaveLength(2);
    expect(isDeploying(c)).toBe(true);
    const known = results(c, "/a");
    expect(known).toMatchObject([{ ready: false }]);
    expect(known[0].taskId).not.toBe(old?.info.task_id.value);
    c.advance(5_000);
    expect(isDeploying(c)).toBe(false);
  });

  it("even if they are healthy", () => {
    const c = slowCluster(12_000);
    const healthChecks = [{ protocol: "COMMAND", command: { value: "true" } }];
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { ...withCheck, healthChecks }));
    c.advance(5_000);
    c.update(c.running("/a")[0]?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true });
    c.advance(5_000);
    expect(c.http("GET", "/v2/apps//a").json.app.tasksHealthy).toBe(1);
    expect(isDeploying(c)).toBe(true);
    c.advance(5_000);
    expect(isDeploying(c)).toBe(false);
  });

  it("for an app that another app depends on", () => {
    const c = slowCluster(12_000);
    const apps = [sleepApp("/g/db", 1, withCheck), sleepApp("/g/web", 1, { dependencies: ["/g/db"] })];
    c.http("PUT", "/v2/groups//g", { id: "/g", apps });
    c.advance(11_000);
    expect(c.running("/g/web")).toHaveLength(0);
    const [waits] = c.http("GET", "/v2/apps//g/web/explain").json.causes;
    expect(waits.text).toContain("the dependency /g/db (1 of 1 running, 1 not ready yet)");
    c.advance(6_000);
    expect(c.running("/g/web")).toHaveLength(1);
  });

  it("after a leader failover, probing only the new tasks", () => {
    const c = slowCluster(12_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(20_000);
    c.http("PUT", "/v2/apps//a", { instances: 2 });
    c.advance(4_000);
    c.restart();
    c.advance(4_000);
    expect(isDeploying(c)).toBe(true);
    expect(results(c, "/a")).toMatchObject([{ ready: false }]);
    c.advance(10_000);
    expect(isDeploying(c)).toBe(false);
  });

  it("after a forced change replaces the deployment", () => {
    const c = slowCluster(12_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(9_000);
    c.http("PUT", "/v2/apps//a?force=true", { instances: 2 });
    c.advance(1_000);
    expect(results(c, "/a")).toMatchObject([{ ready: false }, { ready: false }]);
    c.advance(15_000);
    expect(isDeploying(c)).toBe(false);
  });
});

describe("readiness results are discarded with their deployment", () => {
  it("when it finishes", () => {
    const c = slowCluster(0);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(5_000);
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 6" });
    c.advance(5_000);
    expect(isDeploying(c)).toBe(false);
    expect(results(c, "/a")).toEqual([]);
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 7" });
    c.advance(3_000);
    const [deployment] = c.http("GET", "/v2/deployments").json;
    expect(deployment.currentActions[0].readinessCheckResults).toEqual([]);
  });

  it("and none exist for a task that is launched between deployments", () => {
    const c = slowCluster(12_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(20_000);
    c.update(c.running("/a")[0]?.info.task_id.value ?? "", "TASK_FAILED");
    c.advance(5_000);
    expect(c.running("/a")).toHaveLength(1);
    expect(results(c, "/a")).toEqual([]);
  });

  it("when it is cancelled, including the result of a pending probe", () => {
    const c = slowCluster(60_000);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, withCheck));
    c.advance(5_000);
    const open: string[] = [];
    c.probe = ({ probeId }) => {
      open.push(probeId);
      return undefined;
    };
    c.advance(2_000);
    const [deployment] = c.http("GET", "/v2/deployments").json;
    c.http("DELETE", `/v2/deployments/${deployment.id}?force=true`);
    for (const probeId of open) c.dispatch({ kind: "probeFinished", probeId, result: { kind: "http", status: 503 } });
    expect(open).toHaveLength(1);
    expect(results(c, "/a")).toEqual([]);
  });
});
