import { expect, test } from "vitest";
import { measure } from "./container-usage.ts";

test("measures containers in small batches and yields to the event loop between them", async () => {
  const ids = Array.from({ length: 50 }, (_, index) => String(index));
  const running = { now: 0, peak: 0, sinceTurn: 0, peakWithoutYield: 0 };
  let next: NodeJS.Immediate;
  const otherTurn = (): void => {
    running.sinceTurn = 0;
    next = setImmediate(otherTurn);
  };
  next = setImmediate(otherTurn);
  const usages = await measure(
    {
      usage: async (id) => {
        running.peak = Math.max(running.peak, ++running.now);
        running.peakWithoutYield = Math.max(running.peakWithoutYield, ++running.sinceTurn);
        await Promise.resolve();
        running.now--;
        return id === "7" ? undefined : { timestampMs: Number(id) };
      },
    },
    ids,
  );
  clearImmediate(next);
  expect([...usages.keys()]).toEqual(ids.filter((id) => id !== "7"));
  expect(running.peak).toBeLessThanOrEqual(8);
  expect(running.peakWithoutYield).toBeLessThanOrEqual(16);
});
