import { describe, expect, test } from "vitest";
import { BusyCluster } from "./kit/busy-cluster.ts";
import { resources, taskOn } from "./kit/fake-scheduler.ts";

const small = "cpus:1;mem:128";

/** Three agents with 4 CPUs each, all of which the role `batch` holds. */
function fullCluster(flags = {}, batchOptions = {}) {
  const cluster = new BusyCluster({ preemptibleRoles: ["batch"], ...flags });
  const batch = cluster.add("batch", { size: small, tasks: 100, ...batchOptions });
  cluster.run(3_000);
  return { cluster, batch };
}

describe("a quota guarantee", () => {
  test("is met within the victims' grace period plus 5 s, and the victims learn for whom they gave way", () => {
    const { cluster, batch } = fullCluster();
    cluster.setQuota("etl", { guarantee: 4 });
    const etl = cluster.add("etl", { size: "cpus:2;mem:128", tasks: 2 });
    cluster.run(cluster.graceMs + 5_000);
    expect([cluster.running(etl), cluster.running(batch), batch.preempted.length]).toEqual([2, 8, 4]);
    expect(batch.preempted[0]).toMatchObject({
      state: "TASK_KILLED",
      message: "Preempted for /etl of framework 'etl-work', because role 'etl' was below its quota guarantee",
    });
  });

  test("preempts nothing without --preemptible_roles, or from a role that is not listed", () => {
    for (const preemptibleRoles of [[], ["other"]]) {
      const { cluster, batch } = fullCluster({ preemptibleRoles });
      cluster.setQuota("etl", { guarantee: 4 });
      const etl = cluster.add("etl", { size: small, tasks: 1 });
      cluster.run(20_000);
      expect([cluster.running(etl), cluster.running(batch)]).toEqual([0, 12]);
    }
  });

  test("takes the fewest victims, and among those the youngest", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    const works = ["cpus:2;mem:128", "cpus:2;mem:128", small].map((size, i) => {
      const work = cluster.add("batch/night", { size, tasks: [3, 1, 4][i] });
      cluster.run(5_000);
      return work;
    });
    cluster.setQuota("etl", { guarantee: 2 });
    cluster.add("etl", { size: "cpus:2;mem:128", tasks: 1 });
    cluster.run(7_000);
    expect(works.map(({ preempted }) => preempted.length)).toEqual([0, 1, 0]);
  });

  test("never takes a task with a persistent volume", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] }, 0);
    const agent = cluster.world.newAgent("cpus:4;mem:4096;disk(batch):100").register();
    const database = cluster.world.newScheduler({ roles: ["batch"] }).subscribe();
    cluster.world.settle();
    const offer = database.lastOffer;
    const disk = offer.resources.find(({ name }) => name === "disk");
    const volume = { ...disk, disk: { persistence: { id: "v" }, volume: { mode: "RW", container_path: "data" } } };
    const task = taskOn(offer, "db", "cpus:4", { resources: [...resources("cpus:4"), volume] });
    database.accept(
      [offer],
      [
        { type: "CREATE", create: { volumes: [volume] } },
        { type: "LAUNCH", launch: { task_infos: [task] } },
      ],
    );
    agent.update("db", "TASK_RUNNING");
    cluster.setQuota("etl", { guarantee: 4 });
    cluster.add("etl", { size: small, tasks: 1 });
    cluster.run(20_000);
    expect(agent.messages("mesos.internal.KillTaskMessage")).toEqual([]);
  });

  test("leaves the victim's own guarantee", () => {
    const { cluster, batch } = fullCluster();
    cluster.setQuota("batch", { guarantee: 10 });
    cluster.setQuota("etl", { guarantee: 4 });
    const etl = cluster.add("etl", { size: small, tasks: 4 });
    cluster.run(30_000);
    expect([cluster.running(etl), cluster.running(batch)]).toEqual([2, 10]);
  });

  test("is lent to preemptible roles while it is idle, and to no other role", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    cluster.setQuota("etl", { guarantee: 4 });
    const web = cluster.add("web", { size: small, tasks: 100 });
    cluster.run(5_000);
    expect(cluster.running(web)).toBe(8);
    const batch = cluster.add("batch", { size: small, tasks: 100 });
    cluster.run(20_000);
    expect([cluster.running(web), cluster.running(batch)]).toEqual([8, 4]);
    const etl = cluster.add("etl", { size: small, tasks: 4 });
    cluster.run(7_000);
    expect([cluster.running(web), cluster.running(batch), cluster.running(etl)]).toEqual([8, 0, 4]);
  });

  test("that is lent does not keep other roles from the free resources", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    cluster.setQuota("etl", { guarantee: 4 });
    cluster.add("batch", { size: small, tasks: 4 });
    cluster.run(3_000);
    const web = cluster.add("web", { size: small, tasks: 100 });
    cluster.run(5_000);
    expect(cluster.running(web)).toBe(8);
  });

  test("does not wait for a slow victim of another role's fair share on the same agent", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] }, 1);
    cluster.add("batch", { size: small, tasks: 4 });
    cluster.run(3_000);
    cluster.graceMs = Infinity;
    cluster.add("other", { size: small, tasks: 1 });
    cluster.run(12_000);
    const holds = () => [...cluster.world.state.sharing.holds].map((hold) => [hold.request.role, hold.victims.length]);
    expect(holds()).toEqual([["other", 1]]);
    cluster.setQuota("etl", { guarantee: 2 });
    cluster.add("etl", { size: "cpus:2;mem:128", tasks: 1 });
    cluster.run(3_000);
    expect(holds()).toEqual([["etl", 1]]);
  });

  test("leaves another role's preemption alone if it can use another agent", () => {
    const { cluster } = fullCluster();
    cluster.graceMs = 10_000;
    const mpi = cluster.add("mpi", { size: "cpus:2;mem:128", tasks: 2, request: { gang: true, max_per_agent: 1 } });
    cluster.run(12_000);
    cluster.setQuota("etl", { guarantee: 1 });
    const etl = cluster.add("etl", { size: small, tasks: 1 });
    cluster.run(cluster.graceMs + 5_000);
    expect([cluster.running(etl), cluster.running(mpi), cluster.world.state.sharing.preemptedTasks]).toEqual([1, 2, 5]);
  });

  test("is met for a gang whose few suitable agents are found in different slices of the search", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] }, 0);
    for (let i = 0; i < 60; i++)
      cluster.agents.push(cluster.world.newAgent(`cpus:4;mem:${i % 29 === 0 ? 8192 : 4096}`).register());
    const batch = cluster.add("batch", { size: "cpus:0.1;mem:32", tasks: 2400 });
    cluster.run(2_000);
    cluster.setQuota("mpi", { guarantee: 3 });
    const mpi = cluster.add("mpi", { size: "cpus:1;mem:5000", tasks: 3, request: { gang: true } });
    const [request] = cluster.world.state.sharing.demands.get(mpi.scheduler.id)!.requests;
    const found = new Set<number | undefined>();
    for (let elapsedMs = 0; elapsedMs < 2_100; elapsedMs += 10) {
      cluster.world.advance(10);
      found.add(request.gangSearch?.suitable.size);
    }
    expect([...found]).toEqual([undefined, 2, 3]);
    cluster.run(cluster.graceMs + 2_900);
    expect([cluster.running(mpi), batch.preempted.length]).toEqual([3, 30]);
  });

  test("is met after a master failover in the middle of the preemption", () => {
    const { cluster, batch } = fullCluster();
    cluster.setQuota("etl", { guarantee: 3 });
    const etl = cluster.add("etl", { size: "cpus:3;mem:128", tasks: 1 });
    cluster.run(2_000);
    expect(cluster.world.state.sharing.holds.size).toBe(1);
    cluster.world.elect();
    for (const agent of cluster.agents) agent.reregister();
    for (const work of [batch, etl]) work.subscribe();
    cluster.run(10_000);
    expect([cluster.running(etl), cluster.running(batch)]).toEqual([1, 9]);
  });
});

