import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { places, resident } from "./resident-app.ts";

const deadline = { upgradeStrategy: { deadlineSeconds: 60 } };
const canary = (more: object = {}) => ({ upgradeStrategy: { canary: { instances: 1, ...more } } });

/** Commands that begin with "bad" fail immediately. */
function newCluster(config = {}): FakeCluster {
  const c = cluster(3, config);
  c.outcome = ({ command }) => (command?.value?.startsWith("bad") ? ["TASK_FAILED"] : ["TASK_RUNNING"]);
  return c;
}

function deploy(c: FakeCluster, cmd: string, more: object = {}, waitMs = 30_000, id = "/a"): void {
  expect(c.http("PUT", `/v2/apps${id}?force=true&partialUpdate=false`, sleepApp(id, 2, { cmd, ...more })).status).toBeLessThan(
    300,
  );
  c.advance(waitMs);
}

const commands = (c: FakeCluster, id = "/a"): string[] =>
  c
    .running(id)
    .map(({ info }) => info.command?.value ?? "")
    .sort();
const defined = (c: FakeCluster, id = "/a"): string => c.http("GET", `/v2/apps${id}`).json.app.cmd;
const deployments = (c: FakeCluster): Json[] => c.http("GET", "/v2/deployments?embed=waitsFor").json;
const history = (c: FakeCluster): Json[] => c.http("GET", "/v2/apps/a/versions?embed=history").json.history.toReversed();
const rollBack = (c: FakeCluster, query = "", id = "/a") => c.http("POST", `/v2/apps${id}/rollback${query}`);

