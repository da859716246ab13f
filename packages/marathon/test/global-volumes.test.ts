import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { deploy, listed, taskOf } from "./named-app.ts";
import { places, resident } from "./resident-app.ts";

const id = "/shop/logs";
const labels = { MESOLITE_COMPOSE_SERVICE: "logs" };
// An agent has no room for a second reservation.
const service = resident(id, 1, { labels, onEveryAgent: true, cpus: 3 });

function started(definition = service): { readonly c: FakeCluster; readonly before: readonly string[] } {
  const c = cluster(3);
  deploy(c, definition);
  expect(places(c, id)).toHaveLength(3);
  return { c, before: places(c, id) };
}

test.each<[string, (c: FakeCluster) => unknown]>([
  ["a crash", (c) => c.update(taskOf(c, id), "TASK_FAILED")],
  ["a crash and a failover", (c) => [c.update(taskOf(c, id), "TASK_FAILED"), c.restart()]],
  ["a restart", (c) => c.http("POST", `/v2/apps${id}/restart`)],
  ["an update", (c) => deploy(c, { ...service, mem: 200 })],
  ["a removal", (c) => [c.http("DELETE", "/v2/groups/shop"), c.advance(30_000), deploy(c, service)]],
  ["a brief removal", (c) => [c.http("DELETE", "/v2/groups/shop"), deploy(c, service)]],
  ["a time with one replica", (c) => [deploy(c, { ...service, onEveryAgent: false }), deploy(c, service)]],
])("a global service has the same volume on each agent after %s", (_, act) => {
  const { c, before } = started();
  act(c);
  c.advance(40_000);
  expect([places(c, id), listed(c).length, c.http("GET", "/v2/deployments").json]).toEqual([before, 3, []]);
});

test("the plan of an update counts the reservations that a global service already has", () => {
  const { c } = started();
  const [plan] = c.http("PUT", `/v2/apps${id}?dryRun=true`, { mem: 200 }).json.apps;
  expect([plan.placement.length, plan.waiting, plan.outage]).toEqual([3, 0, undefined]);
});

test("an unreachable agent does not block an update, and returns to its volume", () => {
  const { c, before } = started();
  const task = taskOf(c, id);
  const away = c.agents.splice(0, 1);
  c.update(task, "TASK_UNREACHABLE");
  deploy(c, { ...service, mem: 200 });
  c.advance(60_000);
  expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  c.agents.push(...away);
  c.update(task, "TASK_RUNNING");
  c.advance(40_000);
  expect(places(c, id)).toEqual(before);
  expect(c.running(id).map(({ info }) => info.task_id.value)).not.toContain(task);
});

test("the volume of a global service stays on its agent during a drain", () => {
  const { c, before } = started();
  expect(c.http("POST", "/v2/volume-operations", { kind: "move", target: id }).text).toContain("runs on every agent");
  c.http("PUT", "/v2/evacuations/agent-0", { moveVolumes: true });
  c.advance(30_000);
  expect(places(c, id)).toEqual(before.slice(1));
  c.http("DELETE", "/v2/evacuations/agent-0");
  c.advance(30_000);
  expect(places(c, id)).toEqual(before);
});

test("an autoscaled service gets its volumes back when it grows again", () => {
  const scaled = (count: number): Record<string, unknown> =>
    resident(id, count, { labels, autoscale: { minInstances: count, maxInstances: count, cpuPercent: 50 } });
  const { c, before } = started(scaled(3));
  deploy(c, scaled(1));
  expect(places(c, id)).toHaveLength(1);
  deploy(c, scaled(3));
  expect(places(c, id)).toEqual(before);
});
