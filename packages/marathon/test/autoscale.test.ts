import { describe, expect, it } from "vitest";
import { withCurrentTasks } from "../src/backup/with-current-tasks.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { resident } from "./resident-app.ts";

const autoscale = { minInstances: 1, maxInstances: 8, cpuPercent: 50, scaleDownDelaySeconds: 120 };
const web = (settings: object = {}, more: object = {}) =>
  sleepApp("/a", 1, { autoscale: { ...autoscale, ...settings }, ...more });

interface Load {
  /** The CPU usage of all instances together, as a percentage of one instance's `cpus`. */
  cpuPercent: number;
  memMiB: number;
  readonly failing: Set<string>;
  readonly silent: Set<string>;
}

/** Creates an app or pod whose running instances share a load that the test changes. */
function withLoad(definition: object = web(), cpuPercent = 0, agentCount = 3): { c: FakeCluster; load: Load } {
  const c = cluster(agentCount);
  const load: Load = { cpuPercent, memMiB: 1, failing: new Set(), silent: new Set() };
  const cpuTimes = new Map<string, { atMs: number; seconds: number }>();
  c.measure = (agentId) => {
    if (load.silent.has(agentId)) return undefined;
    if (load.failing.has(agentId)) return { samples: [], error: "connection refused" };
    const running = c.running();
    const samples = running.flatMap(({ agent, info, group }) => {
      if (agent.id !== agentId) return [];
      const executorId = group?.executor.executor_id.value ?? info.task_id.value;
      const last = cpuTimes.get(executorId) ?? { atMs: c.nowMs, seconds: 0 };
      const seconds = last.seconds + ((load.cpuPercent / 1000 / running.length) * (c.nowMs - last.atMs)) / 1000;
      cpuTimes.set(executorId, { atMs: c.nowMs, seconds });
      return { executorId, sampledAtMs: c.nowMs, cpuSeconds: seconds, memMiB: load.memMiB };
    });
    return { samples };
  };
  apply(c, definition);
  c.advance(90_000);
  return { c, load };
}

function apply(c: FakeCluster, definition: object): void {
  const { status, text } = c.http("POST", "/v2/apply", [definition]);
  expect(status, text).toBe(200);
}

const count = (c: FakeCluster): number => c.http("GET", "/v2/apps/a").json.app.instances;
const status = (c: FakeCluster): Json => c.http("GET", "/v2/apps/a/explain").json.autoscale;
const versions = (c: FakeCluster): string[] => c.http("GET", "/v2/apps/a/versions").json.versions;
const taskIds = (c: FakeCluster): string[] => c.running().map(({ info }) => info.task_id.value);
const commands = (c: FakeCluster): string[] =>
  c
    .running()
    .map(({ info }) => info.command?.value ?? "")
    .sort();

