import type { Attribute } from "@mesolite/wire";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, sleepApp, type FakeAgent } from "./fake-cluster.ts";

const shipper = (more: object = {}): object => {
  const { instances: _, ...app } = sleepApp("/shipper", 1, { cpus: 0.5, onEveryAgent: true, ...more }) as { instances: number };
  return app;
};
const hosts = (c: FakeCluster): string[] =>
  c
    .running("/shipper")
    .map(({ agent }) => agent.id)
    .toSorted();
const shown = (c: FakeCluster) => {
  const { instances, tasksRunning, deployments } = c.http("GET", "/v2/apps//shipper").json.app;
  return { instances, tasksRunning, deployments: deployments.length };
};
const attribute = (name: string, value: string): Attribute => ({ name, type: "TEXT", text: { value } });
const agent = (id: string, more: Partial<FakeAgent> = {}): FakeAgent => ({ id, hostname: id, cpus: 4, mem: 4096, ...more });

test("every agent gets one instance, and an agent that joins later gets one without a deployment", () => {
  const c = cluster(3);
  expect(c.http("POST", "/v2/apps", shipper()).status).toBe(201);
  c.advance(10_000);
  expect(hosts(c)).toEqual(c.agents.map(({ id }) => id));
  expect(shown(c)).toEqual({ instances: 3, tasksRunning: 3, deployments: 0 });
  const before = c.types().filter((type) => type === "deployment_info").length;
  c.advance(300_000);
  c.agents.push(agent("late"));
  c.advance(3_000);
  expect(hosts(c)).toContain("late");
  expect(shown(c)).toEqual({ instances: 4, tasksRunning: 4, deployments: 0 });
  expect(c.types().filter((type) => type === "deployment_info")).toHaveLength(before);
});

test("constraints select the matching agents", () => {
  const c = new FakeCluster([
    agent("a", { attributes: [attribute("disk", "ssd")] }),
    agent("b", { attributes: [attribute("disk", "hdd")] }),
    agent("c"),
  ]).start();
  c.http("POST", "/v2/apps", shipper({ constraints: [["disk", "LIKE", "ssd|hdd"]] }));
  c.advance(10_000);
  expect([hosts(c), shown(c).instances]).toEqual([["a", "b"], 2]);
  c.http("PUT", "/v2/apps//shipper", { constraints: [["disk", "IS", "hdd"]] });
  c.advance(60_000);
  expect([hosts(c), shown(c)]).toEqual([["b"], { instances: 1, tasksRunning: 1, deployments: 0 }]);
  c.http("PUT", "/v2/apps//shipper", { constraints: [] });
  c.advance(60_000);
  expect([hosts(c), shown(c)]).toEqual([["a", "b", "c"], { instances: 3, tasksRunning: 3, deployments: 0 }]);
});

test("an agent without capacity does not block the deployment, is reported, and gets its instance when capacity frees up", () => {
  const c = new FakeCluster([agent("a"), agent("b", { cpus: 1 })]).start();
  c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 0.8, constraints: [["hostname", "LIKE", "b"]] }));
  c.advance(10_000);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  expect([hosts(c), shown(c)]).toEqual([["a"], { instances: 2, tasksRunning: 1, deployments: 0 }]);
  c.http("PUT", "/v2/apps//shipper", { cmd: "sleep 2000" });
  c.advance(30_000);
  expect(shown(c)).toEqual({ instances: 2, tasksRunning: 1, deployments: 0 });
  c.http("DELETE", "/v2/apps//big");
  c.advance(10_000);
  expect([hosts(c), shown(c)]).toEqual([["a", "b"], { instances: 2, tasksRunning: 2, deployments: 0 }]);
});

test("a lost launch is retried even though the agent's offers were declined in the meantime", () => {
  const c = cluster(2);
  c.outcome = () => [];
  c.http("POST", "/v2/apps", shipper());
  c.advance(1_000);
  const lost = [...c.tasks.keys()];
  c.tasks.clear();
  c.outcome = () => ["TASK_RUNNING"];
  c.advance(10_000);
  for (const taskId of lost) c.update(taskId, "TASK_GONE");
  c.advance(30_000);
  expect(hosts(c)).toEqual(c.agents.map(({ id }) => id));
});

