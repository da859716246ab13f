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

/** Resolves when the task must stop. */
const whenAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve()));

test("the task finishes with an async function, whose result reaches the scheduler", async () => {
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
  ["calls failed()", (run) => void setImmediate(() => run.failed("no such page")), ["TASK_RUNNING", "TASK_FAILED"]],
])("a function that %s fails the task with its message", async (_how, launch, states) => {
  const stderr = vi.spyOn(console, "error").mockReturnValue();
  const agent = await agentWith({ launch });
  const failing = agent.launch(task({ name: "t" }));
  expect(await failing.reaches("TASK_FAILED")).toMatchObject({ message: "no such page" });
  expect(failing.states).toEqual(states);
  expect(stderr).toHaveBeenCalledTimes(_how === "calls failed()" ? 0 : 1);
});

test("truncates a long exception message", async () => {
  vi.spyOn(console, "error").mockReturnValue();
  const agent = await agentWith({ launch: async () => Promise.reject(new Error("x".repeat(1_000_000))) });
  const { message } = await agent.launch(task({ name: "t" })).reaches("TASK_FAILED");
  expect(message).toBe("x".repeat(10_000));
});

test("a function can report readiness, progress and its result", async () => {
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

test("killing a task aborts its signal, and the other tasks keep running", async () => {
  const agent = await agentWith({
    launch: async ({ signal, text }) => {
      await whenAborted(signal);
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

test("a task that ignores its signal is reported as killed after its grace period", async () => {
  const agent = await agentWith({ launch: () => new Promise(() => {}) });
  const stubborn = agent.launch(task({ name: "t", killGraceMs: 600_000 }));
  await stubborn.reaches("TASK_RUNNING");
  stubborn.kill();
  await stubborn.reaches("TASK_KILLING");
  stubborn.kill(20); // A second kill can shorten the grace period.
  expect(await stubborn.reaches("TASK_KILLED")).toMatchObject({ message: "the task did not stop within 0.02 s" });
});

test("fake timers apply to the tasks and do not affect the connection", async () => {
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
      await whenAborted(signal);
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

test("messages are delivered in both directions", async () => {
  const agent = await agentWith({
    launch: () => {},
    message: (data, executor) => void executor.send(`heard ${new TextDecoder().decode(data)}`),
  });
  agent.message("hello");
  expect(new TextDecoder().decode(await agent.waitForMessage())).toBe("heard hello");
});

test("a restarted agent receives missed updates once, and its tasks keep running", async () => {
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

test("a shutdown stops the tasks, then calls the shutdown handler, then exits", async () => {
  const order: string[] = [];
  const agent = await agentWith({
    launch: async ({ signal }) => {
      await whenAborted(signal);
      order.push("task");
    },
    shutdown: () => void order.push("shutdown"),
  });
  const running = agent.launch(task({ name: "t" }));
  await running.reaches("TASK_RUNNING");
  await agent.shutdown();
  expect(order).toEqual(["task", "shutdown"]);
  expect(running.states.at(-1)).toBe("TASK_KILLED");
});

test("an executor with idleMs 0 exits after its task", async () => {
  const ended: string[] = [];
  const agent = await agentWith({ idleMs: 0, launch: async () => {}, shutdown: () => void ended.push("ended") });
  const only = agent.launch(task({ name: "t" }));
  await only.reaches("TASK_FINISHED");
  await vi.waitFor(() => expect(ended).toEqual(["ended"]));
});

test("without checkpointing, the executor exits with its agent", async () => {
  const aborted: boolean[] = [];
  const agent = await agentWith(
    {
      launch: async ({ signal }) => {
        await whenAborted(signal);
        aborted.push(signal.aborted);
      },
    },
    { MESOS_CHECKPOINT: "0" },
  );
  await agent.launch(task({ name: "t" })).reaches("TASK_RUNNING");
  await agent.crash();
  await vi.waitFor(() => expect(aborted).toEqual([true]));
});
