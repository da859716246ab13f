/** Checks the files in monitoring/ with Prometheus's own tool. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { alertsFile, dashboardQueries } from "./shipped-queries.ts";

async function promtool(...args: string[]): Promise<string> {
  const { status, output } = await runProgram("/usr/bin/env", ["promtool", ...args]);
  expect(status, output).toBe(0);
  return output;
}

test("the alert rules are valid, and fire only on failures", async (context) => {
  need(context, "prometheus");
  expect(await promtool("check", "rules", alertsFile)).toMatch(/SUCCESS: [1-9]\d* rules/);
  await promtool("test", "rules", join(import.meta.dirname, "alerts-test.yml"));
});

test("every query of the dashboard is valid", async (context) => {
  need(context, "prometheus");
  const scratch = scratchDir("dashboard");
  onTestFinished(() => scratch.remove());
  const rules = dashboardQueries().map((expr, index) => ({ record: `query:${index}`, expr }));
  writeFileSync(`${scratch.path}/rules.yml`, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  expect(await promtool("check", "rules", `${scratch.path}/rules.yml`)).toMatch(/SUCCESS: [1-9]\d* rules/);
});
