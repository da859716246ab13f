import { newMasterState, type TaskRecord } from "@mesolite/master";
import { expect, test } from "vitest";
import { RecordedUsage } from "./recorded-usage.ts";

/** Checks a ledger with `cpuSeconds` against a task that has held one CPU for 100 s. */
function check(cpuSeconds: number, isRevocable = false): void {
  const state = newMasterState();
  const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 1 }, revocable: isRevocable ? {} : undefined }];
  const task = { id: "t", frameworkId: "f", agentId: "a", state: "TASK_RUNNING", resources, definition: {}, statuses: [] };
  state.tasks.set("f", { active: new Map([["t", task as unknown as TaskRecord]]) } as never);
  const framework = { id: "f", name: "f", user: "root" };
  const [regularMs, revocableMs] = isRevocable ? [0, cpuSeconds * 1000] : [cpuSeconds * 1000, 0];
  state.usage.openHours.set(0, new Map([["row", { role: "web", framework, amounts: [regularMs, 0, 0, revocableMs, 0] }]]));
  const usage = new RecordedUsage(0);
  usage.masterStepped(state, 0);
  usage.masterActs(state);
  usage.check(state, 100_000, 100_000);
}

test("the ledger must have neither more nor less than what ran", () => {
  expect(() => check(100)).not.toThrow();
  expect(() => check(105)).toThrow(/has 105.0 CPU seconds for framework f, but only 100.0/);
  expect(() => check(95)).toThrow(/but must have 100.0/);
});

test("revocable CPUs count as CPU time that ran", () => {
  expect(() => check(100, true)).not.toThrow();
  expect(() => check(105, true)).toThrow(/but only 100.0/);
  expect(() => check(95, true)).toThrow(/but must have 100.0/);
});
