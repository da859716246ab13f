import { labelOf, layerDataLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import { commandTask, World } from "../../test/world.ts";

test.each([
  [labelOf("composeService"), [{ key: layerDataLabel, value: "/data" }]],
  ["other", undefined],
])("data outside volumes is reported only for a Compose service: %s", (key, expected) => {
  const world = new World().up();
  world.run(commandTask("t", { labels: { labels: [{ key, value: "web" }] } }));
  world.containerStarted("t");
  world.ackAll("t");
  world.feed({ kind: "layerDataFound", containerId: world.box("t").spec.containerId, directory: "/data" });
  expect([world.last("t")?.state, world.last("t")?.labels?.labels]).toEqual(["TASK_RUNNING", expected]);
});
