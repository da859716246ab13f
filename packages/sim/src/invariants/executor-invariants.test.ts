import type { ExecutorRecord, TaskRun } from "@mesolite/agent";
import type { ContainerSpec } from "@mesolite/base";
import type { TaskState } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import {
  type AgentView,
  checkExecutors,
  checkExecutorsKept,
  checkExecutorsSettled,
  type MachineView,
} from "./executor-invariants.ts";

function run(taskId: string, state: TaskState, fields: Partial<TaskRun> = {}): TaskRun {
  const isOver = state === "TASK_FAILED" || state === "TASK_FINISHED";
  const task = { info: { task_id: { value: taskId } }, state };
  return {
    kind: "grouped",
    frameworkId: "f",
    executorId: "e",
    containerId: `c-${taskId}`,
    group: "a",
    phase: isOver ? "ended" : "running",
    task,
    ...fields,
  } as TaskRun;
}

function executor(fields: Partial<ExecutorRecord> = {}): ExecutorRecord {
  return {
    kind: "default",
    frameworkId: "f",
    executorId: "e",
    containerId: "c",
    phase: "running",
    info: {},
    ...fields,
  } as ExecutorRecord;
}

function agent(executors: readonly ExecutorRecord[], runs: readonly TaskRun[]): AgentView {
  const framework = {
    runs: new Map(runs.map((one) => [one.task.info.task_id.value, one])),
    executors: new Map(executors.map((one) => [one.executorId, one])),
  };
  return { frameworks: new Map([["f", framework]]) };
}

describe("executors: forged agent states", () => {
  test("detects a task whose executor has terminated", () => {
    const over = agent([executor({ phase: "ended" })], [run("a", "TASK_RUNNING")]);
    expect(() => checkExecutors("m", over)).toThrow("task a on m is still running without its executor e");
  });

  test("detects a default executor without a task", () => {
    expect(() => checkExecutors("m", agent([executor()], [run("a", "TASK_FINISHED")]))).toThrow(
      "e on m is still running without a task",
    );
  });

  test("detects a longer grace period than the executor requested", () => {
    const info = { executor_id: { value: "e" }, shutdown_grace_period: { nanoseconds: 2e9 } };
    const killed = (deadlineMs: number) => {
      const kill = { cause: "requested", startedAtMs: 1_000, deadlineMs } as const;
      return agent([executor({ kind: "custom", info, kill })], []);
    };
    checkExecutors("m", killed(3_000));
    expect(() => checkExecutors("m", killed(3_001))).toThrow("e on m has a longer grace period than it requested");
  });

  test("detects a task that keeps running after another task of its group has failed", () => {
    const broken = agent([executor()], [run("a", "TASK_FAILED"), run("b", "TASK_RUNNING")]);
    expect(() => checkExecutors("m", broken)).toThrow(
      "task b on m is still running, although a of its group terminated with TASK_FAILED",
    );
  });
});

const spec = (containerId: string): ContainerSpec => ({ containerId, taskId: "e" }) as ContainerSpec;

function machine(executors: readonly ExecutorRecord[], ...containers: string[]): MachineView {
  const state = { info: { id: { value: "s" } }, ...agent(executors, []) } as unknown as MachineView["agent"];
  return { name: "m", agent: state, containers: containers.map(spec) };
}

const booked = (...ids: string[]) => ({
  executors: new Map([["s", new Map([["f", new Map(ids.map((id) => [id, { id, frameworkId: "f" } as never]))]])]]),
});
const custom = executor({ kind: "custom" });

describe("executors: forged final states", () => {
  test("detects an orphaned container", () => {
    expect(() => checkExecutorsSettled(machine([], "c"), booked(), () => true)).toThrow("m still holds container c");
  });

  test("detects an executor that does not terminate", () => {
    const killed = { ...custom, kill: { cause: "requested", startedAtMs: 0, deadlineMs: 5_000 } } as const;
    expect(() => checkExecutorsSettled(machine([killed], "c"), booked("e"), () => true)).toThrow("e on m has not terminated");
    expect(() => checkExecutorsSettled(machine([custom], "c"), booked("e"), () => false)).toThrow(
      "was shut down, but is still running",
    );
  });

  test("detects that master and agent disagree about executors", () => {
    expect(() => checkExecutorsSettled(machine([custom], "c"), booked(), () => true)).toThrow("[f/e], but its master tracks []");
    expect(() => checkExecutorsSettled(machine([]), booked("e"), () => true)).toThrow("[], but its master tracks [f/e]");
  });

  test("detects an executor that did not survive a restart", () => {
    expect(() => checkExecutorsKept([spec("c")], [])).toThrow("1 executors ran before the restart, 0 after it");
  });
});

test("accepts idle custom executors, and groups that are being killed", () => {
  checkExecutors("m", agent([custom], []));
  const kill = { cause: "groupEnded", startedAtMs: 0, deadlineMs: 3_000 } as const;
  checkExecutors("m", agent([executor()], [run("a", "TASK_FAILED"), run("b", "TASK_RUNNING", { kill })]));
  checkExecutors("m", agent([executor()], [run("a", "TASK_FINISHED"), run("b", "TASK_RUNNING")]));
  checkExecutorsSettled(machine([custom], "c"), booked("e"), () => true);
  checkExecutorsKept([spec("c"), spec("d")], [spec("d"), spec("c")]);
});
