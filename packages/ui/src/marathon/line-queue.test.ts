import { expect, test } from "vitest";
import { LineQueue } from "./line-queue.ts";

const lines = (...times: readonly (number | undefined)[]) => times.map((timeMs) => ({ text: `${timeMs} `, timeMs }));

test("holds a line for one poll, so that an older line of another log is shown before it", () => {
  const queue = new LineQueue();
  queue.add(lines(10, 30));
  queue.add(lines(undefined));
  expect(queue.take("due")).toBe("undefined ");
  queue.add(lines(20, 40));
  expect(queue.take("due")).toBe("10 20 30 ");
  expect([queue.take("due"), queue.isEmpty]).toEqual(["40 ", true]);
});
