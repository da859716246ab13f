import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

interface PlantedBug {
  readonly name: string;
  readonly file: string;
  readonly find: string;
}

const directory = new URL("../planted/", import.meta.url);
const bugs = JSON.parse(readFileSync(new URL("planted-bugs.json", directory), "utf8")) as readonly PlantedBug[];
const maxSeeds = 200;
/**
 * Most bugs are found in the first seed, so a process exits before expensive optimizations pay off. It uses less CPU time without
 * inlining and without parallel garbage collection. The heap size is the same as in scripts/sim.mjs.
 */
const nodeFlags = ["--max-semi-space-size=32", "--no-turbo-inlining", "--single-threaded-gc"];

test.each(bugs)("$name: the text to replace occurs exactly once in $file", ({ file, find }) => {
  const source = readFileSync(new URL(`../../../${file}`, directory), "utf8");
  expect(source.split(find).length - 1).toBe(1);
});

// The child processes run the built packages. `npm test` builds them first.
test.concurrent.each(bugs.map(({ name }, index) => [name, index] as const))(
  `is found within ${maxSeeds} seeds: %s`,
  { tags: ["slow"] },
  async (_, index) => {
    const script = fileURLToPath(new URL("find-planted.mjs", directory));
    const { stdout } = await promisify(execFile)(process.execPath, [...nodeFlags, script, String(index), String(maxSeeds)]);
    expect(stdout).toMatch(/^seed \d+: /);
  },
);