describe("a fair share", () => {
  test("is claimed after --preemption_delay, and then the roles stay as they are", () => {
    const { cluster, batch } = fullCluster({ preemptibleRoles: ["batch", "other"] });
    const other = cluster.add("other", { size: small, tasks: 100 });
    cluster.run(9_000);
    expect(batch.preempted).toEqual([]);
    cluster.run(120_000);
    expect([cluster.running(batch), cluster.running(other)]).toEqual([6, 6]);
    expect([batch.preempted.length, other.preempted.length]).toEqual([6, 0]);
  });

  test("is claimed on the agents where the request has saved up, although the search samples a large cluster", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] }, 250);
    cluster.add("batch", { size: "cpus:4;mem:128", tasks: 1, runMs: 1 });
    cluster.run(3_000);
    cluster.add("batch", { size: "cpus:4;mem:128", tasks: 250 });
    cluster.run(3_000);
    cluster.add("mpi", { size: "cpus:4;mem:128", tasks: 2, request: { gang: true } });
    const heldAgents = () => [...cluster.world.state.sharing.holdsByAgent].map(([id, hold]) => [id, hold.isPreempting]);
    cluster.run(3_000);
    const saving = heldAgents();
    cluster.run(8_500);
    expect(saving.map(([, isPreempting]) => isPreempting)).toEqual([false, false]);
    expect(heldAgents()).toEqual(saving.map(([id]) => [id, true]));
  });

  test("is claimed 2 minutes after --preemption_delay, even if a trickle of launches keeps restarting the delay", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    const batch = cluster.add("batch", { size: small, tasks: 11 });
    cluster.run(3_000);
    const other = cluster.add("other", { size: small, tasks: 100, runMs: 1_000 });
    cluster.run(129_000);
    expect([other.waiting < 97, batch.preempted.length]).toEqual([true, 0]);
    cluster.run(6_000);
    expect(batch.preempted.length).toBeGreaterThanOrEqual(5);
  });

  test("is not claimed while the waiting tasks change often enough, although some task always waits", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    const batch = cluster.add("batch", { size: small, tasks: 11 });
    cluster.run(3_000);
    const other = cluster.add("other", { size: small, tasks: 3, runMs: 1_000 });
    for (let second = 0; second < 150; second++) {
      cluster.run(1_000);
      other.waiting = 2;
      other.sendRequest();
    }
    expect(batch.preempted).toEqual([]);
  });

  test("follows the weights, and stops at the quota limit", () => {
    const { cluster } = fullCluster({ weights: { heavy: 2 } });
    const heavy = cluster.add("heavy", { size: small, tasks: 100 });
    cluster.setQuota("heavy", { limit: 5 });
    cluster.run(20_000);
    expect(cluster.running(heavy)).toBe(5);
    cluster.setQuota("heavy", {});
    cluster.run(20_000);
    expect(cluster.running(heavy)).toBe(8);
  });

  test("lets a gang of exactly that size displace large tasks, which do not displace it in turn", () => {
    const { cluster, batch } = fullCluster({ preemptibleRoles: ["batch", "mpi"] }, { size: "cpus:4;mem:128" });
    const mpi = cluster.add("mpi", { size: small, tasks: 6, request: { gang: true } });
    cluster.run(700_000);
    expect([cluster.running(mpi), batch.preempted.length, mpi.preempted.length]).toEqual([6, 2, 0]);
  });

  test("preempts nothing for a gang that is larger, or between frameworks of one role", () => {
    const { cluster, batch } = fullCluster();
    cluster.add("mpi", { size: small, tasks: 7, request: { gang: true } });
    cluster.add("batch", { size: small, tasks: 1 });
    cluster.run(30_000);
    expect(cluster.running(batch)).toBe(12);
    expect(batch.preempted).toEqual([]);
  });

  test("is not claimed back from a role that has just preempted the claimant", () => {
    const { cluster, batch } = fullCluster({ preemptibleRoles: ["batch", "other"] });
    const other = cluster.add("other", { size: small, tasks: 6 });
    cluster.run(20_000);
    cluster.world.operate({ type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role: "batch", weight: 2 }] } });
    cluster.run(540_000);
    expect(other.preempted).toEqual([]);
    cluster.run(80_000);
    expect(cluster.running(batch)).toBe(8);
  });
});

