import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

function withMissingAgent(removalPause?: { missing: number; total: number; isEnding: boolean }) {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/web", 1, { unreachableStrategy: "disabled" }));
  c.advance(10_000);
  const [{ slaveId, id }] = c.http("GET", "/v2/tasks").json.tasks;
  c.dispatch({ kind: "missingAgentsListed", agents: [{ id: slaveId, sinceMs: c.nowMs - 5_000 }], removalPause });
  const app = () => c.http("GET", "/v2/apps?embed=unreachable&embed=apps.tasks").json.apps[0];
  return { c, taskId: id as string, app, cause: () => c.http("GET", "/v2/apps//web/explain").json.causes[0] };
}

it("reports the instances of a missing agent as unconfirmed, and keeps their state, until the agent responds", () => {
  const { c, app, cause } = withMissingAgent();
  const task = { state: "TASK_RUNNING", unconfirmedSince: new Date(c.nowMs - 5_000).toISOString() };
  expect(app()).toMatchObject({ tasksRunning: 1, tasksUnconfirmed: 1, tasks: [task] });
  expect(cause().text).toMatch(/^1 instance is unconfirmed: agent \S+ has been missing for 5 s\. .*--gone/);
  expect(c.types()).toContain("missing_agents_changed");
  c.dispatch({ kind: "missingAgentsListed", agents: [] });
  expect([app().tasksUnconfirmed, app().tasks[0].unconfirmedSince]).toEqual([0, undefined]);
});

it("explains that replacement is paused", () => {
  const { cause } = withMissingAgent({ missing: 2, total: 3, isEnding: false });
  expect(cause().text).toContain("Replacement is paused because 2 of 3 agents are missing");
});

it("does not count an unreachable instance as unconfirmed", () => {
  const { c, taskId, app } = withMissingAgent();
  c.update(taskId, "TASK_UNREACHABLE");
  expect(app().tasksUnconfirmed).toBe(0);
});

it("names the host of an unreachable instance", () => {
  const { c, taskId, cause } = withMissingAgent();
  c.update(taskId, "TASK_UNREACHABLE");
  expect(cause().text).toBe("1 instance is on the unreachable agent host-0");
});

it.each([
  ["TASK_UNREACHABLE", "REASON_AGENT_REMOVED", "became unreachable"],
  ["TASK_GONE_BY_OPERATOR", "REASON_AGENT_REMOVED_BY_OPERATOR", "was marked gone"],
] as const)("explains %s as the loss of an agent, and does not advise fixing the app", (state, reason, what) => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/web", 1));
  c.advance(10_000);
  c.update(c.http("GET", "/v2/tasks").json.tasks[0].id, state, { reason });
  c.advance(400_000);
  const { causes, help } = c.http("GET", "/v2/apps//web/explain").json;
  expect(causes[0].text).toMatch(new RegExp(`^a task was lost .+ ago, because its agent host-0 ${what}$`));
  expect(JSON.stringify(help)).not.toContain("fixTasks");
});

it("lets a task keep starting while its agent waits for adoption, and names the command", () => {
  const c = cluster();
  c.store.set("adopted", new TextEncoder().encode("true"));
  c.restart();
  c.outcome = () => ["TASK_STARTING"];
  c.http("POST", "/v2/apps", sleepApp("/web", 1));
  c.advance(10_000);
  const [{ slaveId: id }] = c.http("GET", "/v2/tasks").json.tasks;
  const killsAfter = (awaitsAdoption?: true): boolean => {
    c.dispatch({ kind: "missingAgentsListed", agents: [{ id, sinceMs: c.nowMs, awaitsAdoption }] });
    c.advance(600_000);
    return c.calls.some(({ type }) => type === "KILL");
  };
  expect(killsAfter(true)).toBe(false);
  expect(JSON.stringify(c.http("GET", "/v2/apps//web/explain").json.causes)).toMatch(/join TOKEN --adopt.*--gone/);
  expect(killsAfter()).toBe(true);
});

it("replaces a task that a returning agent no longer has, without waiting for the periodic reconciliation", () => {
  const { c } = withMissingAgent();
  c.advance(60_000);
  c.tasks.clear();
  c.dispatch({ kind: "missingAgentsListed", agents: [] });
  c.advance(10_000);
  expect(c.running("/web")).toHaveLength(1);
});

it("reconciles only launches while agents return in large numbers, and then each task once", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/web", 2));
  c.advance(60_000);
  c.outcome = () => ["TASK_STARTING"];
  c.http("POST", "/v2/apps", sleepApp("/starting", 1));
  c.advance(6_000);
  c.disconnect();
  c.calls.length = 0;
  const reconciled = () =>
    c.calls
      .splice(0)
      .flatMap(({ reconcile }) => reconcile?.tasks ?? [])
      .map(({ task_id }) => task_id.value.split(".")[0]);
  const agents = Array.from({ length: 1_001 }, (_, i) => ({ id: `agent-${i}`, sinceMs: c.nowMs }));
  for (let returned = 0; returned < agents.length; returned += 50) {
    c.dispatch({ kind: "missingAgentsListed", agents: agents.slice(returned) });
    c.advance(1_000);
  }
  expect(reconciled()).toEqual(["starting"]);
  c.advance(10_000);
  expect(reconciled()).toEqual(["web", "web", "starting"]);
});
