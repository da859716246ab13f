// What an agent has sent on a connection that broke may arrive after what it sent on the next one. Its resource versions tell the order.
import { Random } from "@mesolite/base";
import { firstResourceVersion, nextResourceVersion } from "@mesolite/resources";
import { expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { resources, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const uuidOf = (version: string) => ({ value: Uint8Array.from(Buffer.from(version.replaceAll("-", ""), "hex")) });
const first = firstResourceVersion(new Random(1), 1_000);
const second = nextResourceVersion(first, 1_000);
const [before, after, latest] = [first, second, nextResourceVersion(second, 1_000)].map(uuidOf);

const ids = { agent_id: { value: "m0-S0" }, framework_id: { value: "m0-0000" }, executor_id: { value: "e1" } };
const executor = {
  executor_id: ids.executor_id,
  framework_id: ids.framework_id,
  command: { value: "run" },
  resources: resources("cpus:0.5;mem:64"),
};

function start() {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  return { world, agent, framework };
}

type Version = typeof before;

const report = (agent: FakeAgent, version: Version) =>
  agent.reregister({ resource_version_uuid: version, executor_infos: [executor] });
const tellVersion = (agent: FakeAgent, version: Version) =>
  agent.sendMessage({
    name: "mesos.internal.UpdateSlaveMessage",
    body: { agent_id: ids.agent_id, resource_version_uuid: version },
  });
const tellEnd = (agent: FakeAgent, version: Version) =>
  agent.sendMessage({
    name: "mesos.internal.ExitedExecutorMessage",
    body: { ...ids, status: 256, resource_version_uuid: version },
  });

test("an executor's end that a registration has overtaken is not that of the next one with its id", () => {
  const { world, agent, framework } = start();
  agent.reregister({ resource_version_uuid: before });
  agent.reregister({ resource_version_uuid: after });
  world.advance(6_000);
  const { command: _, ...task } = taskOn(framework.lastOffer, "t", "cpus:0.5;mem:64");
  framework.launch(framework.lastOffer, { ...task, executor });
  tellEnd(agent, before);
  expect(world.state.executors.get("m0-S0")?.get("m0-0000")?.has("e1")).toBe(true);
  // What the agent sent before may come last: it is not where the agent is.
  tellVersion(agent, before);
  tellEnd(agent, after);
  expect(world.state.executors.size).toBe(0);
});

test.each<[string, (agent: FakeAgent) => void]>([
  ["a later report", (agent) => agent.reregister({ resource_version_uuid: latest })],
  ["the executor's end", (agent) => tellEnd(agent, after)],
  [
    "the agent's version and the executor's end",
    (agent) => {
      tellVersion(agent, after);
      tellEnd(agent, after);
    },
  ],
])("an executor that has ended does not come back by a report that %s has overtaken", (_, overtake) => {
  const { world, agent } = start();
  report(agent, before);
  expect(world.state.executors.size).toBe(1);
  overtake(agent);
  report(agent, after);
  expect([world.state.executors.size, world.state.agents.get("m0-S0")?.used]).toEqual([0, []]);
});

test("the next report counts again", () => {
  const { world, agent } = start();
  report(agent, before);
  tellEnd(agent, after);
  report(agent, latest);
  expect(world.state.executors.size).toBe(1);
});

test("an agent of Mesos has one version for all its reports, and each of them counts", () => {
  const { world, agent } = start();
  const version = uuidOf(new Random(1).uuid());
  agent.reregister({ resource_version_uuid: version });
  report(agent, version);
  expect(world.state.executors.size).toBe(1);
});
