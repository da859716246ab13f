import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { hasFilesAt } from "./directory-handle.ts";

test("only a missing path and an empty directory have no files, and no link is followed", async () => {
  using directory = mkdtempDisposableSync(`${tmpdir()}/mesolite-files-`);
  const { path } = directory;
  mkdirSync(`${path}/a/empty`, { recursive: true });
  writeFileSync(`${path}/a/file`, "");
  symlinkSync("a/empty", `${path}/link`);
  const expected = {
    a: true,
    "a/file": true,
    link: true,
    "link/none": true,
    "a/empty": false,
    "a/none": false,
    "none/none": false,
  };
  for (const [below, hasFiles] of Object.entries(expected))
    expect(await hasFilesAt(path, below.split("/")), below).toBe(hasFiles);
});
