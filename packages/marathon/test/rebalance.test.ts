import { isUnfinishedMove, type Move, type RebalancePlan } from "@mesolite/api";
import { Random } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { agents, type FakeAgent, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";
import { teams } from "./teams.ts";

const path = "/v2/rebalance";
const healthChecks = [{ protocol: "HTTP", path: "/health", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }];

/** Starts the apps on the first agents, and then adds the others. */
function grown(all: readonly FakeAgent[], initial: number, ...apps: object[]): FakeCluster {
  const c = new FakeCluster(all.slice(0, initial)).start();
  for (const app of apps) expect(c.http("POST", "containers" in app ? "/v2/pods" : "/v2/apps", app).status).toBe(201);
  c.advance(30_000);
  c.agents.push(...all.slice(initial));
  return c;
}

function inZones(...zones: string[]): FakeAgent[] {
  return agents(zones.length).map((agent, i) => ({
    ...agent,
    attributes: [{ name: "zone", type: "TEXT", text: { value: zones[i]! } }],
  }));
}

function hosts(c: FakeCluster, id?: string): string {
  return c
    .running(id)
    .map(({ agent }) => agent.id.slice(-1))
    .sort()
    .join("");
}

function plan(c: FakeCluster, query = ""): RebalancePlan {
  return c.http("GET", `${path}/plan${query}`).json;
}

function start(c: FakeCluster, options: object = {}): void {
  expect(c.http("POST", path, { ...plan(c), ...options }).status).toBe(201);
}

function statuses(c: FakeCluster): string[] {
  return c.http("GET", path).json.moves.map(({ status, reason }: Move) => [status, reason].join(" ").trim());
}

function killed(c: FakeCluster): string[] {
  return c.calls.flatMap(({ kill }) => kill?.task_id.value ?? []);
}

/** Makes the checks of all future tasks fail, and returns the IDs of the current tasks. */
function failNewChecks(c: FakeCluster, passing: readonly string[] = []): string[] {
  const old = [...c.tasks.keys()];
  c.probe = ({ probeId, path: probed = "" }) => ({
    kind: "http",
    status: old.some((id) => probeId.includes(id)) || passing.includes(probed) ? 200 : 503,
  });
  return old;
}

describe("a rebalance plan", () => {
  it("spreads an app over a new agent, and changes nothing", () => {
    const c = grown(agents(3), 2, sleepApp("/a", 6, { cpus: 1 }));
    const calls = c.calls.length;
    const { moves, agents: loads, isComplete } = plan(c);
    expect(moves.map(({ from, to }) => `${from.host} ${to.host}`).sort()).toEqual(["host-0 host-2", "host-1 host-2"]);
    expect(loads.map(({ before, after }) => `${before} ${after}`)).toEqual(["0.75 0.5", "0.75 0.5", "0 0.5"]);
    expect([isComplete, c.calls.length, statuses(c)]).toEqual([true, calls, []]);
  });

  it("evens out the load of apps with one instance, in proportion to the size of the agents", () => {
    const all = agents(2).map((agent, i) => ({ ...agent, cpus: i === 0 ? 4 : 12 }));
    const c = grown(all, 1, ...[..."abcdefgh"].map((name) => sleepApp(`/${name}`, 1, { cpus: 0.4 })));
    start(c);
    c.advance(60_000);
    expect([hosts(c), plan(c).moves]).toEqual(["00111111", []]);
  });

  it("is empty if the agents differ by one instance", () => {
    expect(plan(grown(agents(2), 2, sleepApp("/a", 3))).moves).toEqual([]);
  });

  it.each([
    ["volumes", resident("/a", 2)],
    [
      "volumes",
      sleepApp("/a", 2, { container: { type: "MESOS", volumes: [{ containerPath: "/d", hostPath: "/srv", mode: "RW" }] } }),
    ],
    [
      "volumes",
      sleepApp("/a", 2, {
        container: { type: "DOCKER", docker: { image: "db", parameters: [{ key: "volume", value: "d:/d" }] } },
      }),
    ],
    ["onEveryAgent", sleepApp("/a", 1, { onEveryAgent: true })],
    ["instanceNumbers", sleepApp("/a", 2, { instanceNumbers: true })],
    ["upgradeStrategy", sleepApp("/a", 2, { upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 } })],
    ["deployment", sleepApp("/a", 2, { cpus: 3 })],
  ])("skips an app because of %s", (reason, app) => {
    expect(plan(grown(agents(2), 1, app))).toMatchObject({ moves: [], skipped: [{ appId: "/a", reason }], skippedCount: 1 });
  });

  it("skips a crashing app, even while all its tasks are running", () => {
    const c = grown(agents(2), 2, sleepApp("/a", 2, { backoffFactor: 1 }));
    for (let crashes = 0; crashes < 2; crashes++) {
      for (const { info } of c.running()) c.update(info.task_id.value, "TASK_FAILED");
      c.advance(8000);
    }
    expect([c.running().length, plan(c).skipped.map(({ reason }) => reason)]).toEqual([2, ["notSteady"]]);
  });

  it("skips an app with an unhealthy instance, and an app without quota for a replacement", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2, { healthChecks }), sleepApp("/b", 2));
    c.probe = () => ({ kind: "http", status: 503 });
    c.advance(10_000);
    const capacity = c.availableCapacity.bind(c);
    c.availableCapacity = (role) => ({ ...capacity(role), limitLeft: { cpus: 0.05 } });
    expect(plan(c).skipped.map(({ reason }) => reason)).toEqual(["notSteady", "quota"]);
  });

  it.each([
    [["zone", "LIKE", "a"], ["host-2"]],
    [["zone", "CLUSTER"], ["host-2"]],
    [
      ["zone", "MAX_PER", "4"],
      ["host-2", "host-3"],
    ],
  ])("respects the constraint %j", (constraint, targets) => {
    const c = grown(inZones("a", "a", "a", "b"), 2, sleepApp("/a", 4, { constraints: [constraint] }));
    expect(plan(c).moves.map(({ to }) => to.host)).toEqual(targets);
  });

  it("does not count the resources that are offered to other frameworks as load", () => {
    const c = grown(agents(2), 2, sleepApp("/a", 2, { spread: [] }));
    const capacity = c.availableCapacity("*");
    const offered = capacity.agents.map((agent, i) => ({
      ...agent,
      offer: i === 0 ? { ...agent.offer, resources: [] } : agent.offer,
      used: { cpus: 0.2, mem: 64 },
    }));
    c.availableCapacity = () => ({ ...capacity, agents: offered });
    expect([hosts(c).startsWith("0"), plan(c).moves]).toEqual([true, []]);
  });

  it.each([{ spread: ["zone"] }, { constraints: [["zone", "GROUP_BY"]] }])("keeps the zones even with %j", (fields) => {
    const c = grown(inZones("a", "b", "b", "b"), 2, sleepApp("/a", 4, fields));
    expect(hosts(c)).toBe("0011");
    expect(plan(c).moves.map(({ from }) => from.host)).toEqual(["host-1"]);
  });

  it("uses no agent that is too small or is being drained", () => {
    const c = grown([...agents(2), { id: "agent-2", hostname: "small", cpus: 4, mem: 16 }], 1, sleepApp("/a", 4));
    c.http("PUT", "/v2/evacuations/agent-1");
    expect(plan(c).moves).toEqual([]);
  });

  it("is limited to the selected apps and groups", () => {
    const c = grown(agents(2), 1, sleepApp("/g/a", 2), sleepApp("/b", 2), sleepApp("/c", 2));
    expect(
      plan(c, "?id=g&id=/b")
        .moves.map(({ appId }) => appId)
        .sort(),
    ).toEqual(["/b", "/g/a"]);
    expect(c.http("GET", `${path}/plan?id=/d`)).toMatchObject({
      status: 404,
      json: { message: "No app, pod or group has the ID '/d'" },
    });
  });

  it("fails if the master does not report its capacity", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2));
    c.reportsCapacity = false;
    expect(c.http("GET", `${path}/plan`).status).toBe(503);
  });

  it("converges for random clusters: all moves succeed, and the next plan is empty", () => {
    for (let seed = 1; seed <= 12; seed++) {
      const random = new Random(seed);
      const all = inZones(...Array.from({ length: 3 + random.int(4) }, () => random.pick(["a", "b"]))).map((agent) => ({
        ...agent,
        cpus: 4 + 2 * random.int(4),
      }));
      const rules = [
        {},
        {},
        { spread: [] },
        { spread: ["zone"] },
        { constraints: [["zone", "GROUP_BY"]] },
        { constraints: [["hostname", "MAX_PER", "3"]] },
      ];
      const apps = Array.from({ length: 2 + random.int(5) }, (_, i) =>
        sleepApp(`/a${i}`, 1 + random.int(5), {
          cpus: 0.1 * (1 + random.int(4)),
          mem: 64 << random.int(3),
          ...random.pick(rules),
        }),
      );
      const c = grown(all, 2, ...apps);
      const count = c.running().length;
      start(c);
      for (let i = 0; i < 100 && c.http("GET", path).json.moves.some(isUnfinishedMove); i++) c.advance(5_000);
      const unmoved = statuses(c).filter((status) => status !== "moved");
      expect({ seed, unmoved, count: c.running().length, next: plan(c).moves }).toEqual({ seed, unmoved: [], count, next: [] });
    }
  });
});