test("--preemption_rate_limit spreads the preemptions", () => {
  const { cluster, batch } = fullCluster({ preemptionRateLimit: { tasks: 4, periodMs: 60_000 } });
  cluster.setQuota("etl", { guarantee: 12 });
  const etl = cluster.add("etl", { size: "cpus:4;mem:128", tasks: 3 });
  cluster.run(50_000);
  expect(batch.preempted).toHaveLength(4);
  cluster.run(90_000);
  expect(cluster.running(etl)).toBe(3);
});

test("a request that is never used preempts less and less often, even if it is canceled and resent", () => {
  const { cluster, batch } = fullCluster();
  cluster.setQuota("etl", { guarantee: 1 });
  const picky = cluster.add("etl", { size: "cpus:1;gpus:1", tasks: 1, request: { resources: resources(small) } });
  for (let i = 0; i < 30; i++) {
    cluster.run(10_000);
    picky.scheduler.call({ type: "REQUEST", request: { requests: [] } });
    picky.sendRequest();
  }
  expect(batch.preempted.length).toBeGreaterThan(1);
  expect(batch.preempted.length).toBeLessThanOrEqual(5);
});

test("a scheduler cannot pass its own kill off as a preemption", () => {
  const { cluster, batch } = fullCluster();
  const [taskId] = cluster.agents[0].tasks.keys();
  batch.scheduler.call({ type: "KILL", kill: { task_id: { value: taskId }, kill_policy: { preemption_message: "x" } } });
  cluster.run(4_000);
  expect(batch.scheduler.statuses.filter(({ state }) => state === "TASK_KILLED")).toHaveLength(1);
  expect(batch.preempted).toEqual([]);
});

