import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { saveSpareCopies } from "../src/machine/spare-copies.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";

test("a master whose settings, keys and state are damaged starts from their copies, and reports that", async () => {
  const { a } = await withFakeZooKeeper();
  const [before] = (await a.client().status()).machines;
  await a.stop();
  for (const name of ["machine", "key", "clusterKeys", "state", "ca"] as const)
    writeFileSync(a.layout[name], name === "machine" ? "" : a.read(name).slice(0, 50));
  const member = await a.start();
  await member.ready;
  const { machines, warnings } = await a.client().status();
  expect(machines.map(({ id }) => id)).toEqual([before?.id]);
  expect(warnings.filter(({ code }) => code === "fileRepaired")).toHaveLength(5);
});

test("the file of a newer release is not replaced, and deleted keys leave no copy", async () => {
  const { a } = await withFakeZooKeeper();
  await a.stop();
  writeFileSync(a.layout.machine, '{"format":2}');
  await expect(a.start()).rejects.toThrow("newer version");
  const { rootKey } = JSON.parse(a.read("clusterKeys"));
  rmSync(a.layout.clusterKeys);
  await saveSpareCopies(a.layout);
  const dir = dirname(a.layout.machine);
  const files = readdirSync(dir, { withFileTypes: true }).filter((entry) => entry.isFile());
  expect(files.filter(({ name }) => readFileSync(join(dir, name), "utf8").includes(rootKey))).toEqual([]);
});
