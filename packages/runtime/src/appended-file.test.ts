import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { AppendedFile } from "./appended-file.ts";

let nowMs = 0;

function open(maxBytes = 100) {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-appended-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const path = join(dir, "x.log");
  appendFileSync(path, "old\n");
  const file = new AppendedFile(path, { mode: 0o644, maxBytes, nowMs: () => nowMs });
  onTestFinished(() => file.close());
  const all = () => Object.fromEntries(readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), "utf8")]));
  return { dir, path, file, all };
}

test("rotates a full file and deletes the oldest", () => {
  const { file, all } = open(4);
  for (let i = 1; i <= 7; i++) expect(file.write(`${i}..\n`)).toBe(true);
  expect(all()).toEqual({
    "x.log": "7..\n",
    ...Object.fromEntries([1, 2, 3, 4, 5].map((age) => [`x.log.${age}`, `${7 - age}..\n`])),
  });
});

test("two processes that write to the same file rotate it only once", () => {
  const { path, file, all } = open(4);
  const other = new AppendedFile(path, { mode: 0o644, maxBytes: 4 });
  onTestFinished(() => other.close());
  file.write("one\n");
  other.write("two\n");
  expect(all()).toEqual({ "x.log": "one\ntwo\n", "x.log.1": "old\n" });
});

test("keeps writing to the old file if a new one cannot be opened", () => {
  const { dir, file, all } = open(4);
  rmSync(dir, { recursive: true });
  expect(file.write("one\n")).toBe(true);
  mkdirSync(dir);
  file.write("two\n");
  expect(all()).toEqual({ "x.log": "two\n" });
});

test("reopens the path within a second after the file is moved or removed", () => {
  const { dir, path, file, all } = open();
  renameSync(path, join(dir, "x.log-20260131"));
  file.write("one\n");
  nowMs += 1_000;
  file.write("two\n");
  rmSync(path);
  nowMs += 1_000;
  file.write("three\n");
  expect(all()).toEqual({ "x.log": "three\n", "x.log-20260131": "old\none\n" });
});

test("notices when the file is truncated externally", () => {
  const { path, file, all } = open(12);
  file.write("one\n");
  truncateSync(path);
  nowMs += 1_000;
  for (const line of ["two", "three"]) file.write(`${line}\n`);
  expect(all()).toEqual({ "x.log": "two\nthree\n" });
});
