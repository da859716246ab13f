import { expect, test } from "vitest";
import { World } from "../../../test/kit/world.ts";
import { unacknowledged } from "./unacknowledged.ts";

test("reports tasks whose status updates a framework has not acknowledged", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  const reported = (): string | undefined => {
    const [id = ""] = world.state.frameworks.keys();
    return unacknowledged(world.state, id, world.nowMs).unacknowledged?.text;
  };
  framework.launchOne("t1");
  agent.update("t1", "TASK_FINISHED");
  expect(reported()).toBeUndefined();
  world.advance(20_000);
  expect(reported()).toMatch(
    /^1 task has a status update that the framework has not acknowledged \(longest wait: \d+ s\)\. Later /,
  );
  framework.acknowledge(framework.lastStatus);
  expect(reported()).toBeUndefined();
});
