import { join } from "node:path";
import { expect, test } from "vitest";
import { runProgram } from "../support/program.ts";

test("test clusters work in Node's test runner and let its process exit", async () => {
  const { status, output } = await runProgram(process.execPath, ["--test", join(import.meta.dirname, "node-test-example.mjs")]);
  expect(output).toMatch(/pass 2\n/);
  expect(status).toBe(0);
});