describe("a rollback without a deployment in progress", () => {
  it("skips a version that failed and was reverted, also after a failover", () => {
    const c = newCluster();
    deploy(c, "v1");
    deploy(c, "bad", deadline, 100_000);
    deploy(c, "v3");
    c.restart();
    expect(history(c).map(({ health, isCurrent }) => [health, isCurrent])).toEqual([
      ["healthy", false],
      ["never", false],
      ["healthy", true],
    ]);
    rollBack(c);
    c.advance(30_000);
    expect(commands(c)).toEqual(["v1", "v1"]);
  });

  it("skips a version whose deployment finished just before its tasks crashed", () => {
    const c = newCluster();
    deploy(c, "v1");
    deploy(c, "v2", {}, 8_000);
    expect(deployments(c)).toEqual([]);
    c.update(c.running("/a")[0]!.info.task_id.value, "TASK_FAILED");
    deploy(c, "v3");
    rollBack(c);
    expect(defined(c)).toBe("v1");
  });

  it("skips restarts and unpromoted canaries, and undoes a change of scale", () => {
    const c = newCluster();
    deploy(c, "v1");
    deploy(c, "v2", canary());
    deploy(c, "v3");
    c.http("POST", "/v2/apps/a/restart");
    c.advance(30_000);
    c.http("PUT", "/v2/apps/a", { instances: 3 });
    c.advance(30_000);
    rollBack(c);
    c.advance(30_000);
    expect(commands(c)).toEqual(["v3", "v3"]);
    const other = newCluster();
    deploy(other, "v1");
    deploy(other, "v2", canary());
    deploy(other, "v3");
    other.http("POST", "/v2/apps/a/restart");
    other.advance(30_000);
    rollBack(other);
    expect(defined(other)).toBe("v1");
  });

  it("is rejected if no earlier version was healthy, and deploys any version that is named", () => {
    const c = newCluster();
    deploy(c, "bad");
    deploy(c, "v2");
    expect([
      rollBack(c).status,
      rollBack(c, "?version=2020-01-01T00:00:00.000Z").status,
      rollBack(c, "?version=x").status,
    ]).toEqual([409, 404, 422]);
    expect(rollBack(c, `?version=${history(c)[0].version}`).status).toBe(200);
    expect(defined(c)).toBe("bad");
  });

  it("finds the last healthy version after more changes than --zk_max_versions", () => {
    const c = newCluster({ zkMaxVersions: 3 });
    deploy(c, "v1");
    for (let i = 0; i < 6; i++) deploy(c, `bad${i}`, {}, 5_000);
    c.restart();
    expect(history(c)).toHaveLength(3);
    rollBack(c);
    expect(defined(c)).toBe("v1");
  });

  it("returns to a healthy version even though the cluster lacked capacity for all of its instances", () => {
    const c = newCluster();
    deploy(c, "v1", { instances: 4, constraints: [["hostname", "UNIQUE"]] });
    deploy(c, "bad", { ...deadline, instances: 4 }, 100_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1"]);
  });

  it("uses the previous version if the store predates health records", () => {
    const c = newCluster();
    deploy(c, "v1");
    deploy(c, "v2");
    for (const key of [...c.store.keys()]) if (key.startsWith("health")) c.store.delete(key);
    c.restart();
    c.advance(30_000);
    expect(history(c).map(({ health }) => health)).toEqual(["unknown", "healthy"]);
    rollBack(c);
    expect(defined(c)).toBe("v1");
  });
});

describe("a deadline after a second change", () => {
  it.each<[string, (c: FakeCluster) => void, number]>([
    ["a forced change", (c) => deploy(c, "bad too", deadline, 0), 2],
    ["a forced change with another scale", (c) => deploy(c, "bad too", { ...deadline, instances: 3 }, 0), 3],
    ["a forced scale", (c) => c.http("PUT", "/v2/apps/a?force=true", { instances: 4 }), 4],
    ["a forced restart", (c) => c.http("POST", "/v2/apps/a/restart?force=true"), 2],
    ["a forced scale and a failover", (c) => [c.http("PUT", "/v2/apps/a?force=true", { instances: 1 }), c.restart()], 1],
    [
      "a cancelled deployment and another change",
      (c) => [c.http("DELETE", `/v2/deployments/${deployments(c)[0].id}?force=true`), deploy(c, "bad too", deadline, 0)],
      2,
    ],
  ])("returns to the last healthy version after %s", (_, interfere, instances) => {
    const c = newCluster();
    deploy(c, "good");
    deploy(c, "bad", deadline, 10_000);
    interfere(c);
    c.advance(120_000);
    expect([defined(c), commands(c), deployments(c)]).toEqual(["good", Array(instances).fill("good"), []]);
  });

  it("returns to a healthy version even though its deployment was superseded before it finished", () => {
    const c = newCluster();
    deploy(c, "good", deadline, 3_000);
    deploy(c, "bad", deadline, 100_000);
    expect([defined(c), commands(c)]).toEqual(["good", ["good", "good"]]);
  });

  it("returns to the last scale that worked if only the scale fails", () => {
    const c = newCluster();
    deploy(c, "good", deadline);
    for (const instances of [900, 500]) c.http("PUT", "/v2/apps/a?force=true", { instances });
    c.advance(100_000);
    expect([commands(c).length, deployments(c)]).toEqual([2, []]);
  });

  it("leaves an app as it is if none of its versions was healthy", () => {
    const c = newCluster();
    deploy(c, "bad", {}, 10_000);
    deploy(c, "bad too", deadline, 100_000);
    expect([defined(c), deployments(c)]).toEqual(["bad too", []]);
  });
});

describe("a rollback of one app of a deployment", () => {
  it("does not affect another new app or its data", () => {
    const c = newCluster();
    c.http("PUT", "/v2/apps", [resident("/v/db"), sleepApp("/v/typo", 1, { cpus: 9999 })]);
    c.advance(30_000);
    const before = c.running("/v/db");
    expect(rollBack(c, "", "/v/typo").status).toBe(200);
    c.advance(30_000);
    expect([c.running("/v/db"), c.http("GET", "/v2/apps/v/typo").status, deployments(c)]).toEqual([before, 404, []]);
  });

  it("lets the deployment continue without that app and its deadline, also after a failover", () => {
    const c = newCluster();
    c.http(
      "PUT",
      "/v2/apps",
      ["/a", "/b"].map((id) => sleepApp(id, 2, { cmd: "v1" })),
    );
    c.advance(30_000);
    c.http("PUT", "/v2/apps", [
      { id: "/a", cmd: "bad", ...deadline },
      { id: "/b", cmd: "v2", ...canary() },
    ]);
    c.advance(30_000);
    const [{ id }] = deployments(c);
    rollBack(c);
    c.advance(200_000);
    c.restart();
    c.advance(200_000);
    expect([commands(c), commands(c, "/b")]).toEqual([
      ["v1", "v1"],
      ["v1", "v2"],
    ]);
    expect(deployments(c)).toMatchObject([{ id, affectedApps: ["/b"], isPaused: true }]);
  });

  it("brings back an app that the deployment removes, with its data", () => {
    const c = newCluster();
    c.http("PUT", "/v2/groups/g", { id: "/g", apps: [resident("/g/db")] });
    c.advance(30_000);
    const before = places(c, "/g/db");
    c.http("PUT", "/v2/groups/g", { apps: [sleepApp("/g/typo", 1, { cpus: 9999 })] });
    c.advance(30_000);
    rollBack(c, "", "/g/db");
    c.advance(30_000);
    expect([places(c, "/g/db"), deployments(c)]).toMatchObject([before, [{ affectedApps: ["/g/typo"] }]]);
  });
});

describe.each<[string, object]>([
  ["an app", {}],
  ["an app with spread", { spread: ["hostname"] }],
  ["an app with numbered instances", { instanceNumbers: true }],
  ["a resident app", { container: resident("/a")["container"] }],
])("a paused canary of %s", (_, kind) => {
  function paused(): FakeCluster {
    const c = newCluster();
    deploy(c, "v1", { ...kind, instances: 3 });
    deploy(c, "v2", { ...kind, instances: 3, ...canary() }, 60_000);
    expect([commands(c), deployments(c)[0].isPaused]).toEqual([["v1", "v1", "v2"], true]);
    c.afterEach = () => expect(commands(c).filter((cmd) => cmd === "v2").length).toBeLessThanOrEqual(1);
    return c;
  }
  const old = (c: FakeCluster): string[] =>
    c.running("/a").flatMap(({ info }) => (info.command?.value === "v1" ? info.task_id.value : []));

  it.each<[string, (c: FakeCluster) => void, number]>([
    ["crash", (c) => old(c).forEach((id) => c.update(id, "TASK_FAILED")), 2],
    ["are drained", (c) => old(c).forEach((id) => c.update(id, "TASK_KILLED", { reason: "REASON_AGENT_DRAINING" })), 2],
    ["are wiped", (c) => c.http("POST", "/v2/tasks/delete?wipe=true", { ids: old(c) }), 2],
    ["crash during a failover", (c) => [c.restart(), old(c).forEach((id) => c.update(id, "TASK_FAILED"))], 2],
    ["are scaled up", (c) => c.http("PUT", "/v2/apps/a?force=true", { instances: 5 }), 4],
  ])("does not grow when old instances %s", (_, event, count) => {
    const c = paused();
    event(c);
    c.advance(60_000);
    expect([commands(c), deployments(c)[0].isPaused]).toEqual([[...Array(count).fill("v1"), "v2"], true]);
    c.afterEach = () => {};
    c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote`);
    c.advance(200_000);
    expect([commands(c), deployments(c)]).toEqual([Array(count + 1).fill("v2"), []]);
  });
});

describe("canaries", () => {
  const launches = (c: FakeCluster, cmd: string): number =>
    [...c.tasks.values()].filter(({ info }) => info.command?.value === cmd).length;

  it("start while the old version crashes, and each version has its own backoff", () => {
    const c = newCluster();
    deploy(c, "bad", { backoffSeconds: 20 }, 5_000);
    deploy(c, "v2", canary(), 100_000);
    expect(commands(c)).toEqual(["v2"]);
    expect(launches(c, "bad")).toBeLessThan(10);
  });

  it("do not grow on an agent that joins later", () => {
    const c = newCluster();
    const app = { instances: undefined, onEveryAgent: true };
    deploy(c, "v1", app);
    deploy(c, "v2", { ...app, ...canary() }, 60_000);
    c.agents.push({ id: "agent-3", hostname: "host-3", cpus: 4, mem: 4096 });
    c.advance(60_000);
    expect(commands(c)).toEqual(["v1", "v1", "v1", "v2"]);
  });

  it("of a cancelled deployment are replaced by the next ones", () => {
    const c = newCluster();
    deploy(c, "v1", { instances: 3 });
    deploy(c, "v2", { instances: 3, killSelection: "OLDEST_FIRST", ...canary() }, 60_000);
    deploy(c, "v3", { instances: 3, killSelection: "OLDEST_FIRST", ...canary() }, 60_000);
    expect(commands(c)).toEqual(["v1", "v1", "v3"]);
  });

  describe("that interrupt the update of a suspended app", () => {
    function paused(config = {}): FakeCluster {
      const c = newCluster(config);
      deploy(c, "v0", { instances: 0 });
      for (const cmd of ["v1", "v2"]) deploy(c, cmd, canary(), 60_000);
      expect(commands(c)).toEqual(["v1", "v2"]);
      return c;
    }

    function scale(c: FakeCluster, instances: number): void {
      expect(c.http("PUT", "/v2/apps/a?force=true", { instances }).status).toBe(200);
      c.advance(60_000);
    }

    it("do not grow when an old instance fails or is wiped, or when the app is scaled, also after a failover", () => {
      const c = paused();
      const oldTaskId = (): string => c.running().find(({ info }) => info.command?.value === "v1")!.info.task_id.value;
      c.update(oldTaskId(), "TASK_FAILED");
      c.advance(60_000);
      expect(commands(c)).toEqual(["v1", "v2"]);
      expect(c.http("DELETE", `/v2/apps/a/tasks/${oldTaskId()}?wipe=true`).status).toBe(200);
      c.advance(60_000);
      expect(commands(c)).toEqual(["v1", "v2"]);
      c.restart();
      for (const instances of [3, 4]) scale(c, instances);
      expect(commands(c)).toEqual(["v1", "v1", "v1", "v2"]);
      c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote`);
      c.advance(120_000);
      expect([commands(c), deployments(c)]).toEqual([["v2", "v2", "v2", "v2"], []]);
    });

    it("do not grow if the version of the old instances is no longer stored", () => {
      const c = paused({ zkMaxVersions: 2 });
      for (const instances of [3, 4]) scale(c, instances);
      expect([commands(c).length, launches(c, "v2")]).toEqual([4, 1]);
    });
  });

  it("stay promoted when the app is scaled by force", () => {
    const c = newCluster();
    deploy(c, "v1", { instances: 3 });
    deploy(c, "v2", { instances: 3, ...canary() }, 60_000);
    c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote`);
    c.http("PUT", "/v2/apps/a?force=true", { instances: 4 });
    c.advance(100_000);
    expect([commands(c), deployments(c)]).toEqual([Array(4).fill("v2"), []]);
  });

  it.each<[string, string, object]>([
    ["a scale, if no version was healthy", "bad", { instances: 2 }],
    [
      "an update to one instance",
      "v1",
      { cmd: "v3", instances: 1, cpus: 100, killSelection: "OLDEST_FIRST", upgradeStrategy: { minimumHealthCapacity: 1 } },
    ],
  ])("are not promoted by the rollback of %s", (_, first, change) => {
    const c = newCluster();
    deploy(c, first, { instances: 3 });
    deploy(c, "v2", { instances: 3, ...canary() }, 60_000);
    c.http("PUT", "/v2/apps/a?force=true", change);
    expect(c.http("DELETE", `/v2/deployments/${deployments(c)[0].id}`).status).toBe(200);
    c.advance(60_000);
    expect(defined(c)).toBe(first);
  });

  it("are shown by a dry run", () => {
    const c = newCluster();
    deploy(c, "v1", canary({ pauseSeconds: 90 }));
    const forecast = (change: object): Json => c.http("PUT", "/v2/apps/a?dryRun=true", change).json.apps[0].canary;
    expect([forecast({ cmd: "v2" }), forecast({ instances: 3 })]).toEqual([{ instances: 1, pauseSeconds: 90 }, undefined]);
  });

  function twoApps(dependencies: string[], ofA: object = canary()): FakeCluster {
    const c = newCluster();
    const apps = (cmd: string, a: object, b: object) => [
      sleepApp("/a", 2, { cmd, ...a }),
      sleepApp("/b", 2, { cmd, dependencies, ...b }),
    ];
    c.http("PUT", "/v2/apps", apps("v1", {}, {}));
    c.advance(30_000);
    c.http("PUT", "/v2/apps", apps("v2", ofA, canary()));
    c.advance(30_000);
    return c;
  }

  it.each<[string, string[], string]>([
    ["a later step", ["/a"], ""],
    ["the same step", [], "?app=/a"],
  ])("of an app in %s are not promoted with those of another app", (_, dependencies, query) => {
    const c = twoApps(dependencies);
    c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote${query}`);
    c.restart();
    c.advance(100_000);
    expect([commands(c), commands(c, "/b"), deployments(c)[0].pausedApps]).toEqual([["v2", "v2"], ["v1", "v2"], ["/b"]]);
  });

  it("promote themselves after the pause of their own app only", () => {
    const c = twoApps([], canary({ pauseSeconds: 60 }));
    c.advance(200_000);
    expect([commands(c), commands(c, "/b")]).toEqual([
      ["v2", "v2"],
      ["v1", "v2"],
    ]);
  });

  it("keep a dependent app at its old version and scale while they are paused", () => {
    const c = twoApps(["/a"]);
    const [crashed, lost] = c.running("/b").map(({ info }) => info.task_id.value);
    c.update(crashed!, "TASK_FAILED");
    c.update(lost!, "TASK_UNREACHABLE");
    c.advance(60_000);
    expect(commands(c, "/b")).toEqual(["v1", "v1"]);
  });
});

