import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { ResizeQueue } from "./resize-queue.ts";

test("sizes are set in order, only the newest one waits, and the queue settles after it", async () => {
  const set: number[] = [];
  const queue = new ResizeQueue(async ({ rows }) => {
    if (rows === 1) for (const later of [2, 3]) queue.resize({ rows: later, columns: 80 });
    await nextTurn();
    set.push(rows);
  });
  queue.resize({ rows: 1, columns: 80 });
  await nextTurn();
  await queue.settled;
  expect(set).toEqual([1, 3]);
});

test.each([
  ["fails", () => Promise.reject(new Error("the command has exited"))],
  ["hangs", () => new Promise<never>(() => {})],
])("a resize that %s does not block input", async (_, apply) => {
  const queue = new ResizeQueue(apply, 10);
  queue.resize({ rows: 1, columns: 80 });
  await expect(queue.settled).resolves.toBeUndefined();
});
