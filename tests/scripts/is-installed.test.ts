import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { isInstalled } from "../../scripts/is-installed.mjs";
import { scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("installed");
afterAll(() => scratch.remove());

const write = (path: string, packages: Record<string, object>) =>
  writeFileSync(`${scratch.path}/${path}`, JSON.stringify({ packages }));
const zod = { "node_modules/zod": { version: "4.0.0" } };

test("an existing npm install is reused unless a version differs", () => {
  write("package-lock.json", { "": {}, ...zod, "node_modules/for-windows": { version: "1.0.0", optional: true } });
  expect(isInstalled(scratch.path)).toBe(false);
  mkdirSync(`${scratch.path}/node_modules`);
  write("node_modules/.package-lock.json", zod);
  expect(isInstalled(scratch.path)).toBe(true);
  write("node_modules/.package-lock.json", { "node_modules/zod": { version: "3.0.0" } });
  expect(isInstalled(scratch.path)).toBe(false);
});
