import type { TaskState } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { checkLiveness, type FrameworkView } from "./liveness.ts";

const nowMs = 1_000_000;
const here = new Set(["here"]);

function framework(agentId: string, ...states: TaskState[]): FrameworkView {
  const task = { agentId, frameworkId: "1", executorId: undefined, states, uuids: [] };
  return { name: "f", frameworkId: "1", tasks: new Map([["t", task]]), lastOfferMs: nowMs - 5_000 };
}

describe("liveness: forged frameworks", () => {
  test("detects a framework that never launched a task", () => {
    expect(() => checkLiveness({ ...framework("here"), tasks: new Map() }, here, nowMs)).toThrow(/never launched a task/);
  });

  test("detects a framework that no longer gets offers", () => {
    const starved = { ...framework("here", "TASK_FINISHED"), lastOfferMs: nowMs - 61_000 };
    expect(() => checkLiveness(starved, here, nowMs)).toThrow(/received none for 61 s/);
  });

  test("detects a task that never terminates", () => {
    expect(() => checkLiveness(framework("here", "TASK_STARTING", "TASK_RUNNING"), here, nowMs)).toThrow(
      /its last status is TASK_RUNNING/,
    );
  });

  test("detects a task for which the framework never received an update", () => {
    expect(() => checkLiveness(framework("here"), here, nowMs)).toThrow(/its last status is undefined/);
  });
});

test("accepts terminal tasks, tasks of removed frameworks, and tasks on agents that never returned", () => {
  checkLiveness(framework("here", "TASK_RUNNING", "TASK_FAILED"), here, nowMs);
  checkLiveness({ ...framework("here", "TASK_RUNNING"), frameworkId: "2" }, here, nowMs);
  checkLiveness(framework("elsewhere", "TASK_UNREACHABLE"), here, nowMs);
  checkLiveness(framework("here", "TASK_RUNNING"), here, nowMs, (id) => id === "1");
});
