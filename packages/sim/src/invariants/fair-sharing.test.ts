import { expect, test } from "vitest";
import { FairSharing } from "./fair-sharing.ts";

const cpus = (value, role = "batch") => ({ name: "cpus", type: "SCALAR", scalar: { value }, allocation_info: { role } });
const victim = { atMs: 0, taskId: "t", frameworkId: "f", role: "batch", beneficiary: { role: "web" }, entitlement: "fairShare" };
const request = { role: "web", name: "ranks", isGang: true, count: 2, amounts: new Map([["cpus", 1_000]]) };

/** Returns a master whose only agent runs one task of role "batch", and has offered 1 CPU. */
function master({ task = {}, ...sharing } = {}) {
  const state = {
    flags: { preemptibleRoles: ["batch", "web"] },
    tasks: new Map([["f", { active: new Map([["t", { kill: {}, definition: {}, resources: [cpus(1)], ...task }]]) }]]),
    agents: new Map([["a", { id: "a", used: [cpus(1)] }]]),
    recoveredAgents: new Map(),
    offers: new Map([["o", { agentId: "a", resources: [cpus(1, "web")] }]]),
    quotas: new Map([["web", { guarantees: { cpus: { value: 2 } } }]]),
    sharing: { preemptions: [], holds: new Set(), holdsByAgent: new Map(), demands: new Map(), ...sharing },
  };
  return { state, allocator: { mayUseAgent: () => true } };
}

function holding(count, change = {}) {
  const hold = { request: { ...request, ...change }, tasks: new Map([["a", count]]), offerIds: ["o"] };
  return { holds: new Set([hold]), holdsByAgent: new Map([["a", hold]]) };
}

const volume = { name: "disk", type: "SCALAR", scalar: { value: 1 }, disk: { persistence: { id: "v" } } };

test.each([
  ["is not preemptible", { preemptions: [{ ...victim, role: "db" }] }],
  ["for its own role", { preemptions: [{ ...victim, beneficiary: { role: "batch" } }] }],
  ["is not being killed", { preemptions: [victim], task: { kill: undefined } }],
  ["has a persistent volume", { preemptions: [victim], task: { resources: [volume] } }],
  ["had recently preempted", { preemptions: [victim, { ...victim, atMs: 5_000, role: "web", beneficiary: { role: "batch" } }] }],
  ["covers only some of its tasks", holding(1)],
  ["has too little cpus", holding(2)],
  ["a hold that has ended", { ...holding(1), holds: new Set() }],
  ["has two holds", { ...holding(1), holdsByAgent: new Map() }],
])("reports the violation: %s", (message, parts) => {
  expect(() => new FairSharing().stepped(master(parts), 0)).toThrow(message);
});

test("accepts a valid preemption and a complete hold, but no hold at quiescence", () => {
  const valid = master({ preemptions: [victim], ...holding(1, { count: 1 }) });
  expect(() => new FairSharing().stepped(valid, 0)).not.toThrow();
  expect(() => new FairSharing().checkSettled(valid.state)).toThrow("still held for role web");
});

test("an expected guarantee must be met in time", () => {
  const [checks, waiting] = [new FairSharing(), master({ demands: new Map([["w", { requests: [request] }]]) })];
  checks.expectGuarantee("web", "batch");
  checks.stepped(waiting, 0);
  checks.stepped(waiting, 4_000);
  expect(() => checks.stepped(waiting, 6_000)).toThrow("the guarantee of role web has been unmet");
});
