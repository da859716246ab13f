import { describe, expect, it } from "vitest";
import { forbiddenToWatch, isInUse, ServiceTable } from "../src/index.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";
import { allow, teams } from "./teams.ts";

const ports = { portDefinitions: [{ port: 0, name: "http" }] };
const checked = {
  ...ports,
  healthChecks: [{ protocol: "HTTP", path: "/health", intervalSeconds: 5, maxConsecutiveFailures: 3 }],
};
const readied = { ...ports, readinessChecks: [{ portName: "http", path: "/ready", intervalSeconds: 2, timeoutSeconds: 1 }] };

/** A cluster with watchers that report only when a test calls `report`. */
class WatchedCluster extends FakeCluster {
  table = new ServiceTable();
  /** Every endpoint of every update, in order. */
  readonly sent = [];
  readonly updates = [];
  syncs = 0;

  constructor(count = 3, config = {}) {
    super(agents(count, 1_000, 1e6), config);
    this.onServices = (update) => {
      if (update === "synced") return void this.syncs++;
      this.table.apply(update);
      this.updates.push(update);
      this.sent.push(...update.services.flatMap(({ endpoints }) => endpoints));
    };
    this.start();
  }

  connect(id = "edge") {
    this.dispatch({ kind: "watchOpened", watcher: { id, kind: "proxy", host: id, port: 80 } });
    return this;
  }

  report(busyEndpoints = [], watcherId = "edge", revision = this.table.revision) {
    this.dispatch({ kind: "watchReported", watcherId, report: { revision, busyEndpoints } });
  }

  failOver() {
    this.table = new ServiceTable();
    this.sent.length = 0;
    this.restart();
  }

  deploy(app, path = "/v2/apps") {
    expect(this.http("POST", path, app).status).toBe(201);
    this.advance(12_000);
    return this;
  }

  endpoints(id = "/a") {
    return [...(this.table.rows.get(id)?.endpoints.values() ?? [])];
  }

  states(id = "/a") {
    return this.endpoints(id)
      .map(({ state }) => state)
      .sort();
  }

  get killed() {
    return [...new Set(this.calls.flatMap(({ kill }) => kill?.task_id.value ?? []))];
  }

  get draining() {
    return this.endpoints()
      .filter(({ state }) => state === "draining")
      .map(({ id }) => id);
  }
}

const watched = (app = sleepApp("/a", 2, ports)) => new WatchedCluster().connect().deploy(app);
const answering = (statusOf) => (probe) => ({ kind: "http", status: statusOf(probe) });

