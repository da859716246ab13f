/** Data that the second release stored must remain readable and keep its meaning. */
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { replay } from "../../packages/cli/src/replay/replay.ts";

// The master starts with an empty registry. A framework of another cluster reconciles a task on an unknown agent, then reserves disk three times.
test("a master's recording with operations and a reconciliation replays to the recorded state", () => {
  const { text, exitStatus } = replay(fileURLToPath(new URL("second-release/master", import.meta.url)), {});
  expect(text).toContain("The state matches the recording");
  expect(exitStatus).toBe(0);
});