test("an update replaces the instances one at a time, each on its own agent", () => {
  const c = cluster(4);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  let min = 4;
  c.afterEach = () => {
    const live = c.marathon.state.instances.ofApp("/shipper").filter(({ condition }) => condition === "Running");
    min = Math.min(min, live.length);
    expect(new Set(live.map((one) => one.agent?.agentId)).size).toBe(live.length);
  };
  c.http("PUT", "/v2/apps//shipper", { cmd: "sleep 2000" });
  c.advance(60_000);
  expect([min, shown(c)]).toEqual([3, { instances: 4, tasksRunning: 4, deployments: 0 }]);
  expect(c.running("/shipper").map(({ info }) => info.command?.value)).toEqual(Array(4).fill("sleep 2000"));
  c.http("PUT", "/v2/apps//shipper", { cmd: "sleep 3000", upgradeStrategy: { minimumHealthCapacity: 0.5 } });
  c.advance(60_000);
  expect([min, hosts(c).length]).toEqual([2, 4]);
});

test("canaries are replaced first, and the other instances follow after the promotion", () => {
  const c = cluster(4);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  c.http("PUT", "/v2/apps//shipper", { cmd: "sleep 2000", upgradeStrategy: { canary: { instances: 1 } } });
  const renewed = () => c.running("/shipper").filter(({ info }) => info.command?.value === "sleep 2000").length;
  c.advance(60_000);
  expect([renewed(), hosts(c).length]).toEqual([1, 4]);
  const [id] = c.marathon.state.deployments.keys();
  c.http("POST", `/v2/deployments/${id}/promote`);
  c.advance(90_000);
  expect([renewed(), shown(c)]).toEqual([4, { instances: 4, tasksRunning: 4, deployments: 0 }]);
});

test("a crashed instance is restarted on its agent with increasing backoff", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  const [first] = c.running("/shipper");
  c.update(first!.info.task_id.value, "TASK_FAILED");
  c.advance(500);
  expect(shown(c)).toMatchObject({ instances: 2, tasksRunning: 1 });
  c.advance(10_000);
  expect(hosts(c)).toHaveLength(2);
});

test("a partitioned agent keeps its instance, and the instance of a gone agent is removed", () => {
  const c = cluster(3);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  const [first, second] = c.running("/shipper");
  c.away.add(first!.agent.id);
  c.update(first!.info.task_id.value, "TASK_UNREACHABLE");
  c.advance(120_000);
  expect(shown(c)).toMatchObject({ instances: 2 });
  c.away.clear();
  c.update(first!.info.task_id.value, "TASK_RUNNING");
  c.advance(10_000);
  expect([hosts(c).length, shown(c).instances]).toEqual([3, 3]);
  c.away.add(second!.agent.id);
  c.update(second!.info.task_id.value, "TASK_GONE");
  c.dispatch({ kind: "schedulerEvent", event: { type: "FAILURE", failure: { agent_id: { value: second!.agent.id } } } });
  c.advance(10_000);
  expect(shown(c)).toEqual({ instances: 2, tasksRunning: 2, deployments: 0 });
});

test("an agent that returns without its instance soon gets a new one", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  const [lost] = c.running("/shipper");
  const taskId = lost!.info.task_id.value;
  c.away.add(lost!.agent.id);
  c.update(taskId, "TASK_UNREACHABLE");
  c.advance(60_000);
  c.tasks.delete(taskId);
  c.away.clear();
  c.advance(15_000);
  expect([hosts(c).length, shown(c).instances]).toEqual([2, 2]);
});

test("offers are requested again for an agent whose lost instance is expunged", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  const [kept, lost] = c.running("/shipper");
  const taskId = lost!.info.task_id.value;
  c.away.add(lost!.agent.id);
  c.update(taskId, "TASK_UNREACHABLE");
  c.advance(10_000);
  c.away.clear();
  c.outcome = () => [];
  c.http("POST", "/v2/apps//shipper/restart");
  // All agents make offers. While the other instance starts, Marathon declines for an hour the offer of the agent that may still
  // have an instance.
  c.advance(15_000);
  const [next] = [...c.tasks.values()].filter(({ state }) => state === "TASK_STAGING");
  expect(next?.agent).toBe(kept!.agent);
  c.outcome = () => ["TASK_RUNNING"];
  c.update(next!.info.task_id.value, "TASK_RUNNING");
  c.advance(60_000);
  expect([hosts(c), shown(c)]).toEqual([c.agents.map(({ id }) => id), { instances: 2, tasksRunning: 2, deployments: 0 }]);
});