describe("a move", () => {
  it("stops the old instance only when the replacement is healthy and ready, also across failovers", () => {
    const readinessChecks = [{ path: "/ready", portName: "default", intervalSeconds: 2, timeoutSeconds: 1 }];
    const c = grown(agents(2), 1, sleepApp("/a", 2, { healthChecks, readinessChecks }));
    const passing: string[] = [];
    failNewChecks(c, passing);
    start(c);
    for (const check of ["/health", "/ready"]) {
      c.advance(30_000);
      c.restart();
      c.advance(30_000);
      expect([hosts(c), killed(c), statuses(c)]).toEqual(["001", [], ["starting"]]);
      passing.push(check);
    }
    expect(c.http("GET", "/v2/apps/a/explain").json.causes.at(-1)).toMatchObject({ kind: "rebalancing", to: "host-1" });
    c.advance(10_000);
    expect([hosts(c), statuses(c)]).toEqual(["01", ["moved"]]);
    expect(c.http("GET", "/v2/history?app=/a").text).toContain("Instance was moved off host-0: rebalancing to host-1");
  });

  it("adds one instance at a time to an app or a pod", () => {
    const containers = [{ name: "c", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 1000" } } }];
    const c = grown(agents(3), 1, sleepApp("/a", 6), { id: "/p", containers, scaling: { kind: "fixed", instances: 3 } });
    const counts = new Set<number>();
    c.afterEach = () => counts.add(c.running("/a").length);
    start(c);
    c.advance(120_000);
    expect([hosts(c, "/a"), hosts(c), [...counts].sort((a, b) => a - b)]).toEqual(["001122", "000111222", [6, 7]]);
  });

  it("replaces an instance within the group of a UNIQUE constraint", () => {
    const c = grown(inZones("a", "a"), 1, ...["/a", "/b"].map((id) => sleepApp(id, 1, { constraints: [["zone", "UNIQUE"]] })));
    start(c);
    c.advance(30_000);
    expect([hosts(c), statuses(c)]).toEqual(["01", ["moved"]]);
  });

  it("keeps the old instance if the replacement fails, and cancels the app's other moves to that agent", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 4));
    const old = [...c.tasks.keys()];
    c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
    start(c);
    c.advance(60_000);
    expect([c.running().map(({ info }) => info.task_id.value), c.tasks.size]).toEqual([old, 5]);
    expect(statuses(c)).toEqual(["failed taskFailed", "cancelled earlierFailure"]);
    expect(c.http("GET", "/v2/apps/a/explain").json.causes.at(-1).text).toContain("failed, and the old instance was kept");
  });

  it("keeps the old instance if the replacement failed while Marathon was down", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2));
    start(c);
    for (let i = 0; i < 100 && hosts(c) === "00"; i++) c.advance(100);
    const replacement = [...c.tasks.keys()].at(-1)!;
    c.nowMs += 60_000;
    c.restart();
    c.advance(1_000);
    c.update(replacement, "TASK_FAILED");
    c.advance(60_000);
    expect([hosts(c), killed(c), statuses(c)]).toEqual(["00", [], ["failed taskFailed"]]);
  });

  it.each([
    ["notReady", "TASK_RUNNING"],
    ["noCapacity", "TASK_DROPPED"],
  ] as const)("fails with %s after the timeout", (reason, outcome) => {
    const c = grown(agents(2), 1, sleepApp("/a", 2, { healthChecks }));
    const old = failNewChecks(c);
    c.outcome = () => [outcome];
    start(c, { timeoutSeconds: 60 });
    c.advance(1_000);
    c.away.add("agent-1");
    c.advance(58_000);
    expect(statuses(c)).toEqual(["starting"]);
    c.advance(2_000);
    expect([c.running().map(({ info }) => info.task_id.value), statuses(c)]).toEqual([old, [`failed ${reason}`]]);
    expect(c.marathon.state.instances.size).toBe(2);
  });

  it.each([
    ["requested", "DELETE", path, undefined, "0000"],
    ["deployment", "PUT", "/v2/apps/a", { instances: 3 }, "000"],
    ["evacuation", "PUT", "/v2/evacuations/agent-1", {}, "0000"],
    ["instanceChanged", "DELETE", "/v2/apps/a", undefined, ""],
  ])("is cancelled with the reason %s by %s %s", (reason, method, target, body, expected) => {
    const c = grown(agents(2), 1, sleepApp("/a", 4, { healthChecks }));
    failNewChecks(c);
    start(c);
    c.advance(20_000);
    expect(hosts(c)).toBe("00001");
    c.http(method, target, body);
    c.advance(60_000);
    const [first, second] = statuses(c);
    expect(hosts(c)).toBe(expected);
    expect(first).toMatch(reason === "instanceChanged" ? /^cancelled/ : `cancelled ${reason}`);
    expect(second).toMatch(/^cancelled/);
  });

  it.each([
    // The autoscaler does not scale down while a launched replacement has no measurement.
    ["down", 1, "TASK_DROPPED", "00"],
    ["up", 30, "TASK_RUNNING", "000001"],
  ] as const)("is cancelled if the autoscaler scales the app %s", (_direction, memMiB, outcome, expected) => {
    const autoscale = { minInstances: 2, maxInstances: 6, memPercent: 50, scaleDownDelaySeconds: 0 };
    const c = grown(agents(2), 1, sleepApp("/a", 4, { mem: 32, healthChecks, autoscale }));
    failNewChecks(c);
    c.outcome = () => [outcome];
    start(c);
    c.advance(1_000);
    c.away.add("agent-1");
    c.advance(20_000);
    expect(statuses(c)).toEqual(["starting", "waiting"]);
    c.measure = (agentId) => ({
      samples: c
        .running()
        .filter(({ agent }) => agent.id === agentId)
        .map(({ info }) => ({ executorId: info.task_id.value, sampledAtMs: c.nowMs, cpuSeconds: 0, memMiB })),
    });
    c.advance(120_000);
    expect([hosts(c), statuses(c)]).toEqual([expected, ["cancelled autoscaled", "cancelled autoscaled"]]);
  });

  it("keeps the replacement if the old instance fails", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2, { healthChecks }));
    const old = failNewChecks(c);
    start(c);
    c.advance(20_000);
    const { instanceId } = c.http("GET", path).json.moves[0];
    c.update(
      old.find((id) => id.startsWith(instanceId))!,
      "TASK_FAILED",
    );
    c.advance(20_000);
    expect([hosts(c), c.tasks.size, statuses(c)]).toEqual(["01", 3, ["cancelled instanceChanged"]]);
  });

  it("finishes if the agent of the old instance becomes unreachable while that instance is stopping", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2, { unreachableStrategy: "disabled" }));
    c.obeysKills = false;
    start(c);
    c.advance(20_000);
    expect(statuses(c)).toEqual(["stopping"]);
    c.away.add("agent-0");
    for (const { agent, info } of c.running()) if (agent.id === "agent-0") c.update(info.task_id.value, "TASK_UNREACHABLE");
    c.advance(60_000);
    expect(statuses(c)).toEqual(["moved"]);
  });

  it("is not restored from a backup", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2));
    start(c);
    const keys = (store: ReadonlyMap<string, unknown>): number =>
      [...store.keys()].filter((key) => key.startsWith("moves/")).length;
    expect([keys(c.store), keys(restoredStore(c.store, c.store, c.nowMs))]).toEqual([1, 0]);
  });
});

