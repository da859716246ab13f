import { expect, test } from "vitest";
import { Bench, lost, timeoutMs } from "../testing/session-bench.ts";

test("refused connections do not lengthen the next attempt, which a restarting server may leave hanging; timeouts do", () => {
  const bench = new Bench({ servers: [{ host: "a", port: 1 }] });
  const attemptMs = (): number => bench.session.wakeAtMs() - bench.nowMs;
  bench.step({ kind: "started" });
  for (let i = 0; i < 10; i++) {
    bench.step(lost);
    bench.at(bench.session.wakeAtMs());
  }
  expect(attemptMs()).toBe(timeoutMs / 3);
  bench.at(bench.session.wakeAtMs());
  bench.at(bench.session.wakeAtMs());
  expect(attemptMs()).toBe((2 * timeoutMs) / 3);
});
