import type { ContainerSpec } from "@mesolite/base";
import { describe, expect, test } from "vitest";
import { checkAnswered, checkMachinesSettled, type MachineView } from "./quiescence.ts";

const machine = (fields: Partial<MachineView>): readonly MachineView[] => [
  { name: "m", agent: { phase: "running", streams: new Map() }, alive: [], ...fields },
];
const task = { taskId: "t", frameworkId: "f" } as ContainerSpec;

describe("quiescence: forged states", () => {
  test("detects an agent that is down or not registered", () => {
    expect(() => checkMachinesSettled(machine({ agent: undefined }), new Set())).toThrow("m is down at quiescence");
    const agent = { phase: "registering", streams: new Map() };
    expect(() => checkMachinesSettled(machine({ agent }), new Set())).toThrow("m is registering at quiescence");
  });

  test("detects an unacknowledged update", () => {
    const agent = { phase: "running", streams: new Map([["f/t", { frameworkId: "f", taskId: "t" }]]) };
    expect(() => checkMachinesSettled(machine({ agent }), new Set(["f"]))).toThrow(
      /m still holds an unacknowledged update of task t/,
    );
    checkMachinesSettled(machine({ agent }), new Set(["g"]));
  });

  test("detects a task whose framework is gone", () => {
    expect(() => checkMachinesSettled(machine({ alive: [task] }), new Set(["g"]))).toThrow(
      /task t still runs on m, but its framework f is gone/,
    );
  });

  test("detects a missing leader, and a request without a response", () => {
    expect(() => checkAnswered(undefined)).toThrow("there is no Marathon leader at quiescence");
    expect(() => checkAnswered({ openRequests: 2 })).toThrow(/2 requests to Marathon have no response/);
  });
});

test("accepts a settled cluster", () => {
  checkMachinesSettled(machine({ alive: [task] }), new Set(["f"]));
  checkAnswered({ openRequests: 0 });
});
