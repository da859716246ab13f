import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packDirectory } from "./pack-directory.ts";

test("follows the ignore files of Git and Docker, with the exceptions in .mesoliteignore", async () => {
  const root = mkdtempSync(join(tmpdir(), "upload-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const rules = {
    ".gitignore": "\uFEFF.env\r\n*.log\r\ndata/\r\n",
    ".dockerignore": "./build\n",
    ".mesoliteignore": "!data/\n",
    "a [b]/.gitignore": "/local\n!kept.log\n",
  };
  const kept = ["data/in.csv", "local", "a [b]/build", "a [b]/kept.log", "a [b]/deep/local"];
  const ignored = [".env", ".git/HEAD", "stdout", "build/x", "a [b]/.env", "a [b]/local", "a [b]/x.log"];
  for (const path of [...Object.keys(rules), ...kept, ...ignored]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), rules[path] ?? "");
  }
  await packDirectory(root, join(root, "own.tar"));
  const listed = execFileSync("tar", ["-tvf", join(root, "own.tar")], { encoding: "utf8" }).match(/(?<=^-.*\d:\d\d ).*/gm);
  expect(listed.sort()).toEqual([...Object.keys(rules), ...kept].sort());
});
