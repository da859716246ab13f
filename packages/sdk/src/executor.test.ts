import { afterEach, expect, test, vi } from "vitest";
import type { ExecutorHandlers } from "./executor.ts";
import { task } from "./task.ts";
import { type FakeAgent, startFakeAgent } from "./testing/fake-agent.ts";

const agents: FakeAgent[] = [];
afterEach(async () => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  for (const agent of agents.splice(0)) await agent.close();
});

async function agentWith(handlers: ExecutorHandlers, env?: Record<string, string>): Promise<FakeAgent> {
  const agent = await startFakeAgent(handlers, env);
  agents.push(agent);
  return agent;
}

/** Fulfilled when the task is to end. */
const told = (signal: AbortSignal): Promise<void> => new Promise((resolve) => signal.addEventListener("abort", () => resolve()));

test("an async function's end is the task's end, and what it returns is the scheduler's", async () => {
  const agent = await agentWith({ launch: async ({ text }) => ({ data: text.toUpperCase(), message: "done" }) });
  const loud = agent.launch(task({ name: "t", data: "abc" }));
  const { data, message, source, executor_id } = await loud.reaches("TASK_FINISHED");
  expect(new TextDecoder().decode(data)).toBe("ABC");
  expect({ message, source, executor_id }).toEqual({
    message: "done",
    source: "SOURCE_EXECUTOR",
    executor_id: { value: "executor-1" },
  });
  expect(loud.states).toEqual(["TASK_RUNNING", "TASK_FINISHED"]);
});

test.each<[string, ExecutorHandlers["launch"], string[]]>([
  [
    "throws",
    () => {
      throw new Error("no such page");
    },
    ["TASK_FAILED"],
  ],
  ["rejects", () => Promise.reject(new Error("no such page")), ["TASK_RUNNING", "TASK_FAILED"]],
  ["says so", (run) => void setImmediate(() => run.failed("no such page")), ["TASK_RUNNING", "TASK_FAILED"]],
])("a function that %s has failed, with its message", async (_how, launch, states) => {
  const stderr = vi.spyOn(console, "error").mockReturnValue();
  const agent = await agentWith({ launch });
  const failing = agent.launch(task({ name: "t" }));
  expect(await failing.reaches("TASK_FAILED")).toMatchObject({ message: "no such page" });
  expect(failing.states).toEqual(states);
  expect(stderr).toHaveBeenCalledTimes(_how === "says so" ? 0 : 1);
});

test("of what is thrown, the scheduler gets the beginning", async () => {
  vi.spyOn(console, "error").mockReturnValue();
  const agent = await agentWith({ launch: async () => Promise.reject(new Error("x".repeat(1_000_000))) });
  const { message } = await agent.launch(task({ name: "t" })).reaches("TASK_FAILED");
  expect(message).toBe("x".repeat(10_000));
});

test("a function may say more: when it is ready, how far it is, how it ended", async () => {
  const agent = await agentWith({
    launch(run) {
      run.update({ state: "TASK_STARTING" });
      setImmediate(() => {
        run.update({ message: "warming up" });
        run.running({ healthy: true });
        run.finished();
        run.failed("this comes too late");
      });
    },
  });
  const slow = agent.launch(task({ name: "t" }));
  await slow.reaches("TASK_FINISHED");
  expect(slow.updates.map(({ state, message, healthy }) => [state, message, healthy])).toEqual([
    ["TASK_STARTING", undefined, undefined],
    ["TASK_STARTING", "warming up", undefined],
    ["TASK_RUNNING", undefined, true],
    ["TASK_FINISHED", undefined, undefined],
  ]);
});

