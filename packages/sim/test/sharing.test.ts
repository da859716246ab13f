import { describe, expect, test } from "vitest";
import { runBacklog } from "../src/run-backlog.ts";
import { SharedCluster } from "../src/shared-cluster.ts";

const preempted = "REASON_CONTAINER_PREEMPTED";

function newCluster(agents, guarantee, flags = {}) {
  const cluster = new SharedCluster(1, agents, { preemptibleRoles: ["batch"], preemptionDelayMs: 3_000, ...flags });
  if (guarantee > 0) cluster.setQuota("web", { guarantee });
  const job = (id, shape, ms = 15_000) => {
    cluster.startJob(id, { cpus: 1, ...shape });
    cluster.run(ms);
  };
  const app = (id, fields, ms = 15_000) => {
    cluster.send("PUT", `/v2/apps${id}`, { cmd: "run", cpus: 1, mem: 32, ...fields });
    cluster.run(ms);
  };
  return { cluster, job, app };
}

describe("nothing starves in a deep and old queue", () => {
  const check = (seed) => expect(runBacklog(seed)).toBeGreaterThan(0);
  test.each([1, 2])("seed %i", check);
  test.each(Array.from({ length: 22 }, (_, i) => i + 3))("seed %i", { tags: ["slow"] }, check);
});

describe("beside a stream of small tasks", () => {
  const stream = { priority: -100, parallelism: 300, cmd: "finish 8000" };

  test.each([
    ["lab", "lab"],
    ["lab", "ml"],
    ["batch", "batch"],
    ["lab", "batch"],
  ])("of role %s, a gang of role %s runs to its end", (small, large) => {
    const { cluster, job } = newCluster(2, 0, { preemptionDelayMs: 0 });
    job(`${small}.small`, stream, 60_000);
    job(`${large}.train`, { cpus: 3, parallelism: 2, gang: true, cmd: "finish 20000" }, 45_000);
    expect(cluster.count("train", "TASK_FINISHED")).toBe(2);
  });

  test.each([{ limit: 4 }, { limit: 4, guarantee: 4 }])("a task that needs the whole quota %o starts", (quota) => {
    const { cluster, job } = newCluster(2, 0);
    cluster.setQuota("lab", quota);
    job("lab.small", stream, 60_000);
    job("lab.urgent", { cpus: 4 }, 20_000);
    expect([cluster.count("urgent"), cluster.count("small")]).toEqual([1, 0]);
  });

  test.each([
    ["cannot fit beside an app", { priority: 100 }, 1],
    ["is behind them in the queue", { priority: -200 }, 0],
  ])("a task that %s does not keep the quota idle", (_, shape, instances) => {
    const { cluster, job, app } = newCluster(2, 0);
    cluster.setQuota("lab", { limit: 4 });
    app("/lab/site", { mem: 64, instances });
    job("lab.small", stream, 30_000);
    const before = cluster.count("small", "TASK_FINISHED");
    job("lab.large", { cpus: 4, ...shape }, 100_000);
    expect(cluster.count("large")).toBe(0);
    expect(cluster.count("small", "TASK_FINISHED") - before).toBeGreaterThanOrEqual(8 * (4 - instances));
  });
});

describe("a guarantee", () => {
  test.each([{}, { gang: true, parallelism: 2 }])("is met behind 110 jobs of another role with %o", (shape) => {
    const { cluster, job } = newCluster(1, 2);
    for (let i = 0; i < 114; i++) job(`batch.trial${i}`, { priority: 1_000, ...shape }, 100);
    job("web.load", shape);
    expect(cluster.count("load")).toBe(shape.parallelism ?? 1);
  });

  test("lets instances with volumes grow on their agents, and takes only what they lack", () => {
    const { cluster, job, app } = newCluster(2, 4);
    const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }];
    const store = { instances: 2, constraints: [["hostname", "UNIQUE"]], container: { type: "MESOS", volumes } };
    app("/web/store", store);
    job("batch.fill", { parallelism: 10 });
    app("/web/store", { ...store, cpus: 2 }, 40_000);
    expect([cluster.count("store"), cluster.count("fill"), cluster.count("fill", preempted)]).toEqual([2, 4, 2]);
  });
});

test.each([
  ["/web/site", 6],
  ["/web/site", 0],
  ["/batch/site", 0],
])("a rolling update of %s with a guarantee of %i borrows from jobs, and returns what it took", (id, guarantee) => {
  const { cluster, job, app } = newCluster(3, guarantee);
  app(id, { instances: 6 });
  job("batch.fill", { parallelism: 30 });
  app(id, { instances: 6, env: { VERSION: "2" } }, 90_000);
  expect([cluster.count("site", "TASK_KILLED"), cluster.count("site"), cluster.count("fill")]).toEqual([6, 6, 6]);
  expect(cluster.count("fill", preempted)).toBeLessThanOrEqual(6);
});

test.each(["fail 10 1", "finish 10", "fail 20000 1", "broken"])(
  "an app with the script '%s' preempts rarely, until it is fixed",
  (cmd) => {
    const { cluster, job, app } = newCluster(1, 4);
    job("batch.fill", { parallelism: 4 });
    app("/web/site", { cpus: 4, cmd }, 300_000);
    expect(cluster.count("fill", preempted)).toBeLessThanOrEqual(12);
    app("/web/site", { cpus: 4 });
    expect(cluster.count("site")).toBe(1);
  },
);

describe("an instance with a fixed port", () => {
  const fixed = (port) => ({ requirePorts: true, portDefinitions: [{ port }] });

  test("preempts only where that port can be had", () => {
    const { cluster, job, app } = newCluster(2, 6);
    app("/web/edge", fixed(31_005));
    job("batch.fill", { parallelism: 7 });
    app("/web/edge", { ...fixed(31_005), instances: 3 });
    app("/web/outside", fixed(80), 60_000);
    expect([cluster.count("edge"), cluster.count("fill", preempted)]).toEqual([2, 1]);
  });
});

describe("the victim", () => {
  test.each([1, 2])("has the lowest priority among %i agents, also after a master failover", (agents) => {
    const { cluster, job, app } = newCluster(agents, 1);
    job("batch.idle", { priority: -1_000, parallelism: 2, cpus: agents });
    job("batch.urgent", { priority: 1_000, parallelism: 2 * agents });
    cluster.restart(cluster.master);
    cluster.run(20_000);
    app("/web/site", {});
    expect([cluster.count("site"), cluster.count("idle", preempted), cluster.count("urgent", preempted)]).toEqual([1, 1, 0]);
  });

  test("is a separate task rather than a younger gang or app", () => {
    const { cluster, job, app } = newCluster(3, 1);
    job("batch.single", { parallelism: 2 }, 600_000);
    job("batch.gang", { parallelism: 9, gang: true });
    app("/batch/server", {});
    app("/web/site", {});
    expect(["site", "single", "gang", "server"].map((name) => cluster.count(name))).toEqual([1, 1, 9, 1]);
  });

  test("is one whole gang, if that makes room on several agents", () => {
    const { cluster, job, app } = newCluster(3, 6);
    job("batch.first", { parallelism: 6, gang: true });
    job("batch.second", { parallelism: 6, gang: true });
    app("/web/site", { instances: 6 });
    expect([cluster.count("site"), cluster.count("batch"), cluster.count("batch", preempted)]).toEqual([6, 6, 6]);
  });
});
