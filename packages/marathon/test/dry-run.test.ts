/** `?dryRun=true` returns the plan for a change. */
import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

function withWeb(): FakeCluster {
  const c = cluster(3);
  c.http("POST", "/v2/apps", sleepApp("/web", 2, { env: { A: "1" }, healthChecks: [{ protocol: "TCP" }] }));
  c.advance(20_000);
  return c;
}

describe("a dry run", () => {
  const update = { id: "/web", change: "update" };
  it.each<[string, string, string, unknown, Json]>([
    [
      "of a new app starts all instances",
      "POST",
      "/v2/apps",
      sleepApp("/db", 3),
      { id: "/db", change: "create", differences: [], restarts: false, start: 3, stop: 0, keep: 0 },
    ],
    [
      "of a scale-up keeps the running instances",
      "PUT",
      "/v2/apps//web",
      { instances: 5 },
      { ...update, differences: [{ path: "/instances", before: 2, after: 5 }], restarts: false, start: 3, stop: 0, keep: 2 },
    ],
    [
      "of a scale-down stops some instances",
      "PATCH",
      "/v2/apps//web",
      { instances: 1 },
      { ...update, differences: [{ path: "/instances", before: 2, after: 1 }], restarts: false, start: 0, stop: 1, keep: 1 },
    ],
    [
      "of an update lists the differences and replaces all instances",
      "PUT",
      "/v2/apps//web",
      { cpus: 0.2, env: { B: "2" }, healthChecks: [{ protocol: "TCP", intervalSeconds: 7 }] },
      {
        ...update,
        differences: [
          { path: "/cpus", before: 0.1, after: 0.2 },
          { path: "/env/A", before: "1" },
          { path: "/env/B", after: "2" },
          { path: "/healthChecks(0)/intervalSeconds", before: 60, after: 7 },
        ],
        restarts: true,
        start: 2,
        stop: 2,
        keep: 0,
      },
    ],
    [
      "of a restart",
      "POST",
      "/v2/apps//web/restart",
      undefined,
      { ...update, differences: [], restarts: true, start: 2, stop: 2, keep: 0 },
    ],
    [
      "of a removal",
      "DELETE",
      "/v2/apps//web",
      undefined,
      { id: "/web", change: "remove", differences: [], restarts: false, start: 0, stop: 2, keep: 0 },
    ],
  ])("%s", (_what, method, path, body, app) => {
    const c = withWeb();
    const dry = c.http(method, `${path}?dryRun=true`, body);
    expect([dry.status, dry.json.apps]).toMatchObject([200, [app]]);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
    c.http(method, path, body);
    expect(c.published.findLast(({ type }) => type === "deployment_info")?.data.plan.steps).toEqual(dry.json.steps);
  });

  it.each<[string, string, unknown]>([
    ["POST", "/v2/apps", { id: "/x" }],
    ["POST", "/v2/apps", sleepApp("/web")],
    ["POST", "/v2/apps", { id: 1, cpus: "x" }],
    ["PUT", "/v2/apps//web", { cpus: -1 }],
    ["PATCH", "/v2/apps//none", { cpus: 1 }],
    ["DELETE", "/v2/apps//none", undefined],
    ["POST", "/v2/apps//none/restart", undefined],
    ["PUT", "/v2/groups//g", { apps: [{ id: "a" }] }],
  ])("rejects the same requests as a real change: %s %s %j", (method, path, body) => {
    const c = withWeb();
    const [dry, real] = [c.http(method, `${path}?dryRun=true`, body), c.http(method, path, body)];
    expect(real.status).toBeGreaterThan(399);
    expect([dry.status, dry.json]).toEqual([real.status, real.json]);
  });

  it("changes nothing, stores nothing and publishes no events", () => {
    const c = withWeb();
    const seen = (): string => {
      const { state } = c.marathon;
      return inspect([state, [...state.instances.all()], c.store, c.published], { depth: null, maxArrayLength: null });
    };
    const before = seen();
    c.http("PUT", "/v2/apps//web?dryRun=true", { ports: [0, 0] });
    c.http("PUT", "/v2/groups?dryRun=true", { apps: [] });
    expect(seen()).toBe(before);
  });

  it("names the conflicting deployments", () => {
    const c = withWeb();
    const { deploymentId } = c.http("PUT", "/v2/apps//web", { instances: 500 }).json;
    const dry = c.http("PUT", "/v2/apps//web?dryRun=true", { instances: 1 });
    expect(dry.json.deployments).toEqual([{ id: deploymentId }]);
  });

  it("is rejected for a request that has no plan", () => {
    const c = withWeb();
    expect(c.http("DELETE", "/v2/apps//web/tasks?dryRun=true").status).toBe(400);
    expect(c.running("/web")).toHaveLength(2);
    expect(c.http("DELETE", "/v2/apps//web/tasks?dryRun=true&scale=true").json.apps).toMatchObject([{ stop: 2, keep: 0 }]);
  });
});

