import { expect, test } from "vitest";
import type { MarathonConfig } from "../src/index.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

function cluster(size: number, config: Partial<MarathonConfig>): FakeCluster {
  const c = new FakeCluster(agents(size, 16, 16_384), { spreadInstances: false, ...config }).start();
  c.advance(1_000);
  return c;
}

function launchesPerOffer(c: FakeCluster, instances: number): number[] {
  c.http("POST", "/v2/apps", sleepApp("/a", instances));
  c.advance(10_000);
  return c.calls.flatMap(({ accept }) => accept?.operations?.[0]?.launch?.task_infos?.length ?? []);
}

test.each([
  [19, 5, 5],
  [30, 5, 15],
  [30, 50, 100],
  [30, 110, 110],
])("with %i agents, an adaptive limit of %i launches per offer allows %i", (size, maxInstancesPerOffer, expected) => {
  const c = cluster(size, { adaptiveLimits: ["max_instances_per_offer"], maxInstancesPerOffer, launchTokens: 1_000 });
  expect(Math.max(...launchesPerOffer(c, 120))).toBe(expected);
});

test.each([
  ["launch_tokens", 3],
  ["max_instances_per_offer", 1],
] as const)("with 30 agents and --adaptive_limits=%s, one token allows %i launches in progress", (name, expected) => {
  const c = cluster(30, { adaptiveLimits: [name], launchTokens: 1 });
  expect(Math.max(...launchesPerOffer(c, 10))).toBe(expected);
});

test("the limit of deployments grows with the agents, and the error states the limit in effect", () => {
  const c = cluster(20, { adaptiveLimits: ["max_running_deployments"], maxRunningDeployments: 1 });
  const responses = ["/a", "/b", "/c"].map((id) => c.http("POST", "/v2/apps", { ...sleepApp(id), cpus: 100 }));
  expect(responses.map(({ status }) => status)).toEqual([201, 201, 403]);
  expect(responses[2]?.json.message).toMatch(/^Max number \(2\)/);
});

test("the limits stay raised while a new master lists no agents", () => {
  const c = cluster(20, { adaptiveLimits: ["max_running_deployments"], maxRunningDeployments: 1, spreadInstances: true });
  launchesPerOffer(c, 40);
  c.dispatch({ kind: "reservationsListed", agents: [] });
  c.agents.length = 0;
  expect(["/b", "/c"].map((id) => c.http("POST", "/v2/apps", sleepApp(id)).status)).toEqual([201, 201]);
  expect(c.marathon.state.agents.byId.size).toBe(0);
});
