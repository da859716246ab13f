import { expect, it } from "vitest";
import { SafeEvacuations } from "./evacuations.ts";

const event = { kind: "timer", timer: { kind: "scaleCheck" } } as const;

function instance(agentId: string, more: object = {}) {
  return { id: agentId, appId: "/a", goal: "Running", condition: "Running", agent: { agentId }, task: { id: agentId }, ...more };
}

/** The app needs one instance, and the agent `old` is being evacuated. */
function view(all: readonly ReturnType<typeof instance>[], force = false): never {
  return {
    root: { apps: new Map([["/a", { instances: 1, upgradeStrategy: { minimumHealthCapacity: 1 } }]]) },
    instances: { all: () => all, countWhere: (_: string, matches: (one: object) => boolean) => all.filter(matches).length },
    deployments: { hasApp: () => false },
    evacuations: new Map([["old", { agentId: "old", force, unmovableApps: [] }]]),
    kills: { shuttingDown: new Set(), draining: new Map(), waiting: new Set(), inFlight: new Map() },
  } as never;
}

function violationOf(next: never): string | undefined {
  const check = new SafeEvacuations();
  check.stepped(view([instance("old")]), event, new Set(["old"]));
  try {
    check.stepped(next, event, new Set(["old"]));
    return undefined;
  } catch (error) {
    return String(error);
  }
}

const stopped = instance("old", { goal: "Decommissioned" });

it("an instance may stop only after its replacement runs, or if the evacuation is forced", () => {
  expect(violationOf(view([stopped, instance("new", { condition: "Staging" })]))).toContain("0 of at least 1");
  expect(violationOf(view([stopped, instance("new")]))).toBeUndefined();
  expect(violationOf(view([stopped], true))).toBeUndefined();
});

it("a launch on an evacuated agent is a violation", () => {
  expect(violationOf(view([instance("old", { condition: "Provisioned", task: { id: "next" } })]))).toContain("was launched");
});
