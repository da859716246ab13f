import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, portsOfTask, sleepApp } from "./fake-cluster.ts";

describe("health", () => {
  const check = { protocol: "HTTP", path: "/health", gracePeriodSeconds: 30, intervalSeconds: 10, maxConsecutiveFailures: 3 };

  it("blocks a deployment until the task is healthy, and kills the task after too many failures", () => {
    const c = cluster(1);
    let status = 500;
    const probes: string[] = [];
    c.probe = (probe) => {
      probes.push(`${probe.protocol}://${probe.host}:${probe.port}${probe.path}`);
      return { kind: "http", status };
    };
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [check] }));
    c.advance(20_000);
    const [task] = c.running("/a");
    expect(new Set(probes)).toEqual(new Set([`http://host-0:${task && portsOfTask(task.info)[0]}/health`]));
    expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
    status = 200;
    c.advance(10_000);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    const [json] = c.http("GET", "/v2/apps//a").json.app.tasks;
    expect(json.healthCheckResults).toMatchObject([{ alive: true, consecutiveFailures: 0, instanceId: expect.any(String) }]);
    expect(c.http("GET", "/v2/apps//a").json.app.tasksHealthy).toBe(1);
    status = 503;
    c.advance(31_000);
    expect(c.types()).toEqual(
      expect.arrayContaining(["failed_health_check_event", "unhealthy_instance_kill_event", "health_status_changed_event"]),
    );
    expect(task?.state).toBe("TASK_KILLED");
  });

  it("does not run checks against an instance whose own version lacks them", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(1000);
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { healthChecks: [check] });
    c.advance(1000);
    const [upgrade] = c.http("GET", "/v2/deployments").json;
    c.http("DELETE", `/v2/deployments/${upgrade.id}?force=true`);
    c.advance(10_000);
    c.outcome = () => ["TASK_RUNNING"];
    c.http("PUT", "/v2/apps//a", { instances: 2 });
    c.advance(20_000);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    expect(c.running("/a")).toHaveLength(2);
  });

  it("never exceeds the limit of concurrent probes", () => {
    const c = cluster(3, { maxConcurrentHealthChecks: 2 });
    let open = 0;
    c.probe = () => {
      open++;
      return undefined;
    };
    c.http("POST", "/v2/apps", sleepApp("/a", 6, { healthChecks: [check] }));
    c.advance(60_000);
    expect(c.running("/a")).toHaveLength(6);
    expect(open).toBe(2);
  });

  it("uses the executor's results for MESOS_HTTP checks", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ ...check, protocol: "MESOS_HTTP" }] }));
    c.advance(1000);
    const [task] = c.running("/a");
    expect(task?.info.health_check).toMatchObject({
      type: "HTTP",
      http: { port: task && portsOfTask(task.info)[0], path: "/health" },
    });
    expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
    c.update(task?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true });
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    expect(c.http("GET", "/v2/apps//a").json.app.tasks[0].healthCheckResults[0].alive).toBe(true);
  });

  it("waits for readiness while it replaces an app", () => {
    const c = cluster(2);
    const ready = { name: "up", portName: "http", intervalSeconds: 5, timeoutSeconds: 2, preserveLastResponse: true };
    const app = sleepApp("/a", 1, { portDefinitions: [{ port: 0, name: "http" }], readinessChecks: [ready] });
    c.http("POST", "/v2/apps", app);
    c.advance(1000);
    let status = 503;
    c.probe = () => ({ kind: "http", status, contentType: "text/plain", body: "hm" });
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 7" });
    c.advance(12_000);
    expect(c.running("/a")).toHaveLength(2);
    const [deployment] = c.http("GET", "/v2/deployments").json;
    expect(deployment.currentActions[0].readinessCheckResults).toMatchObject([
      { name: "up", ready: false, lastResponse: { status: 503 } },
    ]);
    status = 200;
    c.advance(10_000);
    expect(c.running("/a")).toHaveLength(1);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  });

  it.each([
    ["tasks that were launched outside any deployment", (c: FakeCluster) => c.update(taskOf(c), "TASK_FAILED")],
    ["tasks that another Marathon has launched", (c: FakeCluster) => c.restart()],
  ])("checks the readiness of %s when a rollback relies on them", (_, disrupt) => {
    const c = cluster(2);
    const readinessChecks = [{ name: "up", portName: "http", intervalSeconds: 5, timeoutSeconds: 2 }];
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { portDefinitions: [{ port: 0, name: "http" }], readinessChecks }));
    c.advance(10_000);
    disrupt(c);
    c.advance(60_000);
    const kept = taskOf(c);
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { cmd: "broken" });
    c.advance(5_000);
    const [upgrade] = c.http("GET", "/v2/deployments").json;
    c.http("DELETE", `/v2/deployments/${upgrade.id}`);
    c.advance(20_000);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    expect(taskOf(c)).toBe(kept);
  });
});

function taskOf(c: FakeCluster): string {
  return c.running("/a")[0]?.info.task_id.value ?? "";
}

