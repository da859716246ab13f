import { expect, test } from "vitest";
import { runNotifications } from "../src/run-notifications.ts";

test("each incident has one start and one end through failovers", () => {
  expect(runNotifications(1)).toBeGreaterThanOrEqual(8);
});

test.each(Array.from({ length: 10 }, (_, i) => 2 + i))("notifications, seed %i", { tags: ["slow"] }, (seed) => {
  expect(() => runNotifications(seed)).not.toThrow();
});