test("a drained agent is ignored until it makes offers again", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  const [first] = c.running("/shipper");
  c.away.add(first!.agent.id);
  c.update(first!.info.task_id.value, "TASK_KILLED", { reason: "REASON_AGENT_DRAINING" });
  c.advance(1_000);
  expect(shown(c)).toEqual({ instances: 1, tasksRunning: 1, deployments: 0 });
  c.away.clear();
  c.advance(10_000);
  expect(shown(c).tasksRunning).toBe(2);
});

test("offers are rarely requested for agents on which nothing changes", () => {
  const c = cluster(5);
  c.http("POST", "/v2/apps", shipper());
  c.advance(60_000);
  const callCount = () => c.calls.filter(({ type }) => type !== "RECONCILE").length;
  const before = callCount();
  c.advance(900_000);
  expect(callCount() - before).toBe(0);
});

test("a new leader keeps the running instances and resumes an upgrade", () => {
  const c = cluster(4);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  c.http("PUT", "/v2/apps//shipper", { cmd: "sleep 2000" });
  c.advance(5_000);
  let min = 4;
  c.afterEach = () => void (min = Math.min(min, c.running("/shipper").length));
  c.restart();
  c.advance(60_000);
  expect(min).toBeGreaterThanOrEqual(3);
  expect(shown(c)).toEqual({ instances: 4, tasksRunning: 4, deployments: 0 });
  expect(new Set(c.running("/shipper").map(({ info }) => info.command?.value))).toEqual(new Set(["sleep 2000"]));
});

test("the instance count cannot be set, but a fetched definition can be sent back", () => {
  const c = cluster(3);
  const refused = (method: string, path: string, body: unknown) => {
    const { status, json } = c.http(method, path, body);
    return [status, json.details?.map((one: { path: string }) => one.path)];
  };
  expect(refused("POST", "/v2/apps", { ...shipper(), instances: 3 })).toEqual([422, ["/instances"]]);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  for (const instances of [0, 1, 5]) expect(refused("PUT", "/v2/apps//shipper", { instances })).toEqual([422, ["/instances"]]);
  expect(refused("DELETE", "/v2/apps//shipper/tasks?scale=true", undefined)).toEqual([422, ["/instances"]]);
  const { app } = c.http("GET", "/v2/apps//shipper").json;
  expect(c.http("PUT", "/v2/apps//shipper?partialUpdate=false", { ...app, cmd: "sleep 1" }).status).toBe(200);
  c.advance(60_000);
  const { apps } = c.http("GET", "/v2/groups").json;
  expect(c.http("PUT", "/v2/groups//", { apps }).status).toBe(200);
  expect(refused("PUT", "/v2/groups//", { apps: [{ ...apps[0], instances: 7 }] })).toEqual([422, ["/apps(0)/instances"]]);
  expect(c.http("PUT", "/v2/groups//", { scaleBy: 2 }).status).toBe(200);
  c.http("PUT", "/v2/apps//shipper?force=true", { onEveryAgent: false });
  c.advance(60_000);
  expect(shown(c)).toEqual({ instances: 3, tasksRunning: 3, deployments: 0 });
});

test("an ordinary app can be switched to run on every agent", () => {
  const c = new FakeCluster(agents(3)).start();
  c.http("POST", "/v2/apps", sleepApp("/shipper", 5, { cpus: 0.5 }));
  c.advance(10_000);
  c.http("PUT", "/v2/apps//shipper", { onEveryAgent: true });
  c.advance(120_000);
  expect([hosts(c), shown(c)]).toEqual([c.agents.map(({ id }) => id), { instances: 3, tasksRunning: 3, deployments: 0 }]);
});

