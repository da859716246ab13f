import { type ExecutorHandlers, task } from "@mesolite/sdk";
import { startFakeAgent } from "@mesolite/sdk/testing";
import { expect, test } from "vitest";

const shouter: ExecutorHandlers = {
  launch: async (task) => ({ data: task.text.toUpperCase() }),
};

test("the executor returns the task's text in uppercase", async () => {
  const agent = await startFakeAgent(shouter);
  const shout = agent.launch(task({ name: "shout", data: "hello" }));
  const { data } = await shout.reaches("TASK_FINISHED");
  expect(new TextDecoder().decode(data)).toBe("HELLO");
  await agent.close();
});
