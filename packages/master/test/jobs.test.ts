import { expect, test } from "vitest";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

test("jobs take turns: each step runs one slice, and only the next job's timer is set", () => {
  const world = new World({ mostPerSlice: 1 });
  const [a, b] = [world.newScheduler({ name: "a" }).subscribe(), world.newScheduler({ name: "b" }).subscribe()];
  world.settle();
  const effects = world.collectEffects();
  const tasks = ["1", "2", "3"].map((value) => ({ task_id: { value } }));
  for (const framework of [a, b]) framework.call({ type: "RECONCILE", reconcile: { tasks } });
  const statusCounts = (): string => `${a.statuses.length} ${b.statuses.length}`;
  const steps = [statusCounts()];
  while (world.state.jobs.size > 0) {
    world.fireDue();
    steps.push(statusCounts());
  }
  expect(steps).toEqual(["1 1", "2 1", "2 2", "3 2", "3 3"]);
  const timers = effects.filter((effect) => effect.kind === "setTimer" && effect.event.kind === "jobDue");
  expect(timers.map((timer) => "id" in timer && timer.id)).toEqual(["job", "job", "job", "job"]);
});

test("explicit reconciliations that arrive during another are answered once each, in order", () => {
  const world = new World({ mostPerSlice: 2 });
  const framework = world.newScheduler().subscribe();
  world.settle();
  const ids = Array.from({ length: 15 }, (_, i) => String(i));
  for (let i = 0; i < ids.length; i += 5) {
    framework.call({ type: "RECONCILE", reconcile: { tasks: ids.slice(i, i + 5).map((value) => ({ task_id: { value } })) } });
    world.fireDue();
  }
  world.settle();
  expect(framework.statuses.map(({ task_id }) => task_id.value)).toEqual(ids);
});

test("a job that is queued again keeps its position and takes the new work", () => {
  const world = new World({ mostPerSlice: 1 });
  world.newAgent("cpus:4;mem:4096").register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  const { lastOffer } = framework;
  framework.launch(lastOffer, ...["x", "y", "z"].map((id) => taskOn(lastOffer, id)));
  world.settle();
  framework.events = [];
  framework.call({ type: "RECONCILE", reconcile: {} });
  framework.call({ type: "RECONCILE", reconcile: {} });
  world.settle();
  expect(framework.statuses.map(({ task_id }) => task_id.value)).toEqual(["x", "x", "y", "z"]);
});

test("an implicit reconciliation does not copy its list of tasks for each slice", () => {
  const world = new World({ mostPerSlice: 1 });
  world.newAgent("cpus:4;mem:4096").register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  const { lastOffer } = framework;
  framework.launch(lastOffer, ...["x", "y", "z"].map((id) => taskOn(lastOffer, id)));
  world.settle();
  framework.events = [];
  framework.call({ type: "RECONCILE", reconcile: {} });
  const lists = new Set<readonly string[]>();
  for (let step = 0; step < 10 && world.state.jobs.size > 0; step++) {
    for (const job of world.state.jobs.values()) if (job.kind === "reconcileAll") lists.add(job.taskIds);
    world.fireDue();
  }
  expect(framework.statuses.map(({ task_id }) => task_id.value)).toEqual(["x", "y", "z"]);
  expect(lists.size).toBe(1);
});
