// Tests the output and exit status of `npm run sim`. It runs the built packages, which `npm test` builds first.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { repository } from "../support/program.ts";

interface Ended {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

function sim(args: readonly string[], nodeOptions = ""): Promise<Ended> {
  const script = join(repository, "scripts/sim.mjs");
  const env = { ...process.env, NODE_OPTIONS: nodeOptions };
  return new Promise((resolve) => {
    execFile(process.execPath, [script, ...args], { env, maxBuffer: 2 ** 26 }, (error, stdout, stderr) =>
      resolve({ status: typeof error?.code === "number" ? error.code : error ? -1 : 0, stdout, stderr }),
    );
  });
}

const planted = `--import=${join(import.meta.dirname, "plant-bug.mjs")}`;

test("prints one line and exits with 0 if no seed violates an invariant", { tags: ["slow"] }, async () => {
  const { status, stdout, stderr } = await sim(["--seeds", "2", "--from", "3", "--jobs", "1"]);
  expect(stderr).toBe("");
  expect(stdout).toMatch(/^2 seeds, 0 failed, \d+ events, .*; seeds with faults: crashMaster \d+ %, .*$/m);
  expect(status).toBe(0);
});

test("prints a failing seed with its last events and a replay command, and exits with 1", { tags: ["slow"] }, async () => {
  const { status, stdout, stderr } = await sim(["--seeds", "2"], planted);
  expect(status).toBe(1);
  const failure = /^seed (\d+): (.+)\nreplay: npm run sim -- (--seeds 1 --from \1)\nlast events:\n((?:.+\n){10,})/m.exec(stderr);
  expect(failure, stderr).not.toBeNull();
  const [, seed, what, replay = "", events] = failure ?? [];
  // The planted bug releases resources twice. Either the agent's accounting or the allocator detects it.
  expect(what).toMatch(/of which|that it does not hold$/);
  expect(stdout).toMatch(/^2 seeds, [12] failed, /m);
  const again = await sim(replay.split(" "), planted);
  expect(again.status).toBe(1);
  expect(again.stderr).toContain(`seed ${seed}: ${what}`);
  expect(again.stderr).toContain(events);
});

test("rejects an invalid option with a one-line error", { tags: ["slow"] }, async () => {
  const { status, stdout, stderr } = await sim(["--seeds", "none"]);
  expect([status, stdout, stderr]).toEqual([1, "", "--seeds=none: expected a whole number of at least 1\n"]);
});
