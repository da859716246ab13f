import { expect, test } from "vitest";
import { funnelRows } from "./funnel.ts";

const app = { id: "/x", cpus: 1, mem: 4096, instances: 6 };
const steps = [
  { reason: "UnfulfilledRole", declined: 0, processed: 24 },
  { reason: "UnfulfilledConstraint", declined: 0, processed: 24 },
  { reason: "AgentMaintenance", declined: 1, processed: 24 },
  { reason: "InsufficientCpus", declined: 0, processed: 23 },
  { reason: "InsufficientMemory", declined: 23, processed: 23 },
  { reason: "InsufficientDisk", declined: 0, processed: 0 },
];

test("stops at the rule that leaves no agent, and lists only rules that the app uses or that excluded an agent", () => {
  expect(funnelRows(app, steps)).toEqual([
    { rule: "offered", left: 24 },
    { rule: "UnfulfilledRole", left: 24 },
    { rule: "AgentMaintenance", left: 23 },
    { rule: "InsufficientCpus", left: 23 },
    { rule: "InsufficientMemory", left: 0 },
  ]);
  expect(funnelRows({ ...app, constraints: [["rack", "IS", "r1"]] }, steps)[2]).toEqual({
    rule: "UnfulfilledConstraint",
    left: 24,
  });
});

test("shows no funnel without an offer", () => {
  expect(funnelRows(app, [])).toEqual([]);
});