describe("a request to move instances", () => {
  it("is rejected if it is invalid or out of date", () => {
    const c = grown(agents(2), 1, sleepApp("/a", 2));
    const [move] = plan(c).moves;
    const status = (moves: unknown, timeoutSeconds?: number): number => c.http("POST", path, { moves, timeoutSeconds }).status;
    expect([status(undefined), status([move], 0), status([move, move]), status(Array(501).fill(move))]).toEqual([
      422, 422, 422, 422,
    ]);
    const stale = [{ instanceId: "x" }, { to: { agentId: "x" } }, { to: move?.from }];
    expect(stale.map((change) => status([{ ...move, ...change }]))).toEqual([409, 409, 409]);
    expect([statuses(c), status([move]), status([move])]).toEqual([[], 201, 409]);
    expect(plan(c).skipped).toMatchObject([{ reason: "moving" }]);
  });

  it("shows and moves only the apps that the ACLs allow", () => {
    const { c, ann, otto, olga, setAcls } = teams();
    const added = c.agents.splice(1);
    for (const id of ["/eng/a", "/ops/a"]) olga("POST", "/v2/apps", sleepApp(id, 2));
    c.advance(20_000);
    c.agents.push(added[0]!);
    const own = ann("GET", `${path}/plan`).json;
    expect(own).toMatchObject({ moves: [{ appId: "/eng/a" }], skipped: [] });
    expect([otto("GET", `${path}/plan?id=/eng`).status, otto("POST", path, own).status]).toEqual([404, 409]);
    expect(ann("POST", path, own).status).toBe(201);
    expect([otto("GET", path).json.moves, otto("DELETE", path).json.moves]).toEqual([[], []]);
    setAcls({ view_apps: [{ principals: { type: "ANY" }, apps: { type: "ANY" } }] });
    expect(otto("GET", `${path}/plan`).json.skipped).toMatchObject([{ appId: "/eng/a", reason: "forbidden" }]);
    expect([otto("POST", path, own).status, otto("DELETE", path).status, ann("DELETE", path).status]).toEqual([403, 403, 200]);
  });
});