describe("endpoint states", () => {
  it("follow health, readiness, kills and the loss of an agent", () => {
    const c = new WatchedCluster().connect();
    const status = { "/health": 503, "/ready": 503 };
    c.probe = answering(({ path }) => status[path]);
    c.deploy(sleepApp("/a", 1, { ...checked, ...readied, unreachableStrategy: "disabled" }));
    const [{ id }] = c.endpoints();
    for (const [path, code] of [
      ["/health", 200],
      ["/ready", 200],
      ["/health", 500],
      ["/health", 200],
    ]) {
      status[path] = code;
      c.advance(5_000);
    }
    for (const state of ["TASK_UNREACHABLE", "TASK_RUNNING", "TASK_KILLING"]) c.update(id, state);
    const states = "starting notReady serving unhealthy serving unreachable serving draining";
    expect(c.sent.map(({ state }) => state).join(" ")).toBe(states);
    c.update(id, "TASK_KILLED");
    expect(c.endpoints().map((one) => one.id)).not.toContain(id);
  });

  it("wait for the readiness checks of a task that is launched between deployments, also after a failover", () => {
    const c = watched(sleepApp("/a", 2, readied));
    c.probe = answering(() => 503);
    c.update(c.endpoints()[0].id, "TASK_FAILED");
    c.advance(10_000);
    expect(c.states()).toEqual(["notReady", "serving"]);
    expect(c.http("GET", "/v2/apps/a/explain").json.causes).toContainEqual(expect.objectContaining({ kind: "notReady" }));
    c.failOver();
    c.advance(5_000);
    expect(c.sent.map(({ state }) => state).sort()).toEqual(["notReady", "serving"]);
    c.probe = answering(() => 200);
    c.advance(2_000);
    expect(c.states()).toEqual(["serving", "serving"]);
    expect([...c.store.keys()].filter((key) => key.startsWith("endpoints/"))).toEqual([]);
  });

  it("keep a healthy instance serving through a failover, until a check fails", () => {
    const c = watched(sleepApp("/a", 2, checked));
    const [sick] = c.endpoints();
    c.probe = answering(({ probeId }) => (probeId.includes(sick.id) ? 500 : 200));
    c.advance(5_000);
    c.probe = () => undefined;
    c.failOver();
    expect(c.sent.map(({ state }) => state).sort()).toEqual(["serving", "starting"]);
    c.probe = answering(() => 500);
    c.failOver();
    c.advance(1_000);
    expect(c.states()).toEqual(["starting", "starting"]);
  });

  it("describe a pod by its executor ID", () => {
    const container = (name, endpoints) => ({
      name,
      exec: { command: { shell: "x" } },
      resources: { cpus: 0.1, mem: 32 },
      endpoints,
    });
    const containers = [container("one", []), container("two", [{ name: "http", hostPort: 0 }])];
    const c = new WatchedCluster().connect().deploy({ id: "/a", containers }, "/v2/pods");
    const taskIds = [...c.tasks.keys()];
    expect(c.endpoints()).toMatchObject([{ state: "serving", taskIds, ports: [{ hostPort: expect.any(Number) }] }]);
    c.http("DELETE", "/v2/pods/a");
    c.report(c.draining);
    expect(c.killed).toEqual([]);
    c.report();
    expect(c.killed).toEqual(taskIds);
  });

  it.each([
    [undefined, 0.25],
    [10, 0.1],
    [0, 0],
    [100, 1],
  ])("give canaries with weight %s the share %s until promotion", (weight, share) => {
    const c = watched(sleepApp("/a", 4, { ...ports, drainSeconds: 0, upgradeStrategy: { canary: { instances: 1, weight } } }));
    const old = c.endpoints().map(({ id }) => id);
    const { deploymentId } = c.http("PUT", "/v2/apps/a", { cmd: "new" }).json;
    c.advance(20_000);
    const sum = (endpoints) => endpoints.reduce((total, one) => total + one.weight, 0);
    expect(sum(c.endpoints().filter(({ id }) => !old.includes(id))) / sum(c.endpoints())).toBeCloseTo(share);
    expect(c.http("POST", `/v2/deployments/${deploymentId}/promote`).status).toBeLessThan(300);
    expect(c.endpoints().every((one) => one.weight === 1)).toBe(true);
  });
});

