import type { TaskStatus } from "@mesolite/wire";
import { expect, test } from "vitest";
import { StoredUpdates } from "./stored-updates.ts";

const status: TaskStatus = { task_id: { value: "t" }, state: "TASK_RUNNING", uuid: Uint8Array.of(1) };

test("an update that was acknowledged to its executor must be delivered, unless its framework is gone", () => {
  const stored = new StoredUpdates();
  stored.acknowledged("f", status);
  expect(() =>
    stored.checkDelivered(
      () => false,
      () => false,
    ),
  ).toThrow("TASK_RUNNING of task t was acknowledged to its executor, and never reached its framework");
  stored.checkDelivered(
    (one) => one === status,
    () => false,
  );
  stored.checkDelivered(
    () => false,
    (frameworkId) => frameworkId === "f",
  );
});
