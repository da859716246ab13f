// The work and the memory for one change must not depend on the size of the cluster or of the service.
import { expect, it, vi } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { agent, recordOf, subscribed, task, taskUpdated } from "../../test/fake-master.ts";
import { testCatalog } from "../../test/test-catalog.ts";
import { MasterStream } from "../cluster/master-stream.ts";
import { taskSuffix } from "./dns-names.ts";

const added = (...args) => ({ type: "TASK_ADDED", task_added: { task: task(...args) } });

it("reads only the changed endpoints of a service", () => {
  const dns = testCatalog().load({ tasks: [task("e7", "web")] });
  const endpoints = new Map(Array.from({ length: 1_000 }, (_, i) => [`e${i}`, fakeEndpoint(`e${i}`)]));
  const spies = ["get", "keys", "values"].map((method) => vi.spyOn(endpoints, method));
  const setState = (state) => {
    endpoints.set("e7", fakeEndpoint("e7", 1, { agentId: "c-S1", state }));
    void dns.catalog.setService("/web", { ...fakeService("/web"), endpoints }, "marathon-id", ["e7"]);
    return dns.resolve("web.marathon.mesos");
  };
  expect([setState("draining"), setState("serving")]).toEqual(["NXDOMAIN", ["10.0.0.1"]]);
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([2, 0, 0]);
});

it("keeps no second copy of the tasks that a master reports again, and does not index them again", async () => {
  const dns = testCatalog().load();
  const { cluster, tasks } = dns.catalog;
  dns.apply(added("a", "web", { ports: [31000] }), added("b", "web", { ports: [31000] }));
  const [a, b] = cluster.tasks();
  expect(b.portRanges).toBe(a.portRanges);

  const set = vi.spyOn(tasks, "set");
  async function* body() {
    yield recordOf(subscribed({ tasks: [task("a", "web", { ports: [31000] }), task("b", "web", { ports: [31001] })] }));
  }
  const state = await new MasterStream(body()).readState((each) => cluster.intern(each));
  expect(state.tasks[0]).toBe(a);
  Array.from(cluster.replace(state));
  dns.apply(added("a", "web", { ports: [31000] }), taskUpdated("a", "TASK_RUNNING"));
  expect(set.mock.calls.map(([{ id }]) => id)).toEqual(["b"]);
  expect(cluster.taskCount).toBe(2);
});

it("finds a task by its suffix among the agents that have the same number", () => {
  const other = { ...agent(2), agent_info: { id: { value: "d-S1" }, hostname: "other" } };
  const tasks = [task("a", "web"), task("b", "web", { agent_id: { value: "d-S1" } })];
  const dns = testCatalog().load({ agents: [agent(1), other], tasks });
  const addresses = () => ["a", "b"].map((id) => dns.resolve(`web-${taskSuffix(id, "S1")}.marathon.mesos`));
  expect(addresses()).toEqual([["10.0.0.1"], ["10.0.0.2"]]);
  dns.apply(taskUpdated("a", "TASK_KILLED"));
  expect(addresses()).toEqual(["NXDOMAIN", ["10.0.0.2"]]);
});

it("lists each task once while tasks are removed and added again", () => {
  const dns = testCatalog().load({ tasks: [task("a", "web"), task("b", "web", { on: 2 })] });
  const ids = [];
  for (const indexed of dns.catalog.tasks.all())
    if (ids.push(indexed.task.id) === 1) dns.apply(taskUpdated("a", "TASK_KILLED"), added("a", "web"));
  expect(ids).toEqual(["a", "b"]);
});
