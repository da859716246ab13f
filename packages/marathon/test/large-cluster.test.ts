import { expect, test } from "vitest";
import { Marathon, runSlice } from "../src/index.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

function clusterWith(instances: number, afterEach: (c: FakeCluster) => void = () => {}): FakeCluster {
  const c = new FakeCluster(agents(25, 16, 16_384), { maxInstancesPerOffer: 100, launchTokens: 100_000 }).start();
  c.afterEach = () => afterEach(c);
  c.http("POST", "/v2/apps", sleepApp("/a", instances));
  c.advance(10_000);
  expect(c.running()).toHaveLength(instances);
  return c;
}

test("launches do not run ahead of their status updates", () => {
  let maxUnconfirmed = 0;
  clusterWith(2_000, ({ marathon }) => {
    maxUnconfirmed = Math.max(maxUnconfirmed, marathon.state.instances.tallyOf("/a").staged);
  });
  expect(maxUnconfirmed).toBeLessThanOrEqual(200);
});

test("a reconciliation sends one call per step, names every task once, and ends with an implicit call", () => {
  const c = clusterWith(2_100);
  c.calls.length = 0;
  const reconciled = () => c.calls.flatMap(({ reconcile }) => (reconcile ? [reconcile.tasks ?? []] : []));
  c.dispatch({ kind: "timer", timer: { kind: "reconcile" } });
  expect(reconciled()).toHaveLength(1);
  c.advance(1_000);
  expect(reconciled().map(({ length }) => length)).toEqual([1_000, 1_000, 100, 0]);
  expect(new Set(reconciled().flatMap((tasks) => tasks.map(({ task_id }) => task_id.value)))).toEqual(new Set(c.tasks.keys()));
});

test("a reconciliation that a disconnect interrupts starts again with the first task", () => {
  const c = clusterWith(1_100);
  c.dispatch({ kind: "timer", timer: { kind: "reconcile" } });
  c.calls.length = 0;
  c.disconnect();
  c.advance(20_000);
  expect(c.calls.flatMap(({ reconcile }) => reconcile?.tasks ?? [])).toHaveLength(1_100);
});

test("preloading parses the instances in slices, oldest first, and the first step does not parse them again", () => {
  const c = clusterWith(1_100);
  const recovered = new Map(c.store);
  const marathon = new Marathon();
  const work = marathon.preload(recovered);
  let slices = 1;
  while (!runSlice(work)) slices++;
  expect(slices).toBeGreaterThan(4);
  for (const key of recovered.keys()) if (key.startsWith("instances/")) recovered.set(key, new Uint8Array());
  marathon.step({ kind: "started", seed: 1, recovered, config: c.marathon.state.config }, c.nowMs);
  const expected = [...c.marathon.state.instances.all()].sort((a, b) => a.createdAtMs - b.createdAtMs || (a.id < b.id ? -1 : 1));
  expect([...marathon.state.instances.all()]).toEqual(expected);
});

test("a reconciliation response that confirms a task's state stores and publishes nothing", () => {
  const c = clusterWith(1);
  const [taskId = ""] = c.tasks.keys();
  c.update(taskId, "TASK_RUNNING", { message: "from the executor" });
  const [stored, eventCount] = [new Map(c.store), c.published.length];
  c.update(taskId, "TASK_RUNNING", { reason: "REASON_RECONCILIATION", message: "Reconciliation: Latest task state" });
  expect(c.store).toEqual(stored);
  expect(c.published).toHaveLength(eventCount);
});

test("a new leader learns a task's health from the reconciliation without storing the instance again", () => {
  const c = new FakeCluster(agents(1)).start();
  c.http("POST", "/v2/apps", { ...sleepApp("/a"), healthChecks: [{ protocol: "COMMAND", command: { value: "true" } }] });
  c.advance(10_000);
  const [taskId = ""] = c.tasks.keys();
  c.update(taskId, "TASK_RUNNING", { healthy: true });
  c.restart();
  const record = () => [...c.store].find(([key]) => key.startsWith("instances/"))![1];
  const stored = record();
  c.update(taskId, "TASK_RUNNING", { reason: "REASON_RECONCILIATION", healthy: true });
  expect(c.http("GET", "/v2/apps/a").json.app.tasksHealthy).toBe(1);
  expect(record()).toBe(stored);
});
