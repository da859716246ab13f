import { expect, test } from "vitest";
import { World } from "../../../test/kit/world.ts";
import { unacknowledged } from "./unacknowledged.ts";

test("tells of tasks whose updates a framework leaves without an acknowledgement", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  const told = (): string | undefined => {
    const [id = ""] = world.state.frameworks.keys();
    return unacknowledged(world.state, id, world.nowMs).unacknowledged?.text;
  };
  framework.launchOne("t1");
  agent.update("t1", "TASK_FINISHED");
  expect(told()).toBeUndefined();
  world.advance(20_000);
  expect(told()).toMatch(/^1 task has a status update that the framework has not acknowledged for up to \d+ s: /);
  framework.acknowledge(framework.lastStatus);
  expect(told()).toBeUndefined();
});
