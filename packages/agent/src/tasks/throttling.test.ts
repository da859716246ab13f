import { expect, test } from "vitest";
import { commandTask, World } from "../../test/world.ts";

test("a throttled task keeps running, and this is reported to its framework, its sandbox and the log", () => {
  const world = new World().up();
  world.run(commandTask("t"));
  const { containerId } = world.box("t").spec;
  const held = { kind: "containerHeldBack", containerId, message: "held back: by much" } as const;
  expect(world.feed(held)).toEqual([]); // The task is not running yet.
  world.containerStarted("t");
  world.ackAll("t");
  world.feed(held);
  expect(world.last("t")).toMatchObject({
    state: "TASK_RUNNING",
    reason: "REASON_CONTAINER_LIMITATION",
    message: "held back: by much",
  });
  expect(world.of("noteInSandbox").at(-1)).toMatchObject({ containerId, line: expect.stringContaining("mesolite: held back") });
  world.ackAll("t");
  world.kill("t");
  expect(world.feed(held)).toEqual([]);
  expect(world.feed({ ...held, containerId: "gone" })).toEqual([]);
});
