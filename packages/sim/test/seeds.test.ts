// @module-tag slow
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const script = fileURLToPath(new URL("../../../scripts/sim.mjs", import.meta.url));

// The seeds run in child processes, one per CPU core, which use the built packages. `npm test` builds them first.
test("200 seeds satisfy the invariants and together reach the coverage thresholds", async () => {
  const child = spawn(process.execPath, [script, "--seeds", "200", "--from", "1"], { stdio: ["ignore", "pipe", "pipe"] });
  let [lines, problems] = ["", ""];
  child.stdout.on("data", (chunk) => (lines += chunk));
  child.stderr.on("data", (chunk) => (problems += chunk));
  const status = await new Promise((resolve) => child.on("close", resolve));
  const last = lines.trimEnd().split("\n").at(-1);
  console.log(last);
  expect(problems).toBe("");
  expect(status).toBe(0);
  expect(last).toMatch(/^200 seeds, 0 failed, \d+ events, (9[5-9]|100)\.\d % of the state x event cells; /);
});
