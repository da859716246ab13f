import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const deadline = { upgradeStrategy: { deadlineSeconds: 60 } };

/** Returns a cluster with three running instances of /a. */
function running(more: object = deadline): FakeCluster {
  const c = cluster(3);
  c.http("POST", "/v2/apps", sleepApp("/a", 3, more));
  c.advance(20_000);
  return c;
}

const commandOf = (c: FakeCluster, id = "/a"): string => c.http("GET", `/v2/apps/${id}`).json.app.cmd;
const deployments = (c: FakeCluster) => c.http("GET", "/v2/deployments?embed=waitsFor").json;
const reasons = (c: FakeCluster) => c.published.filter(({ type }) => type === "deployment_failed").map(({ data }) => data.reason);

describe("a deployment with a deadline", () => {
  it("that is exceeded rolls back to the previous version, whose instances kept running", () => {
    const c = running();
    const before = c.running("/a");
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { cmd: "broken" });
    c.advance(59_000);
    expect([commandOf(c), reasons(c)]).toEqual(["broken", []]);
    c.advance(5_000);
    expect([commandOf(c), reasons(c)]).toEqual(["sleep 1000", ["the deployment did not finish within 60 s"]]);
    expect(c.published.find(({ type }) => type === "deployment_failed")?.data.reasonCode).toBe("deadlineExceeded");
    c.advance(30_000);
    expect([deployments(c), c.running("/a")]).toEqual([[], before]);
  });

  it("waits until new instances have run for a while, and explain reports for how long", () => {
    const c = running();
    c.http("PUT", "/v2/apps//a?force=true", { cmd: "sleep 2000" });
    c.advance(4_000);
    const { causes } = c.http("GET", "/v2/apps//a/explain").json;
    expect(causes).toContainEqual(
      expect.objectContaining({ kind: "notSteady", text: expect.stringMatching(/must keep running for another \d+ s /) }),
    );
  });

  it("does not count crash-looping instances as running", () => {
    const c = running();
    const before = c.running("/a");
    c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
    c.http("PUT", "/v2/apps//a", { cmd: "exit 3" });
    c.advance(50_000);
    expect(c.running("/a")).toEqual(before);
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(30_000);
    expect([commandOf(c), c.running("/a")]).toEqual(["sleep 1000", before]);
  });

  it("is rolled back only once, because the rollback has no deadline", () => {
    const c = running();
    c.http("PUT", "/v2/apps//a", { cmd: "broken", upgradeStrategy: { minimumHealthCapacity: 0, deadlineSeconds: 60 } });
    c.outcome = () => ["TASK_STAGING"];
    c.advance(400_000);
    expect([commandOf(c), reasons(c), deployments(c).length]).toEqual([
      "sleep 1000",
      ["the deployment did not finish within 60 s"],
      1,
    ]);
  });

  it("keeps an app that it created, and rolls back the others", () => {
    const c = running();
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/groups?force=true", {
      id: "/",
      apps: [sleepApp("/a", 3, { cmd: "broken", ...deadline }), sleepApp("/new", 1)],
    });
    c.advance(70_000);
    expect([commandOf(c), commandOf(c, "/new")]).toEqual(["sleep 1000", "sleep 1000"]);
    expect(reasons(c)).toHaveLength(1);
  });

  it("is cancelled for a new app, which keeps retrying", () => {
    const c = cluster(1);
    c.outcome = () => ["TASK_STAGING"];
    c.http("POST", "/v2/apps", sleepApp("/a", 1, deadline));
    c.advance(70_000);
    expect([deployments(c), reasons(c), c.http("GET", "/v2/apps//a").status]).toEqual([
      [],
      ["the deployment did not finish within 60 s"],
      200,
    ]);
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(400_000);
    expect(c.running("/a")).toHaveLength(1);
  });

  it("restarts its deadline under a new leader", () => {
    const c = running();
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { cmd: "broken" });
    c.advance(50_000);
    c.restart();
    c.advance(50_000);
    expect(commandOf(c)).toBe("broken");
    c.advance(15_000);
    expect(commandOf(c)).toBe("sleep 1000");
  });
});

