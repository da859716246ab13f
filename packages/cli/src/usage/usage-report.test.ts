import type { UsageReport } from "@mesolite/api";
import { expect, test } from "vitest";
import { usageCsv, usageText } from "./usage-report.ts";

const none = { cpuHours: 0, memGiBHours: 0, gpuHours: 0, revocableCpuHours: 0, revocableMemGiBHours: 0 };
const report: UsageReport = {
  sinceMs: Date.parse("2026-12-01"),
  untilMs: Date.parse("2026-12-02T10:30Z"),
  recordedSinceMs: Date.parse("2026-12-01T06:00Z"),
  total: { ...none, cpuHours: 1200.501, memGiBHours: 30, revocableCpuHours: 2 },
  rows: [
    { ...none, role: "spark", frameworkId: "f-1", frameworkName: '=a,"b"', cpuHours: 1200.5, memGiBHours: 30 },
    { ...none, role: "spark", cpuHours: 0.001, revocableCpuHours: 2 },
  ],
};

test("the table has a total, and a column for each revocable resource that was used", () => {
  expect(usageText(report, "framework").split("\n")).toEqual([
    "Usage from 2026-12-01 00:00 to 2026-12-02 10:30 UTC. The records begin at 2026-12-01 06:00.",
    "",
    "ROLE   FRAMEWORK           FRAMEWORK ID  CPU HOURS  MEMORY GiB HOURS  GPU HOURS  REVOCABLE CPU HOURS",
    'spark  =a,"b"              f-1             1200.50             30.00       0.00                 0.00',
    "spark  (other frameworks)                    <0.01              0.00       0.00                 2.00",
    "TOTAL                                      1200.50             30.00       0.00                 2.00",
    "",
  ]);
});

test("a period without usage is one sentence", () => {
  expect(usageText({ ...report, recordedSinceMs: 0, rows: [] }, "role")).toBe(
    "No usage from 2026-12-01 00:00 to 2026-12-02 10:30 UTC.\n",
  );
});

test("the CSV quotes names and neutralizes formulas", () => {
  const period = "2026-12-01T00:00:00.000Z,2026-12-02T10:30:00.000Z";
  expect(usageCsv(report, "framework").split("\n")).toEqual([
    "since,until,role,framework,framework_id,cpu_hours,mem_gib_hours,gpu_hours,revocable_cpu_hours,revocable_mem_gib_hours",
    `${period},spark,"'=a,""b""",f-1,1200.500000,30.000000,0.000000,0.000000,0.000000`,
    `${period},spark,,,0.001000,0.000000,0.000000,2.000000,0.000000`,
    "",
  ]);
});
