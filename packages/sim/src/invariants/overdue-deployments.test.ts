import { expect, test } from "vitest";
import { OverdueDeployments, type TermView } from "./overdue-deployments.ts";

const startMs = Date.parse("2026-01-01T00:00:00.000Z");

function view(upgradeStrategy: object, more: object = {}): TermView {
  const plan = {
    id: "d",
    version: "2026-01-01T00:00:00.000Z",
    change: { apps: { "/a": { after: { upgradeStrategy } } } },
    ...more,
  };
  return { startedAtMs: 0, deployments: new Map([["d", { plan }]]) } as unknown as TermView;
}

function watch(state: TermView): () => void {
  return () => {
    const overdue = new OverdueDeployments();
    for (let second = 0; second < 300; second++) overdue.stepped(state, startMs + second * 1000);
  };
}

test("a deployment that runs past its deadline is a violation, unless it has no deadline or has canaries", () => {
  expect(watch(view({ deadlineSeconds: 60 }))).toThrow("deployment d is still running after its deadline of 60 s");
  for (const fine of [view({}), view({ deadlineSeconds: 60, canary: {} }), view({ deadlineSeconds: 60 }, { isReturn: true })])
    expect(watch(fine)).not.toThrow();
  expect(watch({ ...view({ deadlineSeconds: 60 }), startedAtMs: startMs + 290_000 })).not.toThrow();
});

test("allows extra time for a Marathon that was stalled", () => {
  const overdue = new OverdueDeployments();
  const state = view({ deadlineSeconds: 60 });
  overdue.stepped(state, startMs + 61_000);
  expect(() => {
    for (let event = 0; event < 300; event++) overdue.stepped(state, startMs + 200_000);
  }).not.toThrow();
});
