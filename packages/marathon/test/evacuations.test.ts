import { describe, expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";
import { allow, teams } from "./teams.ts";

const path = "/v2/evacuations/agent-0";
const healthChecks = [{ protocol: "HTTP", path: "/health", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }];
const unique = { constraints: [["hostname", "UNIQUE"]] };

function clusterWith(agentCount: number, ...apps: object[]): FakeCluster {
  const c = new FakeCluster(agents(agentCount)).start();
  for (const app of apps) expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  c.advance(20_000);
  return c;
}

function hosts(c: FakeCluster, id = "/a"): string[] {
  return c
    .running(id)
    .map(({ agent }) => agent.id.slice(-1))
    .sort();
}

function statuses(c: FakeCluster, of = path): string[] {
  return c.http("GET", of).json.apps.map((app: Record<string, string>) => `${app.appId} ${app.status}`);
}

/** Records the lowest and the highest number of running tasks from now on. */
function range(c: FakeCluster, id = "/a"): { min: number; max: number } {
  const seen = { min: Infinity, max: 0 };
  c.afterEach = () => {
    seen.min = Math.min(seen.min, c.running(id).length);
    seen.max = Math.max(seen.max, c.running(id).length);
  };
  return seen;
}

function killed(c: FakeCluster): string[] {
  return c.calls.flatMap(({ kill }) => kill?.task_id.value.split(".")[0] ?? []);
}

describe("an evacuation", () => {
  it.each([
    [{ whileDeactivated: true }, { drain: {} }],
    [{}, undefined],
  ])("with the options %j kills with the policy %j", (body, policy) => {
    const c = clusterWith(1, sleepApp("/a", 1));
    c.http("PUT", path, { ...body, force: true });
    expect(c.calls.flatMap(({ kill }) => (kill ? [kill.kill_policy] : []))).toEqual([policy]);
  });

  it("applies its time limit to a task that the agent is already killing", () => {
    const c = clusterWith(1, sleepApp("/a", 1, { taskKillGracePeriodSeconds: 3600 }));
    c.update([...c.tasks.keys()][0]!, "TASK_KILLING");
    c.http("PUT", path, { maxGracePeriodSeconds: 10 });
    expect(c.calls.flatMap(({ kill }) => kill?.kill_policy?.grace_period ?? [])).toEqual([{ nanoseconds: 10e9 }]);
  });

  it("starts a replacement, and stops the old instance when the replacement is healthy and ready", () => {
    const readinessChecks = [{ path: "/ready", portName: "default", intervalSeconds: 2, timeoutSeconds: 1 }];
    const c = clusterWith(3, sleepApp("/a", 3, { healthChecks, readinessChecks }));
    const oldTasks = [...c.tasks.keys()];
    let passing: string[] = [];
    c.probe = ({ path: probed, probeId }) => {
      const isOld = oldTasks.some((id) => probeId.includes(id));
      return { kind: "http", status: isOld || passing.includes(probed ?? "") ? 200 : 503 };
    };
    expect(c.http("PUT", path, {}).status).toBe(201);
    for (passing of [[], ["/health"]]) {
      c.advance(30_000);
      c.restart();
      c.advance(30_000);
      expect([c.running("/a").length, killed(c), statuses(c)]).toEqual([4, [], ["/a moving"]]);
    }
    passing = ["/health", "/ready"];
    c.advance(10_000);
    expect([hosts(c).length, hosts(c).includes("0"), c.http("GET", path).json.remaining]).toEqual([3, false, 0]);
  });

  it("keeps tasks off the agent until it is deleted", () => {
    const c = clusterWith(1);
    c.http("PUT", path);
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(20_000);
    expect(hosts(c)).toEqual([]);
    expect(c.http("GET", "/v2/apps/a/explain").json.causes.at(-1)).toMatchObject({ agentIds: ["agent-0"] });
    expect(c.http("POST", "/v2/apps?dryRun=true", sleepApp("/b")).json.apps[0].waiting).toBe(1);
    expect(c.http("DELETE", path).status).toBe(204);
    c.advance(6_000);
    expect([hosts(c), c.store.has("evacuations/agent-0"), c.http("GET", path).status]).toEqual([["0"], false, 404]);
  });

  it.each([
    [{ minimumHealthCapacity: 1, maximumOverCapacity: 1 }, 6, 10],
    [{ minimumHealthCapacity: 0, maximumOverCapacity: 0.2 }, 6, 7],
    [{ minimumHealthCapacity: 1, maximumOverCapacity: 0 }, 6, 7],
    [{ minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }, 5, 6],
  ])("of two agents with %j runs between %i and %i of 6 instances", (upgradeStrategy, min, max) => {
    const c = clusterWith(3, sleepApp("/a", 6, { upgradeStrategy }));
    const seen = range(c);
    c.http("PUT", path);
    c.http("PUT", "/v2/evacuations/agent-1");
    c.advance(60_000);
    expect([hosts(c).join(""), seen]).toEqual(["222222", { min, max }]);
  });

  it("waits and says why if the replacement does not fit, until it is forced", () => {
    const c = clusterWith(2, sleepApp("/a", 2, unique));
    c.http("PUT", path);
    c.advance(600_000);
    expect([hosts(c), statuses(c)]).toEqual([["0", "1"], ["/a waitsForCapacity"]]);
    const { causes, agents: misfits } = c.http("GET", "/v2/apps/a/explain").json;
    expect(causes.at(-1).text).toMatch(/^1 instance runs on host-0, which is being drained: no other agent has room for a/);
    expect(misfits).toMatchObject([{ host: "host-1", mismatches: [{ reason: "UnfulfilledConstraint" }] }]);
    expect(c.http("PUT", path, { force: true }).status).toBe(200);
    expect([hosts(c), statuses(c)]).toEqual([["1"], []]);
  });

  it("stops instances without a replacement as far as minimumHealthCapacity allows", () => {
    const c = clusterWith(3, sleepApp("/a", 3, { ...unique, upgradeStrategy: { minimumHealthCapacity: 0.5 } }));
    c.http("PUT", path);
    c.http("PUT", "/v2/evacuations/agent-1");
    c.advance(600_000);
    expect(hosts(c)).toEqual(["1", "2"]);
  });

  it.each([0, 1])("stops the unhealthy instance %i before the instance whose health is still unknown", (unhealthy) => {
    const commandCheck = { protocol: "COMMAND", command: { value: "true" }, maxConsecutiveFailures: 0 };
    const c = clusterWith(1, sleepApp("/a", 2, { healthChecks: [commandCheck] }));
    // An evacuation waits for the deployment, so the tasks without a health result are launched after it.
    const firstTasks = [...c.tasks.keys()];
    for (const id of firstTasks) c.update(id, "TASK_RUNNING", { healthy: true });
    c.advance(20_000);
    for (const id of firstTasks) c.update(id, "TASK_FAILED");
    c.advance(20_000);
    const oldTasks = c.running("/a").map(({ info }) => info.task_id.value);
    c.update(oldTasks[unhealthy]!, "TASK_RUNNING", { healthy: false });
    c.agents.push(agents(2)[1]!);
    c.http("PUT", path);
    c.advance(6_000);
    c.update([...c.tasks.keys()].at(-1)!, "TASK_RUNNING", { healthy: true });
    c.advance(1_000);
    expect(c.calls.flatMap(({ kill }) => kill?.task_id.value ?? [])).toEqual([oldTasks[unhealthy]]);
  });

  it("lets the replacement take the old instance's place in a constraint, and removes the replacement if it is cancelled", () => {
    const attributes = [{ name: "rack", type: "TEXT" as const, text: { value: "r" } }];
    const c = new FakeCluster(agents(2).map((agent) => ({ ...agent, attributes }))).start();
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { constraints: [["rack", "UNIQUE"]], killSelection: "OLDEST_FIRST" }));
    c.advance(20_000);
    c.http("PUT", path);
    c.advance(1_000);
    expect(hosts(c)).toEqual(["0", "1"]);
    c.http("DELETE", path);
    c.advance(20_000);
    expect(hosts(c)).toEqual(["0"]);
  });

  it("stops numbered instances first, one at a time, and keeps their numbers", () => {
    const c = clusterWith(2, sleepApp("/a", 4, { instanceNumbers: true }));
    const seen = range(c);
    c.http("PUT", path);
    c.advance(60_000);
    const numbers = c.marathon.state.instances.ofApp("/a").map(({ number }) => number);
    expect([hosts(c).join(""), numbers.sort(), seen]).toEqual(["1111", [0, 1, 2, 3], { min: 3, max: 4 }]);
  });

  it("needs no second replacement if the old instance fails", () => {
    const c = clusterWith(2, sleepApp("/a"));
    c.http("PUT", path);
    c.advance(1_000);
    c.update(c.running("/a")[0]!.info.task_id.value, "TASK_FAILED");
    c.advance(20_000);
    expect([hosts(c), c.tasks.size]).toEqual([["1"], 2]);
  });

  it("waits for a paused canary deployment, and continues after the promotion", () => {
    const c = clusterWith(2, sleepApp("/a", 4, { upgradeStrategy: { canary: { instances: 2 } } }));
    const { deploymentId } = c.http("PUT", "/v2/apps/a", { cmd: "sleep 2" }).json;
    c.advance(60_000);
    const seen = range(c);
    c.http("PUT", path);
    c.advance(60_000);
    expect(statuses(c)).toEqual(["/a waitsForDeployment"]);
    c.http("POST", `/v2/deployments/${deploymentId}/promote`);
    c.advance(60_000);
    expect([hosts(c).join(""), seen.min]).toEqual(["1111", 4]);
  });

  it("stops movable instances and job runs, then resident and unmovable instances, then one-per-agent apps", () => {
    const c = clusterWith(
      1,
      sleepApp("/logs", 1, { onEveryAgent: true }),
      resident("/db"),
      sleepApp("/pinned", 1, { constraints: [["hostname", "IS", "host-0"]] }),
      sleepApp("/a", 1, { taskKillGracePeriodSeconds: 60 }),
    );
    c.http("POST", "/v1/jobs", { id: "job", run: { cmd: "sleep 1000", cpus: 0.1, mem: 32, disk: 0 } });
    c.http("POST", "/v1/jobs/job/runs");
    c.advance(10_000);
    c.agents.push(agents(2)[1]!);
    const body = { otherAgents: [{ host: "host-1" }], jobTimeoutSeconds: 30, maxGracePeriodSeconds: 10 };
    const { apps } = c.http("PUT", `${path}?dryRun=true`, body).json;
    expect(apps.map(({ method }: { method: string }) => method)).toEqual([
      "replace",
      "persistentVolume",
      "job",
      "everyAgent",
      "noOtherAgent",
    ]);
    expect(c.http("GET", "/v2/evacuations").json.evacuations).toEqual([]);
    c.http("PUT", path, body);
    c.advance(20_000);
    expect(killed(c)).toEqual(["a"]);
    c.restart();
    c.advance(20_000);
    expect(killed(c).map((name) => name.split("_")[0])).toEqual(["a", "job", "db", "pinned", "logs"]);
    const graces = c.calls.flatMap(({ kill }) => (kill ? [kill.kill_policy?.grace_period?.nanoseconds] : []));
    expect(graces).toEqual([10e9, undefined, undefined, undefined, undefined]);
    const limits = c.calls.flatMap(({ kill }) => (kill ? [kill.kill_policy?.drain?.max_grace_period?.nanoseconds] : []));
    expect(limits).toEqual([10e9, 10e9, 10e9, 10e9, 10e9]);
    expect([hosts(c, "/db"), hosts(c, "/logs"), c.http("GET", "/v2/apps/logs").json.app.instances]).toEqual([[], ["1"], 1]);
    c.http("DELETE", path);
    c.advance(20_000);
    expect(["/db", "/pinned", "/logs"].map((id) => hosts(c, id))).toEqual([["0"], ["0"], ["0", "1"]]);
  });

  it("takes a second member of a resident app down only when the first is back", () => {
    const c = clusterWith(3, resident("/a", 3));
    c.http("PUT", path);
    c.http("PUT", "/v2/evacuations/agent-1");
    c.advance(60_000);
    expect([hosts(c), statuses(c, "/v2/evacuations/agent-1")]).toEqual([["1", "2"], ["/a waitsForHealth"]]);
    c.http("DELETE", path);
    c.advance(20_000);
    expect(hosts(c)).toEqual(["0", "2"]);
  });

  it("leaves resident instances to the master with keepResident", () => {
    const c = clusterWith(1, resident("/a"));
    c.http("PUT", path, { keepResident: true, force: true });
    expect([hosts(c), c.http("GET", path).json.remaining]).toEqual([["0"], 0]);
  });

  it("stops an instance that is too large for every other agent", () => {
    const c = clusterWith(1, sleepApp("/a", 1, { cpus: 2 }));
    c.http("PUT", path, { otherAgents: [{ host: "small", resources: { cpus: 1, mem: 4096 } }] });
    expect(hosts(c)).toEqual([]);
  });

  it("rejects invalid requests", () => {
    const c = clusterWith(1);
    expect(c.http("PUT", "/v2/evacuations/..", {}).status).toBe(422);
    expect(c.http("PUT", path, { jobTimeoutSeconds: -1 }).json.details[0].path).toBe("/jobTimeoutSeconds");
    expect(c.http("DELETE", path).status).toBe(404);
    expect(c.marathon.state.evacuations.size).toBe(0);
  });

  it("needs a permission, and hides the apps that the caller may not view", () => {
    const { c, ann, olga } = teams({
      update_marathon: [{ principals: { values: ["olga"] }, parts: { values: ["evacuations"] } }],
    });
    olga("POST", "/v2/apps", sleepApp("/ops/a"));
    c.advance(10_000);
    expect([ann("PUT", path).status, olga("PUT", path).status, ann("DELETE", path).status]).toEqual([403, 201, 403]);
    expect(ann("GET", path).json).toMatchObject({ remaining: 1, apps: [] });
  });

  it("is not granted by `permissive` to a principal that may update only some apps", () => {
    const update_apps = [
      { principals: { values: ["olga"] }, apps: { type: "ANY" } },
      allow("ann", "/eng/%"),
      { principals: { type: "ANY" }, apps: { type: "NONE" } },
    ];
    const { ann, olga } = teams({ permissive: true, update_apps });
    const responses = [ann("PUT", path, { force: true }), olga("PUT", path), ann("DELETE", path)];
    expect(responses.map(({ status }) => status)).toEqual([403, 201, 403]);
  });

  it("is neither restarted nor cancelled by a restore", () => {
    const c = clusterWith(3, sleepApp("/a", 3));
    c.http("PUT", path);
    const backup = new Map(c.store);
    c.http("DELETE", path);
    c.http("PUT", "/v2/evacuations/agent-1");
    const restored = restoredStore(c.store, backup, c.nowMs);
    c.store.clear();
    for (const [key, value] of restored) c.store.set(key, value);
    c.restart();
    expect(c.http("GET", "/v2/evacuations").json.evacuations).toMatchObject([{ agentId: "agent-1" }]);
  });
});