describe("the autoscaler", () => {
  it("scales up with the load, and down after the delay, without new versions or deployments", () => {
    const { c, load } = withLoad(web(), 190);
    expect([count(c), c.running().length]).toEqual([4, 4]);
    expect(status(c).lastScaling.text).toBe(
      "scaled up from 1 to 4 instances: CPU usage is 190% per instance (target 50%, requires 4 instances)",
    );
    expect(status(c).decision).toMatchObject({ code: "onTarget", metrics: [{ name: "cpuPercent", average: 47.5, desired: 4 }] });
    load.cpuPercent = 60;
    c.advance(90_000);
    expect([count(c), status(c).decision.code]).toEqual([4, "scaleDownDelayed"]);
    c.advance(status(c).decision.scaleDownAtMs - c.nowMs - 1);
    expect(count(c)).toBe(4);
    c.advance(15_000);
    expect([count(c), c.running().length]).toEqual([2, 2]);
    expect(versions(c)).toHaveLength(1);
    expect(c.http("GET", "/v2/history?app=/a&kind=scaling").json.entries).toMatchObject([
      { code: "autoscaled", from: 1, to: 4 },
      { code: "autoscaled", from: 4, to: 2 },
    ]);
    expect(c.types().filter((type) => type === "deployment_success")).toHaveLength(1);
    expect(c.published.filter(({ type }) => type === "app_autoscaled").map(({ data }) => data.to)).toEqual([4, 2]);
  });

  it.each([
    [54, 1, "onTarget"],
    [56, 2, "onTarget"],
    [5, 1, "atMinimum"],
    [2000, 8, "atMaximum"],
  ])("runs a load of %i percent on %i instances: %s", (cpuPercent, instances, code) => {
    const { c } = withLoad(web(), cpuPercent);
    expect([count(c), status(c).decision.code]).toEqual([instances, code]);
  });

  it("at most doubles the count or adds four instances in one decision", () => {
    const { c } = withLoad(web({ maxInstances: 30 }), 5000);
    const counts = c.published.filter(({ type }) => type === "app_autoscaled").map(({ data }) => data.to);
    expect(counts.slice(0, 3)).toEqual([5, 10, 20]);
  });

  it("restarts the delay after a short peak", () => {
    const { c, load } = withLoad(web(), 190);
    for (const cpuPercent of [10, 190, 10]) {
      load.cpuPercent = cpuPercent;
      c.advance(cpuPercent === 10 ? 90_000 : 30_000);
    }
    expect(count(c)).toBe(4);
  });

  it("follows the metric that requires the most instances", () => {
    const { c, load } = withLoad(web({ memPercent: 50, maxInstances: 3 }));
    load.memMiB = 30;
    c.advance(90_000);
    expect(status(c).decision).toMatchObject({ to: 3, metrics: [{ desired: 0 }, { name: "memPercent", average: 93.75 }] });
  });

  it("ignores instances that have not passed their health checks", () => {
    const { c } = withLoad(web(), 0);
    c.probe = () => ({ kind: "failed", message: "refused" });
    apply(c, { ...web(), id: "/b", portDefinitions: [{ port: 0 }], healthChecks: [{ gracePeriodSeconds: 900 }] });
    c.measure = () => ({
      samples: taskIds(c).map((executorId) => ({ executorId, sampledAtMs: c.nowMs, cpuSeconds: c.nowMs, memMiB: 1 })),
    });
    c.advance(120_000);
    expect(c.http("GET", "/v2/apps/b/explain").json.autoscale.decision).toMatchObject({ code: "missingMetrics", to: 1 });
  });

  it("removes the instances that found no capacity once the load falls", () => {
    const { c, load } = withLoad(web({}, { mem: 2000 }), 2000, 1);
    expect([count(c), c.running().length]).toEqual([8, 2]);
    load.cpuPercent = 10;
    c.advance(180_000);
    expect([count(c), c.running().length]).toEqual([1, 1]);
  });

  it("stops measuring and forgets the app when autoscale is removed", () => {
    const { c } = withLoad(web(), 190);
    const before = taskIds(c);
    apply(c, sleepApp("/a", 4));
    c.advance(30_000);
    expect([status(c), c.storedJson("last-autoscaling/a"), taskIds(c)]).toEqual([undefined, undefined, before]);
    expect(c.marathon.state.autoscale).toMatchObject({ isRunning: false, agents: new Map() });
  });
});

describe("missing metrics", () => {
  it.each(["failing", "silent"] as const)("prevent scaling down while one agent is %s, but not scaling up", (fault) => {
    const { c, load } = withLoad(web(), 190);
    load[fault].add(c.running()[0]!.agent.id);
    load.cpuPercent = 0;
    c.advance(600_000);
    expect([count(c), status(c).decision.code]).toEqual([4, "missingMetrics"]);
    expect(status(c).decision.text).toMatch(fault === "failing" ? /agent on host-\d failed: connection refused/ : /no recent/);
    load.cpuPercent = 2000;
    c.advance(60_000);
    expect(count(c)).toBe(8);
    load.cpuPercent = 0;
    c.advance(600_000);
    load[fault].clear();
    c.advance(100_000);
    expect(count(c)).toBe(8);
    c.advance(60_000);
    expect(count(c)).toBe(1);
  });

  it("make a new leader wait for the whole delay, with the stored count and the last change", () => {
    const { c, load } = withLoad(web(), 190);
    load.cpuPercent = 0;
    c.advance(100_000);
    c.restart();
    expect(status(c)).toEqual({ settings: expect.anything(), lastScaling: expect.objectContaining({ from: 1, to: 4 }) });
    c.advance(120_000);
    expect([count(c), c.running().length]).toEqual([4, 4]);
    c.advance(60_000);
    expect(count(c)).toBe(1);
  });
});

