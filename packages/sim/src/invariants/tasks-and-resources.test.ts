import type { ContainerSpec } from "@mesolite/base";
import type { TaskState, TaskStatus } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { checkMachine, checkOnce, UpdateHistory } from "./tasks-and-resources.ts";

const status = (taskId: string, state: TaskState, uuid: number): TaskStatus => ({
  task_id: { value: taskId },
  state,
  uuid: Uint8Array.of(uuid),
});
const running = (taskId: string, cpus = 1): ContainerSpec => ({ taskId, cpus, memMiB: 42, environment: {} }) as ContainerSpec;
const onPort = (taskId: string, port: number): ContainerSpec => ({ ...running(taskId), environment: { PORT0: String(port) } });

// A checker that accepts everything would pass every seed, so each checker is tested with a forged history that it must reject.
describe("forged histories", () => {
  test("detects an update that never arrived", () => {
    const history = new UpdateHistory();
    history.sent(status("t", "TASK_RUNNING", 1));
    history.sent(status("t", "TASK_FINISHED", 2));
    history.received(status("t", "TASK_RUNNING", 1));
    expect(() => history.checkAllDelivered()).toThrow(/1 of 2 updates of task t never arrived/);
  });

  test("detects updates that arrived out of order", () => {
    const history = new UpdateHistory();
    history.sent(status("t", "TASK_RUNNING", 1));
    history.sent(status("t", "TASK_FINISHED", 2));
    expect(() => history.received(status("t", "TASK_FINISHED", 2))).toThrow(/out of order/);
  });

  test("allows gaps but not reordering after a master has removed the framework", () => {
    const history = new UpdateHistory();
    for (const [i, state] of (["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"] as const).entries())
      history.sent(status("t", state, i), "f");
    history.removed("f");
    history.received(status("t", "TASK_RUNNING", 1));
    expect(() => history.received(status("t", "TASK_STARTING", 0))).toThrow(/out of order/);
    expect(() => history.received(status("t", "TASK_LOST", 3))).toThrow(/out of order/);
  });

  test("detects a task that runs although it was reported as terminal", () => {
    const history = new UpdateHistory();
    history.sent(status("t", "TASK_LOST", 1));
    history.received(status("t", "TASK_LOST", 1));
    expect(() => history.checkGone([running("t")])).toThrow(/TASK_LOST/);
  });

  test("detects containers that exceed the machine's capacity", () => {
    expect(() => checkMachine("m", { cpus: 1500, mem: 1_000_000, disk: 0, gpus: 0 }, [running("a"), running("b")])).toThrow(
      /2 containers/,
    );
  });

  test("detects a task that runs on two machines", () => {
    const machines = [
      { name: "m", alive: [running("t")] },
      { name: "n", alive: [running("t")] },
    ];
    expect(() => checkOnce(machines)).toThrow(/task t is used twice: by m and by n/);
  });

  test("detects two containers with the same host port", () => {
    expect(() => checkOnce([{ name: "m", alive: [onPort("a", 31000), onPort("b", 31000)] }])).toThrow(
      /port 31000 of m is used twice/,
    );
  });
});

test("accepts a running task that is TASK_LOST on a removed agent, and undelivered updates of a removed framework", () => {
  const history = new UpdateHistory();
  history.sent(status("t", "TASK_RUNNING", 1), "f");
  history.received({ ...status("t", "TASK_LOST", 1), uuid: undefined, reason: "REASON_AGENT_REMOVED" });
  history.checkGone([running("t")]);
  history.checkAllDelivered((frameworkId) => frameworkId === "f");
  expect(() => history.checkAllDelivered((frameworkId) => frameworkId === "g")).toThrow(/never arrived/);
  history.removed("f");
  history.checkAllDelivered();
  history.sent(status("u", "TASK_FINISHED", 2), "g");
  expect(() => history.checkAllDelivered()).toThrow(/1 of 1 updates of task u never arrived/);
});

test("exempts only the updates of the agent that was shut down when a task ID is reused on another agent", () => {
  const historyAfterShutdownOf = (agentId: string): UpdateHistory => {
    const history = new UpdateHistory();
    const delivered = { ...status("t", "TASK_RUNNING", 2), agent_id: { value: "second" } };
    history.sent({ ...status("t", "TASK_RUNNING", 1), agent_id: { value: "first" } });
    history.mayBeReused(["t"]);
    history.sent(delivered);
    history.received(delivered);
    history.agentShutDown(agentId);
    return history;
  };
  expect(() => historyAfterShutdownOf("first").checkAllDelivered()).not.toThrow();
  expect(() => historyAfterShutdownOf("second").checkAllDelivered()).toThrow(/1 of 2 updates of task t never arrived/);
});

test("accepts duplicate updates, and running tasks that were not reported as terminal", () => {
  const history = new UpdateHistory();
  history.sent(status("t", "TASK_RUNNING", 1));
  history.sent(status("t", "TASK_RUNNING", 1));
  history.received(status("t", "TASK_RUNNING", 1));
  history.received(status("t", "TASK_RUNNING", 1));
  history.checkAllDelivered();
  history.checkGone([running("t")]);
  checkMachine("m", { cpus: 1000, mem: 10_000, disk: 0, gpus: 0 }, [running("t")]);
  checkOnce(["m", "n"].map((name) => ({ name, alive: [onPort(`t-${name}`, 31000)] })));
});
