import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

test("reconciles the tasks of a lost agent immediately", () => {
  const c = cluster(2, { reconciliationInitialDelayMs: 3_600_000 });
  c.http("POST", "/v2/apps", sleepApp("/a", 4, { constraints: [["hostname", "MAX_PER", "2"]] }));
  c.advance(10_000);
  const [lost] = c.agents;
  const there = [...c.tasks.values()].filter(({ agent }) => agent === lost).map(({ info }) => info.task_id.value);
  expect(there).toHaveLength(2);
  const before = c.calls.length;
  const agent_id = { value: lost?.id ?? "" };
  c.dispatch({ kind: "schedulerEvent", event: { type: "FAILURE", failure: { agent_id, executor_id: { value: "e" } } } });
  expect(c.calls).toHaveLength(before); // The failure concerned only one of the agent's executors.
  c.dispatch({ kind: "schedulerEvent", event: { type: "FAILURE", failure: { agent_id } } });
  const reconciled = c.calls.slice(before).flatMap(({ reconcile }) => reconcile?.tasks ?? []);
  expect(reconciled.map(({ task_id }) => task_id.value)).toEqual(there);
});
