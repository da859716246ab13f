import { mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createSandbox } from "./create-sandbox.ts";

const root = mkdtempSync(join(tmpdir(), "mesolite-sandbox-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

test("the `latest` symlinks point to the newest agent and the newest run", async () => {
  const path = (agent: string, container: string) => join(root, "slaves", agent, "frameworks/f/executors/e/runs", container);
  for (const container of ["c1", "c2", "c2"]) await createSandbox(path("S0", container), undefined);
  expect(readlinkSync(path("S0", "latest"))).toBe("c2");
  expect(readdirSync(path("S0", "")).toSorted()).toEqual(["c1", "c2", "latest"]);
  await createSandbox(path("S1", "c3"), undefined);
  expect(readlinkSync(join(root, "slaves/latest"))).toBe("S1");
  expect(readdirSync(join(root, "slaves")).toSorted()).toEqual(["S0", "S1", "latest"]);
});

test("creates no symlinks for a sandbox outside the standard layout", async () => {
  await createSandbox(join(root, "elsewhere/c1"), undefined);
  expect(readdirSync(join(root, "elsewhere"))).toEqual(["c1"]);
});
