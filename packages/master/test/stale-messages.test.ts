// A message that an agent sent on a broken connection may arrive after messages on the next one. Resource versions give the
// order.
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
const sendVersion = (agent: FakeAgent, version: Version) =>
  agent.sendMessage({
    name: "mesos.internal.UpdateSlaveMessage",
    body: { agent_id: ids.agent_id, resource_version_uuid: version },
  });
const sendExit = (agent: FakeAgent, version: Version) =>
  agent.sendMessage({
    name: "mesos.internal.ExitedExecutorMessage",
    body: { ...ids, status: 256, resource_version_uuid: version },
  });

test("a stale executor exit does not remove a later executor with the same ID", () => {
  const { world, agent, framework } = start();
  agent.reregister({ resource_version_uuid: before });
  agent.reregister({ resource_version_uuid: after });
  world.advance(6_000);
  const { command: _, ...task } = taskOn(framework.lastOffer, "t", "cpus:0.5;mem:64");
  framework.launch(framework.lastOffer, { ...task, executor });
  sendExit(agent, before);
  expect(world.state.executors.get("m0-S0")?.get("m0-0000")?.has("e1")).toBe(true);
  // An older version that arrives last must not replace the agent's current version.
  sendVersion(agent, before);
  sendExit(agent, after);
  expect(world.state.executors.size).toBe(0);
});

test.each<[string, (agent: FakeAgent) => void]>([
  ["a later report", (agent) => agent.reregister({ resource_version_uuid: latest })],
  ["the executor's exit", (agent) => sendExit(agent, after)],
  [
    "the agent's version and the executor's exit",
    (agent) => {
      sendVersion(agent, after);
      sendExit(agent, after);
    },
  ],
])("an exited executor is not revived by a report that %s has overtaken", (_, overtake) => {
  const { world, agent } = start();
  report(agent, before);
  expect(world.state.executors.size).toBe(1);
  overtake(agent);
  report(agent, after);
  expect([world.state.executors.size, world.state.agents.get("m0-S0")?.used]).toEqual([0, []]);
});

test("a newer report is applied", () => {
  const { world, agent } = start();
  report(agent, before);
  sendExit(agent, after);
  report(agent, latest);
  expect(world.state.executors.size).toBe(1);
});

test("every report of a Mesos agent is applied, although they share one version", () => {
  const { world, agent } = start();
  const version = uuidOf(new Random(1).uuid());
  agent.reregister({ resource_version_uuid: version });
  report(agent, version);
  expect(world.state.executors.size).toBe(1);
});