describe("the predicted placement", () => {
  const placement = (answer: Json): Json => answer.json.apps.map((app: Json) => [app.id, app.placement, app.waiting]);

  it("is based on the current free capacity, with 4 CPUs per agent", () => {
    const c = withWeb();
    const dry = c.http("POST", "/v2/apps?dryRun=true", sleepApp("/big", 7, { cpus: 1.5 }));
    const [[, places, waiting]] = placement(dry);
    expect([places.map(({ instances }: Json) => instances), waiting]).toEqual([[2, 2, 2], 1]);
    expect(dry.json.apps[0].causes).toMatchObject([{ kind: "offersDoNotFit" }]);
    expect(dry.json.apps[0].agents[0]).toMatchObject({
      mismatches: [{ reason: "InsufficientCpus", wanted: 1.5 }],
      changes: [{ kind: "scalar", resource: "cpus" }],
    });
  });

  it("includes resources that the change itself frees", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { cpus: 3 }));
    c.advance(20_000);
    const apps = [sleepApp("/b", 1, { cpus: 3 })];
    expect(placement(c.http("PUT", "/v2/apps?dryRun=true", apps))).toMatchObject([["/b", [], 1]]);
    expect(placement(c.http("PUT", "/v2/groups?dryRun=true", { apps }))).toMatchObject([
      ["/b", [{ agentId: "agent-0", host: c.agents[0]?.hostname, instances: 1 }], 0],
      ["/a", undefined, undefined],
    ]);
    const update = { cmd: "sleep 2" };
    expect(placement(c.http("PUT", "/v2/apps//a?dryRun=true", update))).toMatchObject([["/a", [], 1]]);
    const yielding = { ...update, upgradeStrategy: { minimumHealthCapacity: 0 } };
    expect(placement(c.http("PUT", "/v2/apps//a?dryRun=true", yielding))).toMatchObject([["/a", [{ instances: 1 }], 0]]);
  });

  it("obeys constraints", () => {
    const c = withWeb();
    const dry = c.http("POST", "/v2/apps?dryRun=true", sleepApp("/u", 4, { constraints: [["hostname", "UNIQUE"]] }));
    expect(placement(dry)).toMatchObject([["/u", [{ instances: 1 }, { instances: 1 }, { instances: 1 }], 1]]);
    expect(dry.json.apps[0].agents[0].mismatches).toMatchObject([{ reason: "UnfulfilledConstraint" }]);
  });

  it("is reported as unknown without a master", () => {
    const c = withWeb();
    c.reportsCapacity = false;
    const { problem, apps } = c.http("PUT", "/v2/apps//web?dryRun=true", { instances: 3 }).json;
    expect([problem, apps[0].placement, apps[0].start]).toEqual(["Marathon is not registered with a master", undefined, 1]);
  });
});

it("a dry run lists group changes that no app change reflects", () => {
  const c = cluster(1);
  const groups = (method: string, id: string, body?: unknown) => c.http(method, `/v2/groups${id}?dryRun=true`, body).json.groups;
  const enforced = [{ path: "/enforceRole", before: false, after: true }];
  expect(groups("PUT", "/shop", { apps: [sleepApp("/shop/web")] })).toBeUndefined();
  expect(groups("PUT", "/batch", { apps: [] })).toEqual([{ id: "/batch", change: "create", differences: [] }]);
  c.http("PUT", "/v2/groups/batch", { apps: [] });
  expect(groups("PUT", "/batch", { apps: [] })).toBeUndefined();
  expect(groups("PUT", "/batch", { apps: [], enforceRole: true })).toEqual([
    { id: "/batch", change: "update", differences: enforced },
  ]);
  expect(groups("DELETE", "/batch")).toEqual([{ id: "/batch", change: "remove", differences: [] }]);
});