describe("canaries", () => {
  const canary = (more: object = {}) => ({ upgradeStrategy: { minimumHealthCapacity: 1, canary: { instances: 1, ...more } } });
  const commands = (c: FakeCluster) => {
    const versions = new Map<string, number>();
    for (const { version } of c.http("GET", "/v2/apps//a/tasks").json.tasks)
      versions.set(version, (versions.get(version) ?? 0) + 1);
    return [...versions.values()].toSorted();
  };

  it("run alongside the old instances until the deployment is promoted", () => {
    const c = running(canary());
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
    c.advance(100_000);
    const [{ id, isPaused }] = deployments(c);
    expect([isPaused, commands(c)]).toEqual([true, [1, 2]]);
    expect(c.http("POST", `/v2/deployments/${id}/promote`).json).toMatchObject({ deploymentId: id });
    c.advance(100_000);
    expect([deployments(c), commands(c)]).toEqual([[], [3]]);
    expect(c.http("POST", `/v2/deployments/${id}/promote`).status).toBe(404);
  });

  it("are removed when the deployment is rolled back", () => {
    const c = running(canary());
    const before = c.running("/a");
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
    c.advance(20_000);
    c.http("DELETE", `/v2/deployments/${deployments(c)[0].id}`);
    c.advance(100_000);
    expect([deployments(c), commandOf(c), commands(c)]).toEqual([[], "sleep 1000", [3]]);
    expect(c.running("/a").filter((task) => before.includes(task))).toHaveLength(2);
  });

  it.each([
    ["more", 4, 3],
    ["fewer", 2, 1],
    ["one", 1, 1],
  ])(
    "do not grow when the app is scaled to %s instances during the pause, and roll back to the last healthy version",
    (_, instances, old) => {
      const c = running(canary());
      c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
      c.advance(20_000);
      expect(c.http("PUT", "/v2/apps//a?force=true", { instances }).status).toBe(200);
      c.advance(100_000);
      const run = () => c.running("/a").map(({ info }) => info.command?.value);
      expect([deployments(c)[0].isPaused, run().length]).toEqual([true, instances]);
      expect(run().filter((command) => command === "sleep 1000")).toHaveLength(old);
      c.http("DELETE", `/v2/deployments/${deployments(c)[0].id}`);
      c.advance(100_000);
      expect([deployments(c), commandOf(c), run()]).toEqual([[], "sleep 1000", Array(instances).fill("sleep 1000")]);
    },
  );

  it("promote the deployment automatically after their pause, which does not count towards the deadline", () => {
    const strategy = { ...canary({ pauseSeconds: 120 }).upgradeStrategy, deadlineSeconds: 60 };
    const c = running({ upgradeStrategy: strategy });
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
    c.advance(100_000);
    expect([deployments(c)[0].isPaused, commands(c)]).toEqual([true, [1, 2]]);
    c.advance(60_000);
    expect([deployments(c), commandOf(c), commands(c)]).toEqual([[], "sleep 2000", [3]]);
  });

  it("that do not start are rolled back at the deadline", () => {
    const strategy = { ...canary().upgradeStrategy, deadlineSeconds: 60 };
    const c = running({ upgradeStrategy: strategy });
    const before = c.running("/a");
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps//a", { cmd: "broken" });
    c.advance(30_000);
    expect(c.running("/a")).toEqual(before);
    c.advance(60_000);
    expect([commandOf(c), c.running("/a")]).toEqual(["sleep 1000", before]);
  });

  it.each([0, 0.5, 1].flatMap((least) => [0, 0.5, 1].map((over) => [least, over])))(
    "respect the capacity limits of the whole app: minimumHealthCapacity %d, maximumOverCapacity %d",
    (minimumHealthCapacity, maximumOverCapacity) => {
      const c = running({ upgradeStrategy: { minimumHealthCapacity, maximumOverCapacity, canary: { instances: 1 } } });
      const counts = new Set<number>();
      c.afterEach = () => counts.add(c.running("/a").length);
      c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
      c.advance(100_000);
      expect([deployments(c)[0].isPaused, commands(c)]).toEqual([true, [1, 2]]);
      // If both limits are equal, one extra instance may run.
      const max = Math.max(Math.floor(3 * (1 + maximumOverCapacity)), Math.ceil(3 * minimumHealthCapacity) + 1);
      expect(Math.min(...counts)).toBeGreaterThanOrEqual(Math.max(2, Math.ceil(3 * minimumHealthCapacity)));
      expect(Math.max(...counts)).toBeLessThanOrEqual(max);
    },
  );

  it("stay promoted after a leader failover", () => {
    const c = running(canary());
    c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" });
    c.advance(20_000);
    c.outcome = () => ["TASK_STAGING"];
    c.http("POST", `/v2/deployments/${deployments(c)[0].id}/promote`);
    c.restart();
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(400_000);
    expect([deployments(c), commands(c)]).toEqual([[], [3]]);
  });
});
