import { expect, test } from "vitest";
import { runProgram } from "../../../tests/support/program.ts";

// The script uses the built packages. `npm test` builds them first.
test("the first seeds satisfy the invariants", async () => {
  const result = await runProgram(process.execPath, ["scripts/sim.mjs", "--seeds", "4", "--from", "1"], { timeoutMs: 280_000 });
  expect(result).toEqual({ status: 0, output: expect.stringMatching(/^4 seeds, 0 failed, /m) });
}, 300_000);
