import { expect, test } from "vitest";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

test("SHUTDOWN is sent to the executor's agent and ignored for an unknown executor", () => {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  const executor = { executor_id: { value: "e" }, command: { value: "./run" } };
  framework.launch(framework.lastOffer, taskOn(framework.lastOffer, "t1", undefined, { command: undefined, executor }));
  const agent_id = { value: agent.id ?? "" };
  for (const value of ["e", "unknown"])
    expect(framework.call({ type: "SHUTDOWN", shutdown: { agent_id, executor_id: { value } } }).status).toBe(202);
  expect(agent.messages("mesos.internal.ShutdownExecutorMessage")).toEqual([
    { executor_id: { value: "e" }, framework_id: { value: framework.id } },
  ]);
});

test("responses to unknown inverse offers are accepted and change nothing", () => {
  const world = new World();
  const framework = world.newScheduler().subscribe();
  const ids = { inverse_offer_ids: [{ value: "none" }] };
  const before = framework.events.length;
  const statuses = [
    framework.call({ type: "ACCEPT_INVERSE_OFFERS", accept_inverse_offers: ids }),
    framework.call({ type: "DECLINE_INVERSE_OFFERS", decline_inverse_offers: ids }),
  ].map(({ status }) => status);
  expect([statuses, framework.events.length]).toEqual([[202, 202], before]);
});
