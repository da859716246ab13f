import { expect, test } from "vitest";
import { DaemonTrial } from "./daemon-trial.ts";

const agent = (restarts: number) => ({ name: "agent", isRunning: true, restarts }) as const;

test("a daemon passes after it has worked without a restart for a while", () => {
  const trial = new DaemonTrial();
  expect(trial.observe(agent(7), undefined, 0).kind).toBe("pending");
  expect(trial.observe(agent(8), undefined, 5_000).kind).toBe("pending");
  expect(trial.observe(agent(8), undefined, 10_000).kind).toBe("passed");
});

test("a daemon that runs but never works fails", () => {
  const trial = new DaemonTrial();
  expect(trial.observe(agent(0), "does not respond", 0).kind).toBe("pending");
  expect(trial.observe(agent(0), "does not respond", 180_000)).toMatchObject({
    error: expect.stringContaining("agent does not respond"),
  });
});
