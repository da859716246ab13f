import type { ContainerSpec } from "@mesolite/base";
import { expect, test } from "vitest";
import { NamedData } from "./named-data.ts";

function task(hostPath: string, readOnly = false): ContainerSpec {
  const volumes: ContainerSpec["volumes"] = [{ hostPath, containerPath: "@shared@db", readOnly, isPersistent: true }];
  return { taskId: "task", volumes } as ContainerSpec;
}

test("a writer may run beside a reader, but not beside another writer", () => {
  const data = new NamedData(() => false);
  data.check([task("a"), task("a", true)]);
  expect(() => data.check([task("a"), task("a")])).toThrow("both write");
});

test("a volume gets another directory only after a deletion", () => {
  const deleted = new Set<string>();
  const data = new NamedData((path) => deleted.has(path));
  data.check([task("a")]);
  expect(() => data.check([task("b")])).toThrow("the data of its volume is in a");
  deleted.add("a");
  expect(() => data.check([task("b")])).not.toThrow();
});

test("after a move, nothing may run on the old directory", () => {
  const data = new NamedData(
    () => false,
    (origin, path) => origin === "a" && path === "b",
  );
  data.check([task("a")]);
  data.check([task("b")]);
  expect(() => data.check([task("a")])).toThrow("the data of its volume is in b");
});
