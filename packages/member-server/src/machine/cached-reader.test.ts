import { mkdtempSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { cachedReader } from "./cached-reader.ts";

function setUp(ageMs: number, content = "one") {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-reader-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, "file");
  writeFileSync(file, content);
  utimesSync(file, 1, 1);
  const { ctimeMs } = statSync(file);
  const uncached = vi.fn((path: string) => readFile(path));
  return { file, ctimeMs, uncached, read: cachedReader(uncached, () => ctimeMs + ageMs) };
}

test("reads a file again only after a change, even if its size and modification time are the same", async () => {
  const { file, ctimeMs, uncached, read } = setUp(60_000);
  (await read(file)).fill(0);
  expect(String(await read(file))).toBe("one");
  expect(uncached).toHaveBeenCalledOnce();
  writeFileSync(file, "two");
  do utimesSync(file, 1, 1);
  while (statSync(file).ctimeMs === ctimeMs);
  expect(String(await read(file))).toBe("two");
  rmSync(file);
  await expect(read(file)).rejects.toThrow("ENOENT");
});

test.each([
  ["a new file", 1_000, 1, ""],
  ["a large file", 60_000, 70_000, ""],
  ["a link", 60_000, 1, ".link"],
])("does not cache %s", async (_, ageMs, bytes, suffix) => {
  const { file, uncached, read } = setUp(ageMs, "x".repeat(bytes));
  symlinkSync(file, `${file}.link`);
  await read(file + suffix);
  await read(file + suffix);
  expect(uncached).toHaveBeenCalledTimes(2);
});
