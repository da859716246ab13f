import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const program = `
import { runSeed } from "@mesolite/sim";
const { cells, ...report } = runSeed(Number(process.argv[1]));
console.log(JSON.stringify(report));`;

/** These flags reduce the CPU time of a process that runs only one seed; see planted-bugs.test.ts. */
const shortRunFlags = ["--max-semi-space-size=32", "--no-turbo-inlining", "--single-threaded-gc"];

/** Runs a seed in a child process and returns its report. This uses the built packages; `npm test` builds them first. */
async function reportOf(seed: number, flags: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const args = [...shortRunFlags, ...flags, "--input-type=module", "-e", program, String(seed)];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
    env: { ...process.env, ...env },
  });
  return stdout;
}

test("the same seed produces an identical trace in two processes", async () => {
  // The V8 hash seed, the time zone and the Math.random seed differ. None of them may affect the result.
  const here = await reportOf(7, ["--hash-seed=1", "--random-seed=1"], { TZ: "UTC" });
  const there = await reportOf(7, ["--hash-seed=2", "--random-seed=2"], { TZ: "Asia/Kathmandu" });
  expect(JSON.parse(here)).toMatchObject({ seed: 7, traceHash: expect.any(Number) as number });
  expect(there).toBe(here);
  expect(await reportOf(8, [])).not.toContain(`"traceHash":${(JSON.parse(here) as { traceHash: number }).traceHash}`);
});
