// Starts every command that README.md, CONTRIBUTING.md and package.json name, each with arguments that make it exit quickly.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { repository, runProgram } from "../support/program.ts";

const read = (file: string): string => readFileSync(join(repository, file), "utf8");
const { scripts, bin } = JSON.parse(read("package.json")) as Record<"scripts" | "bin", Record<string, string>>;
const manual = read("README.md") + read("CONTRIBUTING.md");
const named = (pattern: RegExp): string[] => [...new Set([...manual.matchAll(pattern)].map((match) => match[1] ?? ""))];
const shell = (line: string): ReturnType<typeof runProgram> =>
  runProgram("/bin/sh", ["-c", line], { env: { NO_COLOR: "1" }, timeoutMs: 55_000 });

interface Probe {
  readonly args: string;
  /** Output that the command prints only if it found what it is meant to run. */
  readonly output: RegExp;
  readonly statuses?: readonly number[];
}

const probes: Readonly<Record<string, Probe>> = {
  up: { args: "--help", output: /Usage: mesolite up/ },
  down: { args: "--help", output: /Usage: mesolite down/ },
  test: { args: "unit tests/chaos/rules.test.ts", output: /^[1-9]\d* passed, 0 failed/m },
  // Without QEMU the script reports a skip, and with QEMU the unknown check.
  "test:debian": {
    args: "no-such-check",
    output: /^skipped: Debian 12 with cgroup v2|^No file of tests\/debian\/checks/m,
    statuses: [0, 1],
  },
  "test:slow": { args: "sim packages/sim/test/no-such-file", output: /^0 passed, 0 failed/m, statuses: [1] },
  reference: { args: "--no-such-option", output: /Unknown option/, statuses: [1] },
  release: { args: "--format zip", output: /^--format zip: expected one of deb, rpm, tar, npm/, statuses: [1] },
  generate: { args: "--check", output: /^/ },
  lint: { args: "--version", output: /\d+\.\d+/ },
  format: { args: "--version", output: /\d+\.\d+/ },
  bench: { args: "no-such-benchmark", output: /there are: allocation, /, statuses: [1] },
  examples: { args: "hadoop --testNamePattern no-such-test", output: /Tests +[1-9]\d* skipped/, statuses: [1] },
  verify: { args: "no-such-step", output: /The steps are ci, /, statuses: [1] },
  chaos: { args: "--list", output: /tests\/chaos\/chaos\.cluster\.test\.ts/ },
  sim: { args: "--seeds 0", output: /expected a whole number of at least 1/, statuses: [1] },
};

/** These scripts write the build that other tests are using, or run these tests, so `.ci/run` starts them instead. */
const startedByCi = ["build", "check", "test:system", "test:acceptance", "soak"];

describe("npm scripts", () => {
  test("every script that the manual names exists, and every script is started here or by CI", () => {
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(named(/npm run ([\w:]+)/g)));
    expect(Object.keys(scripts).toSorted()).toEqual([...Object.keys(probes), ...startedByCi, "prepare"].toSorted());
    for (const name of startedByCi) expect(read(".ci/run")).toContain(`npm run --silent ${name}`);
    expect(scripts["prepare"]).toBe(scripts["build"]);
  });

  test("every part of .ci/run is in one lane, and in one job of the hosted workflow", () => {
    const words = (text, pattern) => [...text.matchAll(pattern)].flatMap(([, list]) => list.match(/[\w-]+/g)).toSorted();
    const parts = words(read(".ci/run"), /^ +\[([\w-]+)\]=/gm);
    expect(parts).toContain("test");
    expect(words(read(".ci/run"), /^lane \d+ (.*)/gm)).toEqual(parts);
    expect(words(read(".github/workflows/ci.yml"), /&& '(\[.*\])'/g)).toEqual(parts);
  });

  test.for(Object.entries(probes))("npm run %s starts", async ([name, { args, output, statuses = [0] }], { skip }) => {
    const { isBuilt } = (await import(pathToFileURL(join(repository, "scripts/build-stamp.mjs")).href)) as {
      isBuilt: (packages: string, stamp: string) => boolean;
    };
    if (!isBuilt(join(repository, "packages"), join(repository, "node_modules/.mesolite-built")))
      skip("the build is out of date, and the script would replace it while other tests use it: run `npm run build`");
    const result = await shell(`npm run --silent ${name} -- ${args}`);
    expect(result).toEqual({ status: expect.toBeOneOf([...statuses]), output: expect.stringMatching(output) });
  });

  test("each part of `npm test` has test files", async () => {
    const { output } = await shell("node node_modules/vitest/vitest.mjs list --filesOnly");
    const parts = named(/`(?:npm test )?-- (unit|sim|system)`/g);
    expect(parts).toHaveLength(3);
    for (const part of parts) expect(output).toContain(`[${part}] `);
    for (const file of read("tests/long-unit-tests.txt").match(/^[^#\s].*/gm) ?? [])
      expect(output).toContain(`[unit-long] ${file}`);
  });
});

describe("programs", () => {
  test("the package installs every program that the manual names", () => {
    expect(Object.keys(bin)).toEqual(expect.arrayContaining(named(/(?:^|`|bin\/)(mesos-[a-z-]+(?:\.sh)?)[ `]/gm)));
  });

  test.each([...new Set(Object.values(bin))])("%s starts", async (path) => {
    const result = await runProgram(join(repository, path), ["--version"]);
    expect(result).toEqual({ status: 0, output: expect.stringMatching(/\d+\.\d+\.\d+/) });
  });

  test.each(named(/(?:^|bin\/|`)mesolite ([a-z]+)/gm))("mesolite %s starts", async (command) => {
    const result = await runProgram("mesolite", [command, "--help"]);
    expect(result).toEqual({ status: 0, output: expect.stringContaining(`Usage: mesolite ${command}`) });
  });
});
