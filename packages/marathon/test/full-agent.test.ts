/** Agents that the master marks as having a full disk. */
import type { Attribute } from "@mesolite/wire";
import { expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

const marker: Attribute = { name: "mesolite_disk", type: "TEXT", text: { value: "full" } };

function clusterWith(attributes: readonly Attribute[], count: number): FakeCluster {
  const all = agents(count).map((agent, i) => (i === 0 ? { ...agent, attributes } : agent));
  return new FakeCluster(all, { mesosRole: "apps" }).start();
}

it("launches no task and creates no volume on a full agent", () => {
  const c = clusterWith([marker], 2);
  c.http("POST", "/v2/apps", resident("/db", 2));
  c.http("POST", "/v2/apps", sleepApp("/web", 2));
  c.advance(30_000);
  expect([...c.tasks.values()].map(({ agent }) => agent.hostname)).toEqual(Array(4).fill(c.agents[1]?.hostname));
});

it("explains that the only agent is full, and how to fix that", () => {
  const c = clusterWith([marker], 1);
  c.http("POST", "/v2/apps", sleepApp("/web", 1));
  c.advance(30_000);
  const explained = JSON.stringify(c.http("GET", "/v2/apps/web/explain").json);
  expect(explained).toContain("the agent's disk is full");
  expect(explained).toContain("free up disk space");
});

it("keeps the instance of an app with onEveryAgent when its agent becomes full", () => {
  const attributes: Attribute[] = [];
  const c = clusterWith(attributes, 2);
  c.http("POST", "/v2/apps", { id: "/all", cmd: "sleep 1000", cpus: 0.1, mem: 32, onEveryAgent: true });
  c.advance(30_000);
  attributes.push(marker);
  c.http("POST", "/v2/apps", sleepApp("/web", 1));
  c.advance(900_000);
  expect(c.running("/all")).toHaveLength(2);
});
