import { labelsWith, layerDataLabel } from "@mesolite/base";
import { expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

const app = "/v2/apps/p/web";
const labels = labelsWith({ composeService: "web" });
const container = { type: "DOCKER", docker: { image: "web" } };

/** The agents are reversed after the launch, so that a service that may start anywhere starts on another one. */
function clusterWith({ hasData = true, instances = 1 } = {}) {
  const c = new FakeCluster(agents(3)).start();
  send(c, "POST", "/v2/apps", sleepApp("/p/web", instances, { labels, container }));
  const report = { labels: { labels: [{ key: layerDataLabel, value: "/srv/uploads" }] } };
  const tasks = c.running().map(({ info }) => info.task_id.value);
  if (hasData) for (const id of tasks) c.update(id, "TASK_RUNNING", report);
  c.agents.reverse();
  c.advance(120_000);
  return { c, tasks, first: tasks[0] };
}

function send(c, method, path, body?) {
  expect(c.http(method, path, body).status).toBeLessThan(300);
  c.advance(30_000);
}

function end(c, state = "TASK_FAILED") {
  for (const { info } of c.running()) c.update(info.task_id.value, state);
  c.advance(30_000);
}

const live = (c) => c.running().filter(({ state }) => state === "TASK_RUNNING");
const places = (c) => live(c).map(({ agent, info }) => [agent.hostname, info.files_id]);
const advice = (c) => c.http("GET", `${app}/explain`).json.causes.find(({ kind }) => kind === "dataOfEndedTask")?.text;

it.each([true, false])("a crashed service returns to its machine and its files (reported as data: %s)", (hasData) => {
  const { c, first } = clusterWith({ hasData });
  for (let crash = 0; crash < 2; crash++) {
    end(c);
    expect(places(c)).toEqual([["host-0", first]]);
    c.restart();
    c.advance(120_000);
  }
  expect(advice(c)).toBeUndefined();
});

it("each replica returns to its own files", () => {
  const { c, tasks } = clusterWith({ instances: 5 });
  const before = c.running().map(({ agent }, index) => [agent.hostname, tasks[index]]);
  end(c);
  expect(places(c).toSorted()).toEqual(before.toSorted());
});

it("a restart stops the container with the data first, and passes the data on", () => {
  const { c, first } = clusterWith();
  c.afterEach = () => expect(c.running().length).toBeLessThan(2);
  send(c, "POST", `${app}/restart`);
  expect(places(c)).toEqual([["host-0", first]]);
});

it("a restart without data overlaps, and starts clean", () => {
  const { c } = clusterWith({ hasData: false });
  c.afterEach = () => expect(c.running().length).toBeGreaterThan(0);
  send(c, "POST", `${app}/restart`);
  expect(places(c)).toEqual([[expect.any(String), undefined]]);
});

it("a release starts clean, says where the old data is for a week, and a rollback returns to it", () => {
  const { c, first } = clusterWith();
  const { version } = c.http("GET", app).json.app;
  const [plan] = c.http("PUT", `${app}?dryRun=true`, { cmd: "sleep 2" }).json.apps;
  expect(plan.warnings).toEqual([expect.stringContaining(`"mesolite cp ${first}:/srv/uploads files-`)]);
  send(c, "PUT", app, { cmd: "sleep 2" });
  expect(places(c)).toEqual([[expect.any(String), undefined]]);
  expect(advice(c)).toContain(`"mesolite cp ${first}:/srv/uploads files-`);
  send(c, "PUT", app, { version });
  expect([places(c), advice(c)]).toEqual([[["host-0", first]], undefined]);
  send(c, "PUT", app, { cmd: "sleep 3" });
  c.advance(7 * 86_400_000);
  expect(advice(c)).toBeUndefined();
});

it.each([
  ["returns", (c) => c.away.clear(), true],
  ["stays away", (c) => c.advance(600_000), false],
  ["is drained", (c) => send(c, "PUT", "/v2/evacuations/agent-0", {}), false],
])("a service with data waits for its machine, until that %s", (_, happen, isBack) => {
  const { c, first } = clusterWith();
  c.away.add("agent-0");
  end(c, "TASK_GONE");
  expect([places(c), advice(c)]).toEqual([
    [],
    expect.stringMatching(/^waiting for host-0, which has its data in \/srv\/uploads/),
  ]);
  happen(c);
  c.advance(30_000);
  expect(places(c)).toEqual([isBack ? ["host-0", first] : ["host-2", undefined]]);
});

it("a service without data does not wait for its machine", () => {
  const { c } = clusterWith({ hasData: false });
  c.away.add("agent-0");
  end(c, "TASK_GONE");
  expect(places(c)).toEqual([["host-2", undefined]]);
});

it("a kill with wipe starts clean", () => {
  const { c } = clusterWith();
  send(c, "DELETE", `${app}/tasks?wipe=true`);
  expect(places(c)).toEqual([[expect.any(String), undefined]]);
});

it("a removed service leaves no record", () => {
  const { c } = clusterWith();
  end(c);
  const records = () => [...c.store.keys()].filter((key) => key.startsWith("container-files"));
  expect(records()).toHaveLength(1);
  send(c, "DELETE", app);
  expect(records()).toEqual([]);
});
