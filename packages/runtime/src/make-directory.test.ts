import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeDirectory } from "./make-directory.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-make-"));
afterAll(() => rmSync(dir, { recursive: true }));

test("creates missing parents and accepts an existing directory", () => {
  for (let time = 0; time < 2; time++) makeDirectory(join(dir, "a/b/c"));
  expect(statSync(join(dir, "a/b/c")).isDirectory()).toBe(true);
});

test.each(["/proc/nope", "/proc/nope/below"])("fails for %s instead of looping forever", (path) => {
  // Run it in a child process, because an endless synchronous loop can only be stopped by a kill.
  const module = new URL("../dist/make-directory.js", import.meta.url).href;
  const program = `import { makeDirectory } from ${JSON.stringify(module)}; makeDirectory(${JSON.stringify(path)});`;
  const args = ["--input-type=module", "--eval", program];
  const { signal, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", timeout: 20_000, killSignal: "SIGKILL" });
  expect({ signal, stderr }).toEqual({ signal: null, stderr: expect.stringContaining("ENOENT") });
});

test("fails if the path is a file", () => {
  writeFileSync(join(dir, "file"), "");
  expect(() => makeDirectory(join(dir, "file"))).toThrow("is a file");
  expect(() => makeDirectory(join(dir, "file/below"))).toThrow("ENOTDIR");
});