describe("a pod", () => {
  const pod = (shell: string, upgrade: object = {}) => ({
    id: "/p",
    containers: [{ name: "c", exec: { command: { shell } }, resources: { cpus: 0.1, mem: 32 } }],
    scaling: { kind: "fixed", instances: 2 },
    scheduling: { upgrade },
  });
  const running = (c: FakeCluster): string[] =>
    c
      .running()
      .map(({ info }) => info.command?.value ?? "")
      .sort();

  it("supports deadlines, canaries and rollbacks like an app", () => {
    const c = newCluster();
    c.http("POST", "/v2/pods", pod("v1"));
    c.advance(30_000);
    c.http("PUT", "/v2/pods/p", pod("bad", { deadlineSeconds: 60 }));
    c.advance(100_000);
    expect([running(c), deployments(c)]).toEqual([["v1", "v1"], []]);
    c.http("PUT", "/v2/pods/p", pod("v3", { canary: { instances: 1 } }));
    c.advance(60_000);
    for (const { info } of c.running()) c.update(info.task_id.value, "TASK_FAILED");
    c.restart();
    c.advance(60_000);
    expect([running(c), deployments(c)[0].pausedApps]).toEqual([["v1", "v3"], ["/p"]]);
    c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote?app=/p`);
    c.advance(60_000);
    expect(c.http("GET", "/v2/pods/p::versions?embed=history").json.history.map(({ health }: Json) => health)).toEqual([
      "healthy",
      "never",
      "healthy",
    ]);
    c.http("POST", "/v2/pods/p/rollback");
    c.advance(60_000);
    expect(running(c)).toEqual(["v1", "v1"]);
  });
});

describe("a secret of the old version", () => {
  const using = (source: string) => ({ secrets: { s: { source } }, env: { S: { secret: "s" } } });

  it.each<[string, string, object]>([
    ["old instances run beside a canary", "v2", canary()],
    ["a deployment may still roll back to it", "bad", { upgradeStrategy: { minimumHealthCapacity: 0, deadlineSeconds: 600 } }],
  ])("is in use while %s", (_, cmd, strategy) => {
    const c = newCluster();
    for (const name of ["old", "new"]) c.http("PUT", `/v2/secrets/${name}`, { value: "x" });
    deploy(c, "v1", using("old"));
    deploy(c, cmd, { ...using("new"), ...strategy });
    expect(c.http("DELETE", "/v2/secrets/old").status).toBe(409);
    deploy(c, "v3", using("new"));
    expect(c.http("DELETE", "/v2/secrets/old").status).toBe(204);
  });
});

it("explain reports instances that a cancelled deployment left on the old version", () => {
  const c = newCluster();
  const causes = (): Json[] => c.http("GET", "/v2/apps/a/explain").json.causes.filter(({ kind }: Json) => kind === "outdated");
  deploy(c, "v1", canary());
  deploy(c, "v2", canary());
  expect(causes()).toEqual([]);
  c.http("DELETE", `/v2/deployments/${deployments(c)[0].id}?force=true`);
  c.advance(30_000);
  expect(causes()).toMatchObject([{ instances: 1, text: expect.stringContaining("mesolite restart /a") }]);
  rollBack(c);
  c.advance(60_000);
  expect([commands(c), causes()]).toEqual([["v1", "v1"], []]);
});

describe("a dry run warns", () => {
  const warnings = (c: FakeCluster, change: object, id = "/a"): string[] | undefined =>
    c.http("PUT", `/v2/apps${id}?dryRun=true`, change).json.apps[0].warnings;

  it.each<[string, object, RegExp]>([
    ["a deadline that no update can meet", { upgradeStrategy: { deadlineSeconds: 10 } }, /deadline of 10 s/],
    ["canaries that are all instances", canary({ instances: 2 }), /without a pause/],
    ["a dependency that does not exist", { dependencies: ["/typo"] }, /\/typo does not exist/],
  ])("about %s", (_, change, expected) => {
    const c = newCluster();
    deploy(c, "v1");
    expect(warnings(c, { cmd: "v2", ...change })).toEqual([expect.stringMatching(expected)]);
  });

  it("about nothing in an ordinary update", () => {
    const c = newCluster();
    deploy(c, "v1");
    deploy(c, "v1", {}, 30_000, "/group/b");
    const upgradeStrategy = { deadlineSeconds: 60, canary: { instances: 1 } };
    expect(warnings(c, { cmd: "v2", upgradeStrategy, dependencies: ["/group", "/group/b"] })).toBeUndefined();
  });

  it("about a retained volume that cannot shrink to the size in the definition", () => {
    const c = cluster(1, { mesosRole: "apps" });
    c.http("PUT", "/v2/groups/g", { apps: [resident("/g/db", 1)] });
    c.advance(30_000);
    c.http("PUT", "/v2/groups/g", { apps: [] });
    c.advance(30_000);
    const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 50 } }];
    expect(warnings(c, resident("/g/db", 1), "/g/db")).toBeUndefined();
    expect(warnings(c, resident("/g/db", 1, { container: { type: "MESOS", volumes } }), "/g/db")).toEqual([
      expect.stringMatching(/keeps its size of \d+ MiB.*50 MiB/),
    ]);
  });
});
