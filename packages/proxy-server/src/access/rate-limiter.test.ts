import { expect, test } from "vitest";
import { generationSize, RateLimiter } from "./rate-limiter.ts";

test("allows a burst, and then the rate", () => {
  const limiter = new RateLimiter();
  const waits = [7.1, 7.1, 7.1, 7.1, 341, 341, 9_000, 9_000, 9_000, 9_000].map((ms) =>
    limiter.take("/", "a", { requests: 3 }, ms),
  );
  expect(waits).toEqual([0, 0, 0, 333, 0, 332, 0, 0, 0, 333]);
});

test("among many clients, forgets the quiet ones and remembers those that keep trying", () => {
  const limiter = new RateLimiter();
  const take = (client) => limiter.take("/", client, { requests: 1 }, 0);
  take("quiet");
  for (let i = 0; i < 3 * generationSize; i++) take(i % 1_000 === 0 ? "busy" : String(i));
  expect([take("quiet"), take("busy")]).toEqual([0, 1_000]);
});