describe("requestsPerSecond", () => {
  const definition = web({ cpuPercent: undefined, requestsPerSecond: 10 }, { expose: { host: "a.test" } });

  function open(c: FakeCluster, id: string, groups = ["external"]): void {
    c.dispatch({ kind: "watchOpened", watcher: { id, kind: "proxy", host: id, port: 80, groups } });
  }

  function report(c: FakeCluster, rates: Record<string, number>, forMs: number): void {
    for (let passedMs = 0; passedMs < forMs; passedMs += 5000) {
      const { revision } = c.marathon.state.services;
      for (const [watcherId, rate] of Object.entries(rates))
        c.dispatch({ kind: "watchReported", watcherId, report: { revision, busyEndpoints: [], requestRates: { "/a": rate } } });
      c.advance(5000);
    }
  }

  it("adds up the proxies, and does not scale down for 15 minutes after one of them has disconnected", () => {
    const { c } = withLoad(definition);
    expect(c.http("GET", "/v2/services/a").json.service.countsRequests).toBe(true);
    for (const id of ["p1", "p2"]) open(c, id);
    report(c, { p1: 10, p2: 28 }, 60_000);
    expect(count(c)).toBe(4);
    c.dispatch({ kind: "watchClosed", watcherId: "p2" });
    report(c, { p1: 10 }, 890_000);
    expect([count(c), status(c).decision.text]).toEqual([4, expect.stringContaining("no recent report from 1 proxy")]);
    report(c, { p1: 10 }, 180_000);
    expect(count(c)).toBe(1);
  });

  it("does not mistake the report of a proxy in another group for low load", () => {
    const { c } = withLoad({ ...definition, instances: 3 });
    open(c, "p1", ["internal"]);
    report(c, { p1: 0 }, 300_000);
    expect([count(c), status(c).decision.text]).toEqual([3, expect.stringContaining("no proxy serves the app")]);
  });
});

