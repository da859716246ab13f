import { expect, test } from "vitest";
import { BusyCluster } from "./kit/busy-cluster.ts";
import { resources } from "./kit/fake-scheduler.ts";

const large = { size: "cpus:3;mem:128", tasks: 1 };

/** Three agents with 4 CPUs each, which an endless stream of 1-CPU tasks keeps full. */
function streamingCluster(flags = {}, role = "stream") {
  const cluster = new BusyCluster(flags);
  const stream = cluster.add(role, { size: "cpus:1;mem:128", tasks: 1e6, runMs: 20_000, requests: false });
  cluster.run(60_000);
  return { cluster, stream, holds: cluster.world.state.sharing.holds };
}

test.each(["stream", "web"])("a large task starts beside a stream of small tasks in role %s, but only with REQUEST", (role) => {
  for (const requests of [true, false]) {
    const { cluster, stream, holds } = streamingCluster({}, role);
    const web = cluster.add("web", { size: "cpus:4;mem:128", tasks: 1, requests });
    cluster.run(40_000);
    expect([cluster.running(web), holds.size, stream.preempted.length]).toEqual([requests ? 1 : 0, 0, 0]);
  }
});

test("--request_hold_timeout=0secs disables saving up", () => {
  const { cluster } = streamingCluster({ requestHoldTimeoutMs: 0 });
  const web = cluster.add("web", { size: "cpus:4;mem:128", tasks: 1 });
  cluster.run(40_000);
  expect(cluster.running(web)).toBe(0);
});

test("a gang of exactly its fair share gets all its offers in one event, with ports, and within max_per_agent", () => {
  const { cluster } = streamingCluster();
  const mpi = cluster.add("mpi", { size: "cpus:1;mem:128", tasks: 6, request: { gang: true, max_per_agent: 2 } });
  cluster.run(40_000);
  expect(cluster.running(mpi)).toBe(6);
  const joint = mpi.scheduler.events.filter(
    ({ offers }) => offers?.offers.filter((offer) => offer.resources.length === 3).length === 3,
  );
  expect(joint).not.toEqual([]);
});

test("only the agents that the request lists are held", () => {
  const { cluster } = streamingCluster();
  const agent = cluster.agents[2];
  const web = cluster.add("web", { size: "cpus:4;mem:128", tasks: 1, request: { agent_ids: [{ value: agent.id }] } });
  cluster.run(40_000);
  expect([...agent.tasks.values()].map(({ framework }) => framework.id.value)).toEqual([web.scheduler.id]);
});

test("nothing is held beside services, which do not finish", () => {
  const cluster = new BusyCluster({}, 1);
  cluster.add("web", { size: "cpus:2;mem:128", tasks: 1 });
  const jobs = cluster.add("web", { size: "cpus:1;mem:128", tasks: 20, runMs: 1_000 });
  cluster.run(2_000);
  cluster.add("other", large);
  cluster.run(60_000);
  expect(jobs.waiting).toBe(0);
});

test("a role with more than its fair share does not save up", () => {
  const cluster = new BusyCluster();
  cluster.add("web", { size: "cpus:4;mem:128", tasks: 2 });
  cluster.run(2_000);
  cluster.add("stream", { size: "cpus:1;mem:128", tasks: 1e6, runMs: 20_000 });
  cluster.run(60_000);
  const more = cluster.add("web", { size: "cpus:4;mem:128", tasks: 1 });
  cluster.run(60_000);
  expect(cluster.running(more)).toBe(0);
  expect(cluster.world.state.sharing.demands.get(more.scheduler.id).requests[0].obstacle).toBe("notItsTurn");
});

test("saving up keeps another role's idle guarantee free", () => {
  const cluster = new BusyCluster();
  cluster.setQuota("etl", { guarantee: 4 });
  const stream = cluster.add("stream", { size: "cpus:1;mem:128", tasks: 1e6, runMs: 20_000 });
  cluster.run(60_000);
  const web = cluster.add("web", large);
  cluster.run(60_000);
  expect(cluster.running(web)).toBe(1);
  expect(cluster.running(stream)).toBeLessThanOrEqual(5);
});

test.each([
  ["its time is up", ({ cluster }) => cluster.run(3_000)],
  ["the request is canceled", ({ web }) => web.scheduler.call({ type: "REQUEST", request: { requests: [] } })],
  ["the framework suppresses offers", ({ web }) => web.scheduler.call({ type: "SUPPRESS" })],
  ["the framework disconnects", ({ web }) => web.scheduler.disconnect()],
  ["the framework is torn down", ({ web }) => web.scheduler.call({ type: "TEARDOWN" })],
  ["an agent is removed", ({ cluster }) => cluster.agents[0].unregister()],
])("a hold ends when %s", (reason, act) => {
  const { cluster, holds } = streamingCluster(reason === "its time is up" ? { requestHoldTimeoutMs: 2_000 } : {});
  const web = cluster.add("web", { size: "cpus:4;mem:128", tasks: 3, request: { gang: true } });
  cluster.run(1_500);
  expect(holds.size).toBe(1);
  act({ cluster, web });
  cluster.world.advance(3_000);
  expect(holds.size).toBe(0);
  expect(cluster.world.state.sharing.holdsByAgent.size).toBe(0);
});

test("invalid and excessive requests are ignored with a warning, and the valid ones count", () => {
  const cluster = new BusyCluster();
  const scheduler = cluster.world.newScheduler({ roles: ["web"] }).subscribe();
  const scalar = (value, more = {}) => ({ resources: [{ name: "cpus", type: "SCALAR", scalar: { value }, ...more }] });
  const invalid = [{}, scalar(-1), scalar(Number.NaN), scalar(1e300), scalar(1, { allocation_info: { role: "other" } })];
  const valid = Array.from({ length: 200 }, (_, i) => ({ resources: resources("fpgas:1"), name: `${i}`, count: 2 ** 32 - 1 }));
  const requests = [...invalid, { ...scalar(1), gang: true, count: 1e9 }, ...valid];
  expect(scheduler.call({ type: "REQUEST", request: { requests } }).status).toBe(202);
  cluster.run(3_000);
  expect(cluster.world.state.sharing.demands.get(scheduler.id).requests).toHaveLength(94);
  expect(cluster.world.log).toContainEqual(expect.stringContaining("Ignoring part of a REQUEST call"));
});

test("a backlog of medium-sized tasks saves up on few agents, and leaves the others to a gang", () => {
  const cluster = new BusyCluster({}, 0);
  for (let i = 0; i < 14; i++) cluster.agents.push(cluster.world.newAgent("cpus:20;mem:4096").register());
  cluster.add("batch", { size: "cpus:0.5;mem:1", tasks: 1, runMs: 1 });
  cluster.add("batch", { size: "cpus:10;mem:1", tasks: 1, runMs: 1 });
  cluster.run(5_000);
  cluster.add("batch", { size: "cpus:10;mem:1", tasks: 28 });
  cluster.run(3_000);
  const medium = cluster.add("batch", { size: "cpus:1;mem:1", tasks: 100 });
  cluster.run(3_000);
  const gang = cluster.add("mpi", { size: "cpus:20;mem:1", tasks: 4, request: { gang: true } });
  cluster.run(3_000);
  const owners = [...cluster.world.state.sharing.holdsByAgent.values()].map(({ request }) => request.frameworkId);
  expect([medium, gang].map(({ scheduler }) => owners.filter((id) => id === scheduler.id).length)).toEqual([10, 4]);
});
