import { expect, test } from "vitest";
import { World } from "./kit/world.ts";

test("an agent is not offered from the shutdown of its machine until it registers again", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  expect(framework.offers.length).toBe(1);
  agent.answersPings = false;
  agent.sendMessage({ name: "mesos.internal.PongSlaveMessage", body: { shutting_down: true } });
  world.advance(10_000);
  expect(framework.offers).toEqual([]);
  agent.reregister();
  world.advance(2_000);
  expect(framework.offers.length).toBe(1);
});
