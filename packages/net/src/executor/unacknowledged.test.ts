import type { TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import { expect, test } from "vitest";
import { Unacknowledged } from "./unacknowledged.ts";

const task = (id: string): TaskInfo => ({ name: id, task_id: { value: id }, agent_id: { value: "S" } });

function update(state: TaskState, uuid: number, dataBytes = 0): TaskStatus {
  return { task_id: { value: "t" }, state, uuid: new Uint8Array(16).fill(uuid), data: new Uint8Array(dataBytes) };
}

test("SUBSCRIBE includes unacknowledged tasks and updates in order", () => {
  const kept = new Unacknowledged();
  kept.launched(task("t"));
  kept.launched(task("other"));
  const [starting, running] = [update("TASK_STARTING", 1), update("TASK_RUNNING", 2)];
  kept.add(starting);
  kept.add(running);
  expect(kept.toSubscribe()).toEqual({
    unacknowledged_tasks: [task("t"), task("other")],
    unacknowledged_updates: [{ status: starting }, { status: running }],
  });
  kept.acknowledged("t", starting.uuid);
  expect(kept.toSubscribe()).toEqual({
    unacknowledged_tasks: [task("other")],
    unacknowledged_updates: [{ status: running }],
  });
});

test("rejects updates when full, except a terminal update, which is kept without its data", () => {
  const kept = new Unacknowledged(3_000);
  expect(kept.add(update("TASK_RUNNING", 1, 2_000))).toBeDefined();
  expect(kept.add(update("TASK_RUNNING", 2, 2_000))).toBeUndefined();
  const last = kept.add(update("TASK_FINISHED", 3, 2_000));
  expect([last?.state, last?.data]).toEqual(["TASK_FINISHED", undefined]);
  kept.acknowledged("t", update("TASK_RUNNING", 1).uuid);
  expect(kept.add(update("TASK_RUNNING", 4, 2_000))).toBeDefined();
  expect(kept.updateCount).toBe(2);
});
