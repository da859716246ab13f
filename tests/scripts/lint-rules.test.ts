import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

test("the linter rejects readline, pipeline and a recursive readdir", () => {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-lint-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const rejected = [
    'export { createInterface } from "node:readline";',
    'export { pipeline } from "node:stream";',
    'export { pipeline as awaited } from "node:stream/promises";',
    'readdirSync(".", { recursive: true });',
    'await promises.readdir(".", { withFileTypes: true, recursive: true });',
  ];
  const accepted = [
    'import { mkdirSync, promises, readdirSync } from "node:fs";',
    'export { Readable } from "node:stream";',
    'readdirSync(".", { withFileTypes: true });',
    'mkdirSync(".", { recursive: true });',
  ];
  writeFileSync(join(directory, "sample.ts"), [...rejected, ...accepted].join("\n"));
  const { stdout } = spawnSync(
    process.execPath,
    ["node_modules/oxlint/bin/oxlint", "--format=unix", "--config=.oxlintrc.json", directory],
    {
      cwd: join(import.meta.dirname, "../.."),
      encoding: "utf8",
    },
  );
  const lines = [...stdout.matchAll(/sample\.ts:(\d+):/g)].map(([, line]) => Number(line));
  expect(lines.toSorted()).toEqual([1, 2, 3, 4, 5]);
});