describe("a framework that sends no REQUEST", () => {
  test("gets its guarantee", () => {
    const { cluster, batch } = fullCluster({}, { requests: false });
    cluster.setQuota("etl", { guarantee: 4 });
    const etl = cluster.add("etl", { size: "cpus:2;mem:1400", tasks: 2, requests: false });
    cluster.run(cluster.graceMs + 5_000);
    expect([cluster.running(etl), batch.preempted.length]).toEqual([2, 4]);
  });

  test("gets its fair share", () => {
    const { cluster, batch } = fullCluster({}, { requests: false });
    const spark = cluster.add("spark", { size: small, tasks: 100, requests: false });
    cluster.run(60_000);
    expect([cluster.running(spark), batch.preempted.length]).toEqual([6, 6]);
  });

  test.each([
    { tasks: 2, cpus: 1 },
    { tasks: 1, cpus: 2 },
    { tasks: 1, cpus: 3 },
  ])("takes one task's worth more than its $tasks tasks of $cpus CPUs need, to find out that it is done", ({ tasks, cpus }) => {
    const { cluster, batch } = fullCluster();
    const spark = cluster.add("spark", { size: `cpus:${cpus};mem:1408`, tasks, requests: false });
    cluster.run(200_000);
    expect([cluster.running(spark), batch.preempted.length]).toEqual([tasks, (tasks + 1) * cpus]);
  });

  test.each([2, 3, 4])("gets its fair share for tasks of %i CPUs, and no task is preempted in vain", (cpus) => {
    const { cluster, batch } = fullCluster();
    const spark = cluster.add("spark", { size: `cpus:${cpus};mem:1408`, tasks: 100, requests: false });
    cluster.run(60_000);
    const tasks = Math.floor(6 / cpus);
    expect([cluster.running(spark), batch.preempted.length]).toEqual([tasks, tasks * cpus]);
  });

  test("causes no further preemption once it leaves room for another task in an accepted offer", () => {
    const { cluster, batch } = fullCluster({}, { size: "cpus:4;mem:128" });
    const spark = cluster.add("spark", { size: small, tasks: 2, requests: false });
    cluster.run(200_000);
    expect([cluster.running(spark), batch.preempted.length]).toEqual([2, 1]);
  });

  test("gets its fair share even if it launches only one task per offer", () => {
    const { cluster } = fullCluster({}, { size: "cpus:2;mem:128" });
    const slow = cluster.add("slow", { size: small, tasks: 100, requests: false, request: { max_per_agent: 1 } });
    cluster.run(400_000);
    expect(cluster.running(slow)).toBeGreaterThanOrEqual(6);
  });

  test("gets its fair share although it has declined more CPUs with too little memory", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    cluster.add("web", { size: "cpus:1;mem:4000", tasks: 1 });
    cluster.run(3_000);
    const batch = cluster.add("batch", { size: "cpus:1;mem:128", tasks: 8 });
    cluster.run(3_000);
    const spark = cluster.add("spark", { size: "cpus:2;mem:1408", tasks: 1, requests: false });
    cluster.run(60_000);
    expect(cluster.running(spark)).toBe(1);
    expect(batch.preempted.length).toBeLessThanOrEqual(4);
  });

  test("causes no preemption if it has declined such offers, and one if it never had the chance", () => {
    const cluster = new BusyCluster({ preemptibleRoles: ["batch"] });
    cluster.add("early", { size: small, tasks: 0, requests: false });
    cluster.run(2_000);
    const batch = cluster.add("batch", { size: small, tasks: 100 });
    cluster.run(60_000);
    expect(batch.preempted).toEqual([]);
    cluster.add("late", { size: small, tasks: 0, requests: false });
    cluster.run(600_000);
    expect([batch.preempted.length, cluster.running(batch)]).toEqual([4, 12]);
  });
});
