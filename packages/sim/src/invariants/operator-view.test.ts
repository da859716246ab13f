import { newFrameworkMetrics, newFrameworkTasks, newMasterState } from "@mesolite/master";
import type { master, Task } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { OperatorView } from "./operator-view.ts";

const task: Task = {
  name: "t",
  task_id: { value: "t" },
  framework_id: { value: "f" },
  agent_id: { value: "a" },
  state: "TASK_RUNNING",
};
const framework = {
  framework_info: { user: "root", name: "f", id: { value: "f" } },
  active: true,
  connected: true,
  recovered: false,
};
const agent = {
  agent_info: { hostname: "h", id: { value: "a" } },
  pid: "slave(1)@10.0.0.1:5051",
  active: true,
  version: "1.12.0",
};
const added: readonly master.Event[] = [
  { type: "AGENT_ADDED", agent_added: { agent } },
  { type: "FRAMEWORK_ADDED", framework_added: { framework } },
  { type: "TASK_ADDED", task_added: { task } },
];
const ended: master.Event = {
  type: "TASK_UPDATED",
  task_updated: {
    framework_id: { value: "f" },
    status: { task_id: { value: "t" }, agent_id: { value: "a" }, state: "TASK_FINISHED" },
    state: "TASK_FINISHED",
  },
};

/** Returns a master state with one agent, one framework and one running task. */
function cluster(): ReturnType<typeof newMasterState> {
  const state = newMasterState();
  const since = { registeredAtMs: 0, capabilities: new Set<string>() };
  const things = { total: [], used: [], offered: [], checkpointed: [], version: "1.12.0" };
  const { agent_info: info } = agent;
  state.agents.set("a", {
    ...since,
    ...things,
    id: "a",
    pid: "slave(1)@10.0.0.1:5051",
    info,
    connected: true,
    deactivated: false,
  });
  state.frameworks.set("f", {
    ...since,
    id: "f",
    info: framework.framework_info,
    roles: [],
    suppressedRoles: new Set(),
    phase: "active",
    connection: { kind: "none" },
    metrics: newFrameworkMetrics(),
  });
  const tasks = newFrameworkTasks(1);
  const record = { id: "t", frameworkId: "f", agentId: "a", executorId: "", role: "*", resources: [], definition: task };
  tasks.active.set("t", { ...record, state: "TASK_RUNNING", statuses: [] });
  state.tasks.set("f", tasks);
  return state;
}

function viewOf(events: readonly master.Event[]): OperatorView {
  const view = new OperatorView();
  for (const event of events) view.receive(event);
  return view;
}

test("accepts events that match the master's state", () => {
  expect(() => viewOf(added).check(cluster())).not.toThrow();
});

describe("detects", () => {
  test.each([
    ["a missing agent", added.slice(1), /list of agents lacks a/],
    ["a missing framework", [added[0]!, added[2]!], /framework f is active, but a subscriber has undefined/],
    ["a missing task", added.slice(0, 2), /task t is TASK_RUNNING, but a subscriber has undefined/],
    ["a wrong task state", [...added, ended], /task t is TASK_RUNNING, but a subscriber has TASK_FINISHED/],
    ["an extra task", [...added, { type: "TASK_ADDED", task_added: { task: { ...task, task_id: { value: "u" } } } }], /1 tasks/],
  ] as const)("%s", (_, events, message) => {
    expect(() => viewOf(events).check(cluster())).toThrow(message);
  });

  test.each([
    ["an update before its task", [ended], /comes before the task/],
    ["an agent that is added twice", [added[0]!, added[0]!], /added twice/],
    ["a framework that leaves its tasks behind", [...added, removed()], /is still TASK_RUNNING/],
  ] as const)("%s", (_, events, message) => {
    expect(() => viewOf(events)).toThrow(message);
  });
});

function removed(): master.Event {
  return { type: "FRAMEWORK_REMOVED", framework_removed: { framework_info: framework.framework_info } };
}
