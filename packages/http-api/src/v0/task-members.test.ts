import { expect, test } from "vitest";
import { statusesJson } from "./task-members.ts";

test("includes a status message only for a resource limit violation, and only its first line", () => {
  const status = { task_id: { value: "t" }, state: "TASK_FAILED", timestamp: 1, message: "too\nmuch" } as const;
  const limited = { ...status, reason: "REASON_CONTAINER_LIMITATION_DISK" } as const;
  expect(JSON.parse(statusesJson([status, limited]))).toEqual([
    { state: "TASK_FAILED", timestamp: 1 },
    { state: "TASK_FAILED", timestamp: 1, message: "too" },
  ]);
});
