import { seesEverything } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { type ClusterLine, clusterLines, eventLine } from "../src/api/cluster-lines/cluster-lines.ts";
import { changeLines, ClusterWatch } from "../src/api/cluster-lines/cluster-watch.ts";
import { snapshotCluster } from "../src/snapshots/cluster-snapshot.ts";
import { clusterState } from "./cluster.ts";
import { World } from "./kit/world.ts";

const parse = (texts: Iterable<string>): ClusterLine[] => [...texts].map((text) => JSON.parse(text) as ClusterLine);

/** Merges all lines into one. */
function whole(world: World): ClusterLine {
  return Object.assign({}, ...parse(clusterLines(snapshotCluster(world.state, seesEverything), world.state))) as ClusterLine;
}

test("the lines contain the whole cluster, with active tasks before completed ones", () => {
  const world = new World({ cluster: "ours" });
  const agent = world.newAgent("cpus:4;mem:1024;disk:2048").register();
  const scheduler = world.newScheduler().subscribe();
  scheduler.launchOne("t1");
  agent.update("t1", "TASK_RUNNING");
  const { about, agents, frameworks, tasks, complete } = whole(world);
  expect(about).toMatchObject({ leader: "localhost:5050", cluster: "ours" });
  expect(agents).toMatchObject([
    [expect.any(String), "host0", 5051, "active", expect.any(Number), [4, 0, 1024, 2048], [1, 0, 128, 0], {}],
  ]);
  expect(frameworks?.[0]?.slice(2, 3)).toEqual(["active"]);
  expect(tasks?.map(([id, , , agentId, , state]) => [id, agentId, state])).toEqual([["t1", agents?.[0]?.[0], "TASK_RUNNING"]]);
  expect(complete).toBe(true);
});

test("a large cluster is split into short lines", () => {
  const state = clusterState();
  const [agent] = state.agents.values();
  for (let i = 0; i < 5_000; i++) state.agents.set(`a${i}`, { ...agent!, id: `a${i}` });
  const lines = [...clusterLines(snapshotCluster(state, seesEverything), state)];
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(200_000);
  expect(parse(lines).reduce((sum, { agents = [] }) => sum + agents.length, 0)).toBe(state.agents.size);
});

test("polling reports what no event does: drains, outstanding offers, quota and lost agents", () => {
  const world = new World();
  const watch = new ClusterWatch(world.state);
  const poll = () => parse(changeLines(watch.poll(world.state, world.nowMs), { state: world.state, viewer: seesEverything }));
  poll();
  expect(poll()).toEqual([]);
  const agent = world.newAgent().register();
  world.newScheduler().subscribe();
  world.settle();
  expect(poll().flatMap(({ offers = [] }) => offers)).toEqual([]); // An offer is not reported during its first second.
  world.advance(1_000);
  expect(poll().flatMap(({ offers = [] }) => offers)).toHaveLength(1);
  world.operate({ type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role: "dev", limits: { cpus: { value: 2 } } }] } });
  expect(poll().find(({ roles }) => roles)?.roles).toEqual([["dev", 1, {}, { cpus: 2 }]]);
  const id = [...world.state.agents.keys()][0] as string;
  world.operate({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: id } } });
  expect(poll().flatMap(({ agents = [] }) => agents.map((row) => row[3]))).toEqual(["deactivated"]);
  agent.answersPings = false;
  world.advance(90_000);
  const last = Object.assign({}, ...poll()) as ClusterLine;
  expect(last.agentsGone).toEqual([id]);
  expect(last.unreachable).toEqual([[id, expect.any(Number), "host0"]]);
});

test("tasks are reported only through their events", () => {
  const world = new World();
  world.step({ kind: "operatorSubscribed", streamId: "page" });
  const agent = world.newAgent().register();
  world.newScheduler().subscribe().launchOne("t1");
  agent.update("t1", "TASK_FAILED", { status: { task_id: { value: "t1" }, state: "TASK_FAILED", message: "exit 1\nmore" } });
  const lines = parse(world.published.map(eventLine).filter((line) => line !== undefined));
  expect(lines.map((line) => Object.keys(line))).toEqual([["tasks"], ["taskStates"]]);
  expect(lines[1]?.taskStates?.[0]).toMatchObject([expect.any(String), "t1", "TASK_FAILED", expect.any(Number), -1, "exit 1"]);
});
