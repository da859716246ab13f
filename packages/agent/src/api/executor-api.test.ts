import { expect, it } from "vitest";
import { handleRequest, contextOf, requestOf } from "../../test/api-request.ts";
import { commandTask, World } from "../../test/world.ts";

it("accepts an executor heartbeat without further action", () => {
  const world = new World().up();
  const executor = { executor_id: { value: "e" }, command: { value: "./run" } };
  world.run({ ...commandTask("a"), command: undefined, executor });
  world.containerStarted("e");
  const ids = { frameworkId: "f-1", executorId: "e" };
  const connection = { kind: "stream", streamId: "s" } as const;
  world.feed({ kind: "executorSubscribed", ...ids, connection, unacknowledgedTasks: [], unacknowledgedUpdates: [] });
  const call = { type: "HEARTBEAT", framework_id: { value: "f-1" }, executor_id: { value: "e" } };
  const headers = { "Content-Type": "application/json" };
  const answer = handleRequest(requestOf("POST /api/v1/executor", headers, JSON.stringify(call)), contextOf(world));
  expect(answer).toEqual({ kind: "executorCall", streamId: "s" });
});