describe("connection draining", () => {
  it.each([
    ["an update", (c) => c.http("PUT", "/v2/apps/a", { cmd: "new" })],
    ["a restart", (c) => c.http("POST", "/v2/apps/a/restart")],
    ["a scale-down", (c) => c.http("PUT", "/v2/apps/a", { instances: 1 })],
    ["a deletion", (c) => c.http("DELETE", "/v2/apps/a")],
    ["a deletion of the group", (c) => c.http("DELETE", "/v2/groups/")],
    ["the kill API", (c) => c.http("DELETE", `/v2/apps/a/tasks/${c.endpoints()[0].id}`)],
    ["a kill with scale", (c) => c.http("POST", "/v2/tasks/delete?scale=true", { ids: [c.endpoints()[0].id] })],
    [
      "a rollback",
      (c) => {
        const { deploymentId } = c.http("PUT", "/v2/apps/a", { cmd: "new" }).json;
        c.advance(1_000);
        c.http("DELETE", `/v2/deployments/${deploymentId}`);
      },
    ],
  ])("delays the kills of %s until every watcher has released the instance, also across a failover", (_, act) => {
    const c = watched().connect("second");
    act(c);
    c.advance(5_000);
    const { draining } = c;
    expect(draining).not.toEqual([]);
    c.report([], "second");
    c.report(draining);
    c.failOver();
    c.advance(3_000);
    expect(c.draining).toEqual(expect.arrayContaining(draining));
    c.connect().report();
    expect(c.killed).toEqual([]);
    c.connect("second").report(draining, "second");
    expect(c.killed).toEqual([]);
    c.report([], "second");
    expect(c.killed).toEqual(expect.arrayContaining(draining));
  });

  it("drains an instance with persistent volumes before it is stopped or wiped", () => {
    const c = watched(resident("/a", 2, ports));
    c.http("PUT", "/v2/apps/a", { instances: 1 });
    c.http("DELETE", `/v2/apps/a/tasks/${c.endpoints().find(({ state }) => state === "serving").id}?wipe=true`);
    expect([c.draining.length, c.killed]).toEqual([2, []]);
    c.report();
    expect(c.killed).toHaveLength(2);
  });

  it("withdraws an old instance only after its replacement has been serving for 2 s", () => {
    const c = watched(sleepApp("/a", 1, ports));
    const times = {};
    c.sent.length = 0;
    c.afterEach = () => c.sent.splice(0).forEach(({ state }) => (times[state] ??= c.nowMs));
    c.http("PUT", "/v2/apps/a", { cmd: "new" });
    c.advance(10_000);
    expect(times.draining - times.serving).toBe(2_000);
  });

  it("keeps the service of a deleted app until its instances are gone, but gives its route to a new app", () => {
    const exposed = { ...ports, expose: { host: "shop.example.com" } };
    const c = watched(sleepApp("/a", 1, exposed));
    c.http("DELETE", "/v2/apps/a");
    expect(c.table.rows.get("/a").definition.routes).toHaveLength(1);
    c.http("POST", "/v2/apps", sleepApp("/b", 1, exposed));
    expect([...c.table.rows.values()].map(({ definition }) => definition.routes.length)).toEqual([0, 1]);
    c.report();
    expect([...c.table.rows.keys()]).toEqual(["/b"]);
  });

  it("kills after drainSeconds, and says which watcher it waits for", () => {
    const c = watched(sleepApp("/a", 2, { ...ports, drainSeconds: 7 })).connect("idle");
    c.http("PUT", "/v2/apps/a", { instances: 1 });
    c.report([], "idle");
    c.report([], "edge", c.table.revision - 1);
    c.report([], "edge", c.table.revision + 1);
    c.report([], "unknown");
    c.advance(6_000);
    const [{ waitsFor }] = c.http("GET", "/v2/deployments?embed=waitsFor").json;
    expect(waitsFor[0].instances).toMatchObject([{ waitsFor: "end", draining: { watchers: [{ host: "edge" }] } }]);
    const { causes } = c.http("GET", "/v2/apps/a/explain").json;
    expect(causes[0]).toMatchObject({ kind: "draining", text: expect.stringContaining("the proxy at edge:80") });
    expect(c.killed).toEqual([]);
    c.advance(1_000);
    expect(c.killed).toHaveLength(1);
    expect(c.logs.join("\n")).toContain("the proxy at edge:80 did not release it");
  });

  it.each([
    ["has disconnected", 5_000, (c) => c.dispatch({ kind: "watchClosed", watcherId: "edge" })],
    ["does not return after a failover", 10_000, (c) => c.failOver()],
  ])("stops waiting for a watcher that %s", (_, waitMs, lose) => {
    const c = watched();
    c.http("PUT", "/v2/apps/a", { instances: 1 });
    c.report(c.draining);
    lose(c);
    c.advance(waitMs - 1);
    expect(c.killed).toEqual([]);
    c.advance(1);
    expect(c.killed).toHaveLength(1);
    expect(c.store.has("watchers/edge")).toBe(false);
  });

  it("does not wait to kill an instance that fails its health checks, even if it is draining", () => {
    const c = watched(sleepApp("/a", 2, checked));
    c.http("PUT", "/v2/apps/a", { instances: 1 });
    c.probe = answering(() => 500);
    c.advance(15_000);
    expect(c.killed).toHaveLength(2);
  });

  it("stores and publishes nothing without watchers, and an observer delays no kill", () => {
    const c = new WatchedCluster().deploy(sleepApp("/a", 3, checked));
    c.http("DELETE", `/v2/apps/a/tasks/${c.running()[0].info.task_id.value}`);
    expect([c.killed.length, c.updates, [...c.store.keys()].filter((key) => key.startsWith("endpoints/"))]).toEqual([1, [], []]);
    c.dispatch({ kind: "watchOpened" });
    c.http("DELETE", "/v2/apps/a");
    expect([c.running(), c.table.rows.size]).toEqual([[], 0]);
  });

  it("publishes and drains a large app in slices", () => {
    const c = new WatchedCluster(10, { launchTokens: 10_000, maxInstancesPerOffer: 200 });
    c.deploy(sleepApp("/a", 520, { portDefinitions: [] })).connect();
    expect(c.syncs).toBe(0);
    c.advance(0);
    expect([c.syncs, c.endpoints().length]).toEqual([1, 520]);
    c.http("DELETE", "/v2/apps/a");
    c.advance(0);
    c.report(c.draining.slice(0, 20));
    c.advance(0);
    expect(c.killed).toHaveLength(500);
    c.report();
    c.advance(0);
    expect([c.killed.length, c.table.rows.size]).toEqual([520, 0]);
    const sizes = c.updates.flatMap(({ services }) => services.map(({ endpoints }) => endpoints.length));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(500);
  });
});

