import { expect, test } from "vitest";
import { ReturnedAgents } from "./returned-agents.ts";

function idleAfterReconciling(taskId: string): void {
  const instance = { id: "i", task: { id: "t" }, condition: "Running" };
  const instances = { onAgent: () => [instance], get: () => instance };
  const state = { isSubscribed: true, missing: { sinceMs: new Map([["a", 0]]) }, instances };
  const check = new ReturnedAgents();
  check.beforeStep(state, { kind: "missingAgentsListed", agents: [] });
  check.called({ reconcile: { tasks: [{ task_id: { value: taskId } }] } });
  for (let i = 0; i < 20; i++) check.idled(state);
}

test("a running task of a returned agent must be reconciled", () => {
  expect(() => idleAfterReconciling("other")).toThrow(/task t was not reconciled/);
  expect(() => idleAfterReconciling("t")).not.toThrow();
});