test("a killed task hears of it by its signal; the others go on", async () => {
  const agent = await agentWith({
    launch: async ({ signal, text }) => {
      await told(signal);
      if (text === "obey") signal.throwIfAborted();
    },
  });
  const [first, second, third] = ["obey", "return", "obey"].map((data) => agent.launch(task({ name: "t", data })));
  first?.kill();
  second?.kill();
  expect((await first?.reaches("TASK_KILLED"))?.message).toBeUndefined();
  await second?.reaches("TASK_KILLED");
  expect(first?.states).toEqual(["TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
  expect(third?.states).toEqual(["TASK_RUNNING"]);
});

test("a task that does not heed its signal counts as killed after its grace period", async () => {
  const agent = await agentWith({ launch: () => new Promise(() => {}) });
  const stubborn = agent.launch(task({ name: "t", killGraceMs: 600_000 }));
  await stubborn.reaches("TASK_RUNNING");
  stubborn.kill();
  await stubborn.reaches("TASK_KILLING");
  stubborn.kill(20); // Whoever has lost their patience may say so.
  expect(await stubborn.reaches("TASK_KILLED")).toMatchObject({ message: "the task did not stop within 0.02 s" });
});

test("a test's fake timers are for the tasks, and leave the connection alone", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const agent = await agentWith({ launch: () => new Promise(() => {}) });
  const stubborn = agent.launch(task({ name: "t", killGraceMs: 600_000 }));
  await stubborn.reaches("TASK_RUNNING");
  stubborn.kill();
  await stubborn.reaches("TASK_KILLING");
  vi.advanceTimersByTime(600_000);
  expect(await stubborn.reaches("TASK_KILLED")).toMatchObject({ message: "the task did not stop within 600 s" });
  await agent.restart();
});

test("when one task of a group fails, the others are killed", async () => {
  vi.spyOn(console, "error").mockReturnValue();
  const agent = await agentWith({
    launch: async ({ signal, text }) => {
      if (text === "fail") throw new Error("broken");
      await told(signal);
    },
  });
  const group = ["run", "fail", "run"].map((data) => ({ ...task({ name: "t", data }), agent_id: { value: "agent-1" } }));
  agent.send({ type: "LAUNCH_GROUP", launch_group: { task_group: { tasks: group } } });
  await vi.waitFor(() =>
    expect(agent.updates.map(({ state }) => state).toSorted()).toEqual([
      "TASK_FAILED",
      "TASK_KILLED",
      "TASK_KILLED",
      "TASK_KILLING",
      "TASK_KILLING",
      "TASK_RUNNING",
      "TASK_RUNNING",
      "TASK_RUNNING",
    ]),
  );
});

test("messages go both ways", async () => {
  const agent = await agentWith({
    launch: () => {},
    message: (data, executor) => void executor.send(`heard ${new TextDecoder().decode(data)}`),
  });
  agent.message("hello");
  expect(new TextDecoder().decode(await agent.waitForMessage())).toBe("heard hello");
});

test("an agent that was restarted hears what it missed, once, and its tasks run on", async () => {
  let finish = (): void => {};
  const agent = await agentWith({ launch: () => new Promise((resolve) => (finish = resolve)) });
  const first = agent.launch(task({ name: "first" }));
  await first.reaches("TASK_RUNNING");
  await agent.crash();
  finish();
  const second = agent.launch(task({ name: "second" }));
  await agent.restart();
  await first.reaches("TASK_FINISHED");
  await second.reaches("TASK_RUNNING");
  expect(first.states).toEqual(["TASK_RUNNING", "TASK_FINISHED"]);
});

test("shut down, it ends its tasks, then what they shared, then itself", async () => {
  const said: string[] = [];
  const agent = await agentWith({
    launch: async ({ signal }) => {
      await told(signal);
      said.push("task");
    },
    shutdown: () => void said.push("shutdown"),
  });
  const running = agent.launch(task({ name: "t" }));
  await running.reaches("TASK_RUNNING");
  await agent.shutdown();
  expect(said).toEqual(["task", "shutdown"]);
  expect(running.states.at(-1)).toBe("TASK_KILLED");
});

test("an executor that may be idle for 0 ms ends after its task", async () => {
  const ended: string[] = [];
  const agent = await agentWith({ idleMs: 0, launch: async () => {}, shutdown: () => void ended.push("ended") });
  const only = agent.launch(task({ name: "t" }));
  await only.reaches("TASK_FINISHED");
  await vi.waitFor(() => expect(ended).toEqual(["ended"]));
});

test("without checkpoints it ends with its agent", async () => {
  const aborted: boolean[] = [];
  const agent = await agentWith(
    {
      launch: async ({ signal }) => {
        await told(signal);
        aborted.push(signal.aborted);
      },
    },
    { MESOS_CHECKPOINT: "0" },
  );
  await agent.launch(task({ name: "t" })).reaches("TASK_RUNNING");
  await agent.crash();
  await vi.waitFor(() => expect(aborted).toEqual([true]));
});
