import type { MarathonEvent } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { type AutoscalingView, SafeAutoscaling } from "./safe-autoscaling.ts";

const decisions: MarathonEvent = { kind: "timer", timer: { kind: "autoscaleDecisions" } };
const other: MarathonEvent = { kind: "timer", timer: { kind: "revive" } };
const sample = { executorId: "t1", sampledAtMs: 0, cpuSeconds: 0, memMiB: 1 };

function view(instances: number, version = "v1", lastConfigChangeAt = "v1"): AutoscalingView {
  const autoscale = { minInstances: 1, maxInstances: 4, scaleDownDelaySeconds: 60 };
  const app = { id: "/a", instances, autoscale, version, versionInfo: { lastConfigChangeAt } };
  const instance = { goal: "Running", condition: "Running", task: { id: "t1" }, agent: { agentId: "S1" } };
  const state = {
    root: { apps: new Map([["/a", app]]) },
    instances: { ofApp: () => [instance] },
    config: { autoscaleIntervalMs: 15_000 },
  };
  return state as unknown as AutoscalingView;
}

test.each([
  [undefined, view(2), decisions, 60_000, 70_000],
  ["outside its limits", view(5), decisions, 60_000, 70_000],
  ["got a new version", view(2, "v2"), decisions, 60_000, 70_000],
  ["in an update", view(2, "v2", "v2"), other, 60_000, 70_000],
  ["for the whole delay", view(2), decisions, 40_000, 50_000],
  ["without a recent measurement of t1", view(2), decisions, 40_000, 70_000],
])("a change of the instance count is reported as: %s", (message, after, event, measuredAtMs, nowMs) => {
  const check = new SafeAutoscaling();
  check.stepped(view(3), other, 0);
  check.stepped(view(3), { kind: "usageMeasured", agentId: "S1", samples: [sample] }, measuredAtMs);
  const step = (): void => check.stepped(after, event, nowMs);
  if (message === undefined) expect(step).not.toThrow();
  else expect(step).toThrow(message);
});
