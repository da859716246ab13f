// Checks which files `mesolite` loads before it prints its output. It runs the built program, which `npm test` builds first. The
// test counts files because timings depend on machine load.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runProgram } from "../support/program.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-start-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Uses Node's coverage output, which lists every file that ran, however it was imported. */
async function loadedBy(
  program: string,
  args: readonly string[],
): Promise<{ readonly output: string; readonly files: readonly string[] }> {
  const into = mkdtempSync(join(directory, "run-"));
  const { output } = await runProgram(program, args, { env: { NODE_V8_COVERAGE: into } });
  const [report = ""] = readdirSync(into);
  const { result } = JSON.parse(readFileSync(join(into, report), "utf8")) as { result: { url: string }[] };
  return { output, files: result.map(({ url }) => url).filter((url) => url.startsWith("file:")) };
}

const unreachable = ["--master", "http://127.0.0.1:1", "--marathon", "http://127.0.0.1:1"];

test.each([
  ["--version", ["--version"], 5, /^mesolite \d/],
  ["--help", ["--help"], 5, /^Usage: mesolite COMMAND/],
  ["explain", ["explain", "/web", ...unreachable], 26, /^No response from/],
  ["logs", ["logs", "/web", ...unreachable], 26, /^No response from/],
  ["ps", ["ps", ...unreachable], 26, /^No response from/],
])("mesolite %s loads few files and no daemon code", async (_, args, maxFiles, expected) => {
  const { output, files } = await loadedBy("mesolite", args);
  expect(output).toMatch(expected);
  expect(files.length).toBeGreaterThan(0);
  expect(files.length, files.join("\n")).toBeLessThanOrEqual(maxFiles);
  expect(
    files.filter((file) =>
      /undici|daemon|(?:service|server|cluster)\d*\.js|packages\/(?:net|master|agent|marathon)\//.test(file),
    ),
  ).toEqual([]);
});

test.each(["mesos-master", "mesos-agent", "marathon", "mesos-local"])(
  "%s loads daemon code only to start the daemon",
  async (program) => {
    for (const [flag, expected] of [
      ["--version", /^(mesos )?\d/],
      ["--help", /Usage: /],
      ["--no-such-flag", /no-such-flag/],
    ] as const) {
      const { output, files } = await loadedBy(program, [flag]);
      expect(output).toMatch(expected);
      expect(files.length).toBeGreaterThan(0);
      expect(files.length, files.join("\n")).toBeLessThanOrEqual(25);
      expect(files.filter((file) => /undici|wire|zookeeper|containers/.test(file))).toEqual([]);
    }
  },
);

test.each([
  ["mesos-resolve", ["127.0.0.1:1"], /^127\.0\.0\.1:1$/m],
  ["mesos-ps", ["--master=127.0.0.1:1"], /^No response from/],
])("%s loads no daemon code, and no ZooKeeper client for a direct master address", async (program, args, expected) => {
  const { output, files } = await loadedBy(program, args);
  expect(output).toMatch(expected);
  expect(files.length).toBeGreaterThan(0);
  expect(
    files.filter((file) =>
      /undici|daemon|(?:service|server|cluster)\d*\.js|zookeeper|(?:master|agent|marathon)\d*\.js/.test(file),
    ),
  ).toEqual([]);
});