test.each([
  [{ constraints: [["rack", "GROUP_BY"]] }, "/constraints(0)"],
  [{ constraints: [["rack", "MAX_PER", "1"]] }, "/constraints(0)"],
  [{ constraints: [["rack", "CLUSTER"]] }, "/constraints(0)"],
  [{ constraints: [["rack", "UNIQUE"]] }, "/constraints(0)"],
  [{ spread: ["rack"] }, "/spread"],
  [{ instanceNumbers: true }, "/instanceNumbers"],
  [
    { container: { type: "MESOS", volumes: [{ containerPath: "d", mode: "RW", persistent: { size: 10 } }] } },
    "/container/volumes",
  ],
])("rejects %j", (more, path) => {
  const { status, json } = cluster(1).http("POST", "/v2/apps", shipper(more));
  expect([status, json.details.map((one: { path: string }) => one.path)]).toEqual([422, [path]]);
});

test("explain names the agents without an instance, and what would help", () => {
  const c = new FakeCluster([agent("a"), agent("b", { cpus: 0.3 }), agent("c", { cpus: 0.4 })]).start();
  const why = () => {
    const { causes, wanted, running, help } = c.http("GET", "/v2/apps//shipper/explain").json;
    return {
      wanted,
      running,
      causes: causes.map(({ text }: { text: string }) => text),
      help: help.map((h: { text: string }) => h.text),
    };
  };
  c.http("POST", "/v2/apps", shipper());
  expect(why().causes).toEqual([
    "Marathon has requested offers from all agents to find out which ones meet the app's requirements",
  ]);
  c.advance(10_000);
  expect(why()).toEqual({
    wanted: 3,
    running: 1,
    causes: [
      "2 of 3 matching agents have no instance (b: not enough cpus (needs 0.5, offered 0.3), c: not enough cpus (needs 0.5, offered 0.4))",
    ],
    help: ["lower cpus from 0.5 to 0.4: the app then fits on c", "lower cpus from 0.5 to 0.3: the app then fits on b"],
  });
  expect(c.http("GET", "/v2/queue").json.queue).toMatchObject([{ count: 2, app: { id: "/shipper" } }]);
  c.http("PUT", "/v2/apps//shipper", { cpus: 0.3 });
  c.advance(20_000);
  expect(why()).toMatchObject({ wanted: 3, running: 3, causes: ["no instance is waiting for an offer"] });
});

test("explain reports why no agent matches, after a deployment that launched nothing", () => {
  const c = new FakeCluster([agent("a", { attributes: [attribute("disk", "sdd")] })]).start();
  c.http("POST", "/v2/apps", shipper({ constraints: [["disk", "IS", "ssd"]] }));
  c.advance(10_000);
  expect(shown(c)).toEqual({ instances: 0, tasksRunning: 0, deployments: 0 });
  const { causes, agents: misfits } = c.http("GET", "/v2/apps//shipper/explain").json;
  expect(causes.map(({ kind }: { kind: string }) => kind)).toEqual(["noAgentMatches"]);
  expect(misfits[0].mismatches[0].text).toBe("constraint disk IS ssd is not met (disk is sdd)");
});

test("a dry run predicts the agents that get an instance and those that lack capacity", () => {
  const c = new FakeCluster([agent("a"), agent("b", { cpus: 0.3 }), agent("c")]).start();
  const plan = (method: string, path: string, body: unknown) => c.http(method, `${path}?dryRun=true`, body).json.apps[0];
  const created = plan("POST", "/v2/apps", shipper());
  expect(created).toMatchObject({ start: 3, stop: 0, waiting: 1 });
  expect(created.placement.map(({ host }: { host: string }) => host)).toEqual(["a", "c"]);
  expect(created.causes.map(({ text }: { text: string }) => text)).toEqual([
    "1 of 3 matching agents has no instance (b: not enough cpus (needs 0.5, offered 0.3))",
  ]);
  c.http("POST", "/v2/apps", shipper());
  c.advance(10_000);
  expect(plan("PUT", "/v2/apps//shipper", { constraints: [["hostname", "LIKE", "a"]] })).toMatchObject({
    start: 1,
    stop: 2,
    waiting: 0,
    restarts: true,
  });
});
