import { setImmediate as nextTurn } from "node:timers/promises";
import { TimeSlices } from "@mesolite/runtime";
import { expect, test } from "vitest";

test("concurrent jobs get one slice per turn of the event loop, in rotation", async () => {
  const order: string[] = [];
  const job = async (name: string, next: () => Promise<void>): Promise<void> => {
    for (let count = 0; count < 4; count++) {
      await next();
      order.push(name);
    }
  };
  await Promise.all([job("|", () => nextTurn()), ...["a", "b"].map((name) => job(name, () => new TimeSlices().next()))]);
  expect(order.join("")).toMatch(/^\|a\|b\|a\|b/);
});