it("an ACL file without watch_services lets only a principal that may view and update all apps be a watcher", () => {
  const { c, setAcls } = teams();
  const allowed = (kind) =>
    ["olga", "ann", "edge"].filter((principal) => !forbiddenToWatch(c.marathon.state, { principal }, kind));
  expect([allowed("proxy"), allowed(undefined)]).toEqual([[], ["olga"]]);
  const rules = [
    { principals: { values: ["olga"] }, apps: { type: "ANY" } },
    allow("ann", "/eng/%"),
    { principals: { type: "NONE" }, apps: { type: "ANY" } },
  ];
  setAcls({ permissive: true, view_apps: rules, update_apps: rules });
  expect(allowed("proxy")).toEqual(["olga"]);
  setAcls({ watch_services: [{ principals: { values: ["edge"] }, watcher_kinds: { values: ["proxy"] } }] });
  expect([allowed("proxy"), allowed("dns")]).toEqual([["edge"], []]);
});

it("a store that has only watchers counts as empty for an import", () => {
  expect(isInUse(new WatchedCluster().connect().store.keys())).toBe(false);
});

it("retires fewer instances in one step if they must drain, because each of them costs more", () => {
  const c = new WatchedCluster(3, { launchTokens: 1_000, maxInstancesPerOffer: 100 }).connect();
  c.deploy(sleepApp("/a", 250, { portDefinitions: [] }));
  const sizes = new Set();
  c.afterEach = () => void sizes.add(c.marathon.state.kills.draining.size);
  c.http("DELETE", "/v2/apps/a");
  while (c.fireDue());
  expect([...sizes].filter((size) => size > 0)).toEqual([167, 250]);
});

it("ends a limited number of drains in one step", () => {
  const c = new WatchedCluster(3, { launchTokens: 2_000, maxInstancesPerOffer: 500 }).connect();
  c.outcome = () => ["TASK_RUNNING"];
  c.obeysKills = false;
  c.deploy(sleepApp("/a", 1_010, { portDefinitions: [] }));
  c.http("DELETE", "/v2/apps/a");
  while (c.fireDue());
  const { kills } = c.marathon.state;
  const busy = c.draining.slice(-1);
  c.report(busy);
  expect(kills.draining.size).toBe(10);
  while (c.fireDue());
  expect([...kills.draining.values()].map(({ endpointId }) => endpointId)).toEqual(busy);
});

