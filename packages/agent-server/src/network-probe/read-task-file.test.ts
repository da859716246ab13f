import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { readTaskFile } from "./read-task-file.ts";

test("reads a regular file, and follows no link out of the root", async () => {
  const dir = mkdtempSync(`${tmpdir()}/task-file-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(`${dir}/root/conf`, { recursive: true });
  writeFileSync(`${dir}/outside`, "host");
  writeFileSync(`${dir}/root/conf/own`, "task");
  symlinkSync(`${dir}/outside`, `${dir}/root/conf/link`);
  symlinkSync(dir, `${dir}/root/linked`);
  const paths = ["/conf/own", "/conf/link", "/linked/outside", "/conf", "/none"];
  expect(await Promise.all(paths.map((path) => readTaskFile(`${dir}/root`, path)))).toEqual(["task", "", "", "", ""]);
});
