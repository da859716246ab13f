import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ContainerFiles } from "./container-files.ts";

const root = mkdtempSync(join(tmpdir(), "mesolite-files-"));
afterAll(() => rmSync(root, { recursive: true }));

test("finds containers of the first release, and reads their boot id from its separate file", () => {
  for (const [id, boot] of [
    ["same", "b1"],
    ["before", "b0"],
  ] as const) {
    const directory = join(root, "old/containers", id);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "owner"), "/work");
    writeFileSync(join(directory, "boot"), boot);
  }
  const files = new ContainerFiles(join(root, "old"), "/work", "b1");
  expect(files.list().toSorted()).toEqual(["before", "same"]);
  expect([files.isOfThisBoot("same"), files.isOfThisBoot("before")]).toEqual([true, false]);
  expect(files.parentOf("same")).toBeUndefined();
});

test("records a container's owner, boot id and parent", () => {
  const make = (owner: string, boot: string) => new ContainerFiles(join(root, "new"), owner, boot);
  make("/work", "b1").create("a");
  make("/work", "b1").create("b", "a");
  make("/other", "b1").create("c");
  const next = make("/work", "b2");
  expect(next.list().toSorted()).toEqual(["a", "b"]);
  expect([next.parentOf("a"), next.parentOf("b")]).toEqual([undefined, "a"]);
  expect(next.isOfThisBoot("a")).toBe(false);
});