describe("a new leader with many routes", () => {
  /** The last two apps are given a conflicting claim in the store. */
  function recovered(): WatchedCluster {
    const c = new WatchedCluster().connect();
    const exposed = (i: number) => Array.from({ length: 50 }, (_, path) => ({ host: `host-${i}.test`, path: `/${path}` }));
    const apps = Array.from({ length: 20 }, (_, i) => sleepApp(`/app-${10 + i}`, 0, { ...ports, expose: exposed(i) }));
    expect(c.http("PUT", "/v2/apps", apps).status).toBe(200);
    c.advance(1_000);
    c.store.set("apps/app-29", Buffer.from(JSON.stringify({ ...c.storedJson("apps/app-29"), expose: exposed(18) })));
    c.failOver();
    return c;
  }

  it("indexes the claims in several steps before it publishes services", () => {
    const c = recovered();
    expect([c.marathon.state.services.claimIndexing === undefined, c.table.rows.size]).toEqual([false, 0]);
    while (c.fireDue());
    expect(c.syncs).toBe(2);
    expect([...c.table.rows.values()].map(({ definition }) => definition.routes.length)).toEqual([...Array(19).fill(50), 0]);
  });

  it("rejects a taken claim even before the index is complete", () => {
    const c = recovered();
    const rival = sleepApp("/rival", 0, { ...ports, expose: { host: "host-17.test", path: "/1" } });
    expect(c.http("POST", "/v2/apps", rival).status).toBe(422);
    while (c.fireDue());
    expect(c.marathon.state.root.tally.claims.get("host-18.test/1")).toEqual(["/app-28", "/app-29"]);
  });
});

describe("the shutdown of a machine", () => {
  const cause = { reason: "REASON_AGENT_DRAINING", message: "The machine is shutting down" };
  const notify = (c, appId) => c.update(c.running(appId)[0].info.task_id.value, "TASK_RUNNING", cause);
  const killedApps = (c) => c.killed.map((id) => id.split(".")[0]);

  it("takes an instance out of the load balancers before it is killed", () => {
    const c = new WatchedCluster(1).connect().deploy(sleepApp("/a", 1, ports));
    notify(c, "/a");
    c.report(c.draining);
    expect([c.states(), c.killed]).toEqual([["draining"], []]);
    c.report();
    expect(killedApps(c)).toEqual(["a"]);
  });

  it("stops dependent apps first, and the apps on every agent last", () => {
    const c = new WatchedCluster(1)
      .deploy({ ...sleepApp("/logs"), instances: undefined, onEveryAgent: true })
      .deploy(sleepApp("/db", 1))
      .deploy(sleepApp("/absent", 0, { dependencies: ["/db"] }))
      .deploy(sleepApp("/web", 1, { dependencies: ["/absent"] }));
    c.obeysKills = false;
    for (const id of ["/logs", "/db", "/web"]) notify(c, id);
    c.offerFree = () => {}; // The master does not offer this machine.
    for (const expected of [["web"], ["web", "db"], ["web", "db", "logs"]]) {
      expect(killedApps(c)).toEqual(expected);
      c.update(c.killed.at(-1), "TASK_KILLED", cause);
    }
  });

  it("lets a migration finish", () => {
    const c = new WatchedCluster(1).deploy(sleepApp("/migrate", 1, { lifecycle: "once" }));
    notify(c, "/migrate");
    expect(c.killed).toEqual([]);
  });

  it("is recorded in the history, and is neither a failure nor a restart", () => {
    const c = new WatchedCluster(1).deploy(sleepApp("/a", 1));
    c.update(c.running()[0].info.task_id.value, "TASK_KILLED", cause);
    const { app } = c.http("GET", "/v2/apps/a?embed=app.restarts&embed=app.lastTaskFailure").json;
    expect([app.lastTaskFailure, app.restarts.count]).toEqual([undefined, 0]);
    expect(JSON.stringify(c.http("GET", "/v2/history?app=/a").json)).toContain(cause.message);
  });
});