describe("a task that is killed for failing health checks is reported as a failure", () => {
  const checks = { gracePeriodSeconds: 0, intervalSeconds: 5, maxConsecutiveFailures: 2 };

  function expectSeen(c: FakeCluster, taskId: string, reason: string): void {
    const message = `Task was killed since health check failed. Reason: ${reason}`;
    const { app } = c.http("GET", "/v2/apps//a?embed=app.lastTaskFailure").json;
    expect(app.lastTaskFailure).toMatchObject({ appId: "/a", taskId, message, state: "TASK_KILLED", host: "host-0" });
    expect(c.storedJson("failures/a").message).toBe(message);
    expect(c.logs.filter((line) => line.includes(message) && line.includes(taskId))).toHaveLength(1);
    expect(c.types().filter((type) => type === "unhealthy_instance_kill_event")).toHaveLength(1);
    const [cause] = c.http("GET", "/v2/apps//a/explain").json.causes;
    expect(cause.text).toContain(message);
  }

  it("by Marathon", () => {
    const c = cluster(1);
    c.probe = () => ({ kind: "http", status: 500 });
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ ...checks, protocol: "HTTP", path: "/" }] }));
    c.advance(1_000);
    const killed = taskOf(c);
    c.advance(5_000);
    expectSeen(c, killed, "HTTP status 500 for /");
  });

  it("by Marathon, only once, however long the task takes to stop", () => {
    const c = cluster(1);
    c.probe = () => ({ kind: "http", status: 500 });
    c.obeysKills = false;
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ ...checks, protocol: "HTTP", path: "/" }] }));
    c.advance(25_000);
    expectSeen(c, taskOf(c), "HTTP status 500 for /");
  });

  it("by its executor, and the next task starts without its results", () => {
    const c = cluster(1);
    const check = { ...checks, protocol: "COMMAND", command: { value: "false" } };
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [check] }));
    c.advance(1_000);
    const killed = taskOf(c);
    const failed = { healthy: false, message: "exit status 1" } as const;
    c.update(killed, "TASK_RUNNING", failed);
    c.update(killed, "TASK_RUNNING", { ...failed, reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" });
    c.update(killed, "TASK_KILLING");
    c.update(killed, "TASK_KILLED", { healthy: false, message: "Command terminated with signal Terminated" });
    expectSeen(c, killed, "exit status 1");
    c.advance(6_000);
    expect(taskOf(c)).not.toBe(killed);
    expect(c.http("GET", "/v2/apps//a").json.app.tasks[0].healthCheckResults).toEqual([]);
  });
});

it("a task that an operator kills is not a failure, even if it is unhealthy", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ protocol: "COMMAND", command: { value: "false" } }] }));
  c.advance(1_000);
  const killed = taskOf(c);
  c.obeysKills = false;
  c.update(killed, "TASK_RUNNING", { healthy: false });
  c.http("DELETE", "/v2/apps//a/tasks");
  c.update(killed, "TASK_KILLED", { healthy: false });
  expect(c.http("GET", "/v2/apps//a?embed=app.lastTaskFailure").json.app.lastTaskFailure).toBeUndefined();
  expect(c.types()).not.toContain("unhealthy_instance_kill_event");
});

it("counts a failure of an executor's check once, however often the status is repeated", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ protocol: "COMMAND", command: { value: "false" } }] }));
  c.advance(1_000);
  c.update(taskOf(c), "TASK_RUNNING", { healthy: false, reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" });
  c.update(taskOf(c), "TASK_RUNNING", { healthy: false, reason: "REASON_RECONCILIATION" });
  c.update(taskOf(c), "TASK_RUNNING", { healthy: false, reason: "REASON_TASK_CHECK_STATUS_UPDATED" });
  const [task] = c.http("GET", "/v2/apps//a").json.app.tasks;
  expect(task.healthCheckResults).toMatchObject([{ alive: false, consecutiveFailures: 1 }]);
});

it("probes a starting service frequently, and a running one at the configured interval", () => {
  const c = cluster(1);
  const probedAtMs: number[] = [];
  let isUp = false;
  c.probe = () => {
    probedAtMs.push(c.nowMs);
    return isUp ? { kind: "tcp" } : { kind: "failed", message: "connection refused" };
  };
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [{ protocol: "TCP", intervalSeconds: 60 }] }));
  c.advance(8000);
  isUp = true;
  c.advance(130_000);
  expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  expect(probedAtMs.slice(1).map((ms, i) => (ms - (probedAtMs[i] ?? 0)) / 1000)).toEqual([5, 5, 5, 60, 60]);
});

it("does not count a probe result for a previous task against the current one", () => {
  const c = cluster(1);
  const probeIds: string[] = [];
  c.probe = (probe) => {
    probeIds.push(probe.probeId);
    return undefined;
  };
  c.http(
    "POST",
    "/v2/apps",
    sleepApp("/a", 1, { healthChecks: [{ protocol: "TCP", gracePeriodSeconds: 0, maxConsecutiveFailures: 1 }] }),
  );
  c.advance(2000);
  const [first] = c.running("/a");
  c.update(first?.info.task_id.value ?? "", "TASK_FAILED");
  c.advance(10_000);
  c.dispatch({ kind: "probeFinished", probeId: probeIds[0] ?? "", result: { kind: "failed", message: "timeout" } });
  expect(c.types()).not.toContain("unhealthy_instance_kill_event");
  expect(c.http("GET", "/v2/apps//a").json.app.tasks[0].healthCheckResults).toEqual([]);
  c.dispatch({ kind: "probeFinished", probeId: probeIds[1] ?? "", result: { kind: "failed", message: "timeout" } });
  expect(c.types()).toContain("unhealthy_instance_kill_event");
});
