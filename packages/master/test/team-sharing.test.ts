import { expect, test } from "vitest";
import { BusyCluster } from "./kit/busy-cluster.ts";

const size = "cpus:1;mem:128";
const acls = (preemptible) => ({ permissive: true, rules: {}, appPolicies: [{ apps: ["/data"], role: "data", preemptible }] });

function start(cluster, role, options = {}, ms = 20_000) {
  const work = cluster.add(role, { size, tasks: 100, ...options });
  cluster.run(ms);
  return work;
}

test("a role is preemptible for as long as its app policy says so", () => {
  const cluster = new BusyCluster({ preemptibleRoles: ["listed"] });
  cluster.setQuota("web", { guarantee: 4 });
  const data = start(cluster, "data/spark", {}, 3_000);
  expect(cluster.running(data)).toBe(8);
  cluster.world.step({ kind: "aclsChanged", acls: acls(true) });
  expect(cluster.world.master.allocator.roleAccount("data/spark").headroom().size).toBe(0);
  cluster.setQuota("web", { guarantee: 8 });
  expect(cluster.running(start(cluster, "web", { tasks: 6 }, 8_000))).toBe(6);
  cluster.world.step({ kind: "aclsChanged", acls: acls(false) });
  expect(cluster.running(start(cluster, "web", { tasks: 2 }))).toBe(0);
  expect(cluster.world.state.flags.preemptibleRoles).toEqual(["listed"]);
});

test.each([
  [3, {}],
  [3, { guarantee: 12 }],
  [5, { limit: 12 }],
  [5, { limit: 12, guarantee: 12 }],
])("a team's roles share %i agents with the quota %o equally, and its servers stay", (agents, quota) => {
  const cluster = new BusyCluster({ preemptibleRoles: ["data"], weights: { data: 3 } }, agents);
  cluster.setQuota("data", quota);
  const job = start(cluster, "data", { tasks: 10 }, 3_000);
  const servers = start(cluster, "data", { tasks: 2, task: { discovery: { visibility: "FRAMEWORK" } } }, 3_000);
  const spark = start(cluster, "data/spark", { requests: false }, 8_000);
  expect(job.preempted).toEqual([]);
  cluster.run(40_000);
  expect([cluster.running(spark), job.preempted.length]).toEqual([6, 6]);
  const mpi = start(cluster, "data/mpi", { tasks: 4, request: { gang: true } }, 30_000);
  const works = [servers, job, spark, mpi];
  expect(works.map((work) => cluster.running(work))).toEqual([2, 2, 4, 4]);
  expect(works.map((work) => work.preempted.length)).toEqual([0, 8, 2, 0]);
});

test("a team at its limit preempts no other team", () => {
  const cluster = new BusyCluster({ preemptibleRoles: ["data", "other"] });
  cluster.setQuota("data", { limit: 4 });
  const works = ["data", "other", "data/spark"].map((role) => start(cluster, role));
  expect(works.map((work) => cluster.running(work))).toEqual([2, 8, 2]);
  expect(works[1].preempted).toEqual([]);
});

test.each([
  [{}, 6],
  [{ guarantee: 9 }, 9],
])("the sub-roles of a team with the quota %o get %i CPUs together", (quota, cpus) => {
  const cluster = new BusyCluster({ preemptibleRoles: ["data", "other"] });
  cluster.setQuota("data", quota);
  const other = start(cluster, "other", {}, 3_000);
  const works = ["data/a", "data/b", "data/c"].map((role) => start(cluster, role));
  expect([other, ...works].map((work) => cluster.running(work))).toEqual([12 - cpus, cpus / 3, cpus / 3, cpus / 3]);
});

test.each([
  { cpus: 3, apps: 1, preemptibleRoles: ["data"] },
  { cpus: 4, apps: 1, preemptibleRoles: ["data", "ml"] },
  { cpus: 4, apps: 3, preemptibleRoles: ["data", "ml"] },
  { cpus: 3, apps: 1, preemptibleRoles: ["data", "ml"], others: { mem: { value: 4096 } } },
])("the last victim for a guarantee may take a team below its own, for good: %j", ({ cpus, apps, preemptibleRoles, others }) => {
  const cluster = new BusyCluster({ preemptibleRoles });
  const quota = (role, value) => ({ role, guarantees: { cpus: { value }, ...others } });
  cluster.world.operate({ type: "UPDATE_QUOTA", update_quota: { quota_configs: [quota("data", 8), quota("ml", 4)] } });
  const job = start(cluster, "data", { size: "cpus:3;mem:128", tasks: 3 }, 3_000);
  const app = start(cluster, "data", { size: "cpus:0.1;mem:32", tasks: apps, request: { max_per_agent: 1 } }, 3_000);
  expect([job, app].map((work) => cluster.running(work))).toEqual([3, apps]);
  const ml = start(cluster, "ml", { size: `cpus:${cpus};mem:128`, tasks: 1 }, 8_000);
  expect(cluster.running(ml)).toBe(1);
  // The outcome must not depend on the delay for reverse preemptions.
  cluster.world.state.sharing.preemptedAtMs.clear();
  // This task is within the guarantee of data, and fits only in the place of another.
  start(cluster, "data", { size: "cpus:1.5;mem:128", tasks: 1 }, 15_000);
  expect([job, app, ml].map((work) => cluster.running(work))).toEqual([2, apps, 1]);
  expect([job, ml].map((work) => work.preempted.length)).toEqual([1, 0]);
});

test.each([
  [8, 6, 1],
  [9, 6, 0],
  [8, 0, 0],
])("a team that uses 9 CPUs with a guarantee of %i loses, to a guarantee of %i, %i tasks", (own, other, victims) => {
  const cluster = new BusyCluster({ preemptibleRoles: ["data"] });
  cluster.setQuota("data", { guarantee: own });
  cluster.setQuota("ml", { guarantee: other });
  const [data] = ["data", "ml"].map((role) => start(cluster, role, { size: "cpus:3;mem:128", tasks: 3 }));
  expect(data.preempted).toHaveLength(victims);
});