describe("changes by clients", () => {
  it("keep the count in apply and in its dry run, whatever the definition says", () => {
    const { c } = withLoad(web(), 190);
    const before = taskIds(c);
    expect(c.http("POST", "/v2/apply?dryRun=true", [{ ...web(), instances: 2 }]).json.apps).toEqual([]);
    apply(c, web());
    expect(c.http("PUT", "/v2/apps/a", web()).status).toBe(200);
    expect(c.http("PUT", "/v2/groups", { apps: [web()] }).status).toBe(200);
    expect([count(c), taskIds(c), versions(c).length]).toEqual([4, before, 1]);
  });

  it("apply new limits immediately, without a restart", () => {
    const { c } = withLoad(web({ minInstances: 2 }), 190);
    const before = taskIds(c);
    apply(c, web({ maxInstances: 3 }));
    c.advance(1000);
    expect(count(c)).toBe(3);
    expect(before).toEqual(expect.arrayContaining(taskIds(c)));
  });

  it("scale within the limits for at least the delay, and are rejected outside them", () => {
    const { c } = withLoad(web({ minInstances: 2 }));
    const { status: code, text } = c.http("PUT", "/v2/apps/a", { instances: 9 });
    expect([code, text]).toEqual([422, expect.stringContaining("autoscale allows 2 to 8 instances")]);
    expect(c.http("PUT", "/v2/apps/a", { instances: 6 }).status).toBe(200);
    c.advance(120_000);
    expect(c.running()).toHaveLength(6);
    c.advance(60_000);
    expect(c.running()).toHaveLength(2);
    expect(c.http("PUT", "/v2/groups", { scaleBy: 10 }).status).toBe(200);
    expect(count(c)).toBe(8);
  });

  it("suspend the app and its autoscaler with 0 instances, until the next apply", () => {
    const { c } = withLoad(web({ minInstances: 2 }), 190);
    c.http("PUT", "/v2/apps/a", { instances: 0 });
    c.advance(300_000);
    expect([count(c), status(c).decision]).toEqual([0, undefined]);
    apply(c, web({ minInstances: 2 }));
    expect(count(c)).toBe(2);
  });

  it("keep the count in a rolling update, and in a rollback that skips a restart", () => {
    const { c, load } = withLoad(web({}, { cmd: "v1" }), 90);
    apply(c, web({}, { cmd: "v2" }));
    c.advance(60_000);
    expect(commands(c)).toEqual(["v2", "v2"]);
    c.http("POST", "/v2/apps/a/restart");
    c.advance(60_000);
    load.cpuPercent = 140;
    c.advance(60_000);
    expect(c.http("POST", "/v2/apps/a/rollback").status).toBe(200);
    expect(count(c)).toBe(3);
    c.advance(60_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1"]);
  });

  it("keep the count that was reached during an update when its deadline rolls it back", () => {
    const release = (cmd: string, more = {}) => web({}, { cmd, upgradeStrategy: { deadlineSeconds: 200 }, ...more });
    const { c, load } = withLoad(release("v1"), 90);
    apply(c, release("v2", { constraints: [["hostname", "LIKE", "nowhere"]] }));
    load.cpuPercent = 190;
    c.advance(60_000);
    expect(count(c)).toBe(4);
    c.restart();
    c.advance(240_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1", "v1"]);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  });

  it.each([
    ["its update", web({}, { cmd: "v2", dependencies: ["/db"] })],
    ["a change of its limits", web({ maxInstances: 9 }, { cmd: "v1", dependencies: ["/db"] })],
  ])("do not stop the scaling of an app while %s waits for a dependency", (_, changed) => {
    const { c, load } = withLoad(sleepApp("/db", 0), 90);
    apply(c, web({}, { cmd: "v1", dependencies: ["/db"] }));
    c.advance(90_000);
    const db = sleepApp("/db", 1, { constraints: [["hostname", "LIKE", "nowhere"]] });
    expect(c.http("POST", "/v2/apply", [db, changed]).status).toBe(200);
    load.cpuPercent = 190;
    c.advance(60_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1", "v1"]);
    load.cpuPercent = 10;
    c.advance(180_000);
    expect([count(c), commands(c)]).toEqual([1, ["v1"]]);
  });

  it("scale only the old version while a canary waits, also after a failover", () => {
    const release = (cmd: string) => web({ minInstances: 2 }, { cmd, upgradeStrategy: { canary: { instances: 1 } } });
    const { c, load } = withLoad(release("v1"));
    apply(c, release("v2"));
    c.advance(60_000);
    load.cpuPercent = 190;
    c.advance(60_000);
    c.restart();
    c.advance(30_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1", "v2"]);
    load.cpuPercent = 0;
    c.advance(240_000);
    expect(commands(c)).toEqual(["v1", "v2"]);
    expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
  });

  it("scale only the running version while a canary waits, if that version has resumed a suspended app", () => {
    const release = (cmd: string) => web({ minInstances: 2 }, { cmd, upgradeStrategy: { canary: { instances: 1 } } });
    const { c, load } = withLoad({ ...release("v0"), instances: 0 });
    for (const cmd of ["v1", "v2"]) {
      expect(c.http("PUT", "/v2/apps/a?force=true", release(cmd)).status).toBe(200);
      c.advance(60_000);
    }
    expect(commands(c)).toEqual(["v1", "v2"]);
    load.cpuPercent = 190;
    c.advance(60_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1", "v2"]);
  });

  it("keep the count and the tasks when a backup of the same version is restored", () => {
    const { c, load } = withLoad();
    const backup = new Map(c.store);
    load.cpuPercent = 190;
    c.advance(60_000);
    const [before, restored] = [taskIds(c), withCurrentTasks(c.store, backup)];
    c.store.clear();
    for (const [key, value] of restored) c.store.set(key, value);
    c.restart();
    c.advance(30_000);
    expect([before.length, taskIds(c)]).toEqual([4, before]);
  });
});

it("a pod is autoscaled, keeps its count in apply, and can be scaled manually", () => {
  const containers = [{ name: "web", exec: { command: { shell: "serve" } }, resources: { cpus: 0.1, mem: 32 } }];
  const pod = { id: "/a", containers, autoscale };
  const { c } = withLoad(pod, 190);
  apply(c, pod);
  expect(c.http("PUT", "/v2/pods/a", pod).status).toBe(200);
  c.restart();
  const read = c.http("GET", "/v2/pods/a").json;
  expect([read.scaling.instances, c.running().length]).toEqual([4, 4]);
  expect(c.http("PUT", "/v2/pods/a", { ...read, scaling: { kind: "fixed", instances: 6 } }).status).toBe(200);
  c.advance(10_000);
  expect(c.running()).toHaveLength(6);
});

it.each([
  ["needs a target", web({ cpuPercent: undefined })],
  ["/autoscale/maxInstances", web({ maxInstances: undefined })],
  ["/autoscale/minInstances", web({ minInstances: 0 })],
  ["must not be less than minInstances (9)", web({ minInstances: 9 })],
  ["needs an HTTP route", web({ requestsPerSecond: 5 }, { expose: { listenPort: 9000 } })],
  ["mem must be greater than 0", web({ memPercent: 50 }, { mem: 0 })],
  ["greater than the number of canaries (1)", web({}, { upgradeStrategy: { canary: { instances: 1 } } })],
  ["cannot be combined with onEveryAgent", web({}, { onEveryAgent: true })],
  ["cannot be combined with persistent volumes", resident("/a", 1, { autoscale })],
  ["MARATHON_SINGLE_INSTANCE_APP", web({}, { labels: { MARATHON_SINGLE_INSTANCE_APP: "true" } })],
])("an invalid definition is rejected: %s", (message, definition) => {
  const { status: code, text } = cluster().http("POST", "/v2/apps", definition);
  expect([code, text]).toEqual([expect.toBeOneOf([400, 422]), expect.stringContaining(message)]);
});
