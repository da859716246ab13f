import type { UsageReport } from "@mesolite/api";
import { expect, test } from "vitest";
import { axisTop, barsOf } from "./bars.ts";

test("the four largest roles are stacked separately, and the remaining roles together", () => {
  const roles = [1, 2, 3, 4, 5, 6, 0].map((cpuHours) => ({ role: `r${cpuHours}`, cpuHours }));
  const report = { series: [{ sinceMs: 0, untilMs: 1, roles }] } as unknown as UsageReport;
  expect(barsOf(report, "cpuHours")).toEqual({
    roles: ["r6", "r5", "r4", "r3", undefined],
    bars: [{ sinceMs: 0, untilMs: 1, values: [6, 5, 4, 3, 3], total: 21 }],
  });
});

test("the axis ends at a round number", () => {
  expect([0, 1, 3.2, 850].map(axisTop)).toEqual([0.02, 1, 4, 1_000]);
});
