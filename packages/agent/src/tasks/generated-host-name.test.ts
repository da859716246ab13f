import { labelOf, networkLabels, type RecoveredContainer } from "@mesolite/base";
import { expect, test } from "vitest";
import { commandTask, World } from "../../test/world.ts";

const name = { generatedHostName: "0123456789ab" };
const label = { key: networkLabels.generatedHostName, value: name.generatedHostName };
const network = { ipAddresses: ["10.64.0.5"], labels: [] };

function started(key: string, fields = {}): World {
  const world = new World().up();
  world.run(commandTask("t", { labels: { labels: [{ key, value: "mq" }] } }));
  world.feed({ kind: "containerStarted", containerId: world.box("t").spec.containerId, network, ...fields });
  world.ackAll("t");
  return world;
}

function restart(world: World, state: RecoveredContainer): void {
  world
    .crash()
    .start()
    .feed({ kind: "containersRecovered", containers: [{ containerId: world.box("t").spec.containerId, state }] });
  world.register().ackAll("t");
}

const reported = (world: World): unknown => world.last("t")?.container_status?.network_infos?.[0]?.labels?.labels;

test("the agent reports a generated host name only for a Compose service", () => {
  expect([labelOf("composeService"), "other"].map((key) => reported(started(key, name)))).toEqual([[label], undefined]);
});

test("an upgraded agent reports the name of a running container once", () => {
  const world = started(labelOf("composeService"));
  restart(world, { kind: "running", network, ...name });
  const last = world.last("t");
  expect([last?.state, reported(world)]).toEqual(["TASK_RUNNING", [label]]);
  restart(world, { kind: "running", network, ...name });
  expect(world.updates("t").filter(({ status }) => status !== last && status.reason)).toEqual([]);
});

test("an upgraded agent reports the name of a container that has exited in the meantime", () => {
  const world = started(labelOf("composeService"));
  restart(world, { kind: "exited", exit: { kind: "exited", code: 255 }, ...name });
  expect([world.last("t")?.state, reported(world)]).toEqual(["TASK_FAILED", [label]]);
});
