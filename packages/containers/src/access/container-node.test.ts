import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, expect, test } from "vitest";
import { containerNode, resolveIn } from "./container-node.ts";

let dir: string;
beforeEach(() => {
  dir = fs.mkdtempSync(`${tmpdir()}/mesolite-root-`);
  fs.mkdirSync(`${dir}/root/data`, { recursive: true });
  fs.writeFileSync(`${dir}/file`, "host");
  fs.writeFileSync(`${dir}/root/data/file`, "container");
  const links = { absolute: "/data/file", up: "../../..", host: dir, loop: "loop" };
  for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, `${dir}/root/data/${name}`);
});
afterEach(() => fs.rmSync(dir, { recursive: true }));

const resolve = (path: string, root = `${dir}/root`) =>
  resolveIn(
    containerNode(fs.openSync(root, "r"), () => {}),
    path,
  );
const read = ({ directory, name = "" }: ReturnType<typeof resolve>): string =>
  fs.readFileSync(directory.child(name).path, "utf8");

test.each(["/data/absolute", "/../data/./file", "/data/up/data/file"])("%s is resolved in the container's root", (path) => {
  expect(read(resolve(path))).toBe("container");
});

test.each([
  ["/../file", "no such file"],
  ["/data/host/file", "no such file"],
  ["/data/loop", "too many levels"],
  ["/data/file/below", "not a directory"],
])("%s is rejected", (path, message) => {
  expect(() => read(resolve(path))).toThrow(message);
});

test("replacing a resolved directory with a link does not redirect the copy", () => {
  const resolved = resolve("/data/file");
  fs.renameSync(`${dir}/root/data`, `${dir}/root/moved`);
  fs.symlinkSync(dir, `${dir}/root/data`);
  expect(read(resolved)).toBe("container");
});

test("the files of the kernel are rejected", () => {
  expect(() => resolve("/proc/self/status", "/")).toThrow("cannot be copied");
});
