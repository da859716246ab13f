import { expect, test } from "vitest";
import type { LinkReport } from "@mesolite/api";
import { assert, type Result } from "@mesolite/base";
import { applicant, linkOf } from "../../test/simulated-commands.ts";
import type { ClusterState } from "../cluster-state.ts";
import { machineLimits, removeMachine } from "../machines.ts";
import { validateClusterState } from "../validate.ts";
import { networkWaitsFor, unreachableWarnings, withReadyNetwork } from "./network-status.ts";
import { assignSubnets, changeRange, checkNetworkJoin, networkViewOf, registerLink, withChosenRange } from "./subnets.ts";

function valueOf<T>(result: Result<T, unknown>): T {
  assert(result.ok, JSON.stringify(result).slice(0, 300));
  return result.value;
}

const machine = (n: number) =>
  ({ ...applicant(n, n === 1 ? "master" : "agent", `192.168.${n >> 8}.${n & 255}`), state: "member", joinedAtMs: n }) as const;

/** Returns a document as the releases without the network store it. */
function released(count: number): ClusterState {
  const machines = Array.from({ length: count }, (_, i) => machine(i + 1));
  return {
    format: 1,
    revision: 1,
    clusterId: "c",
    name: "c",
    nextZooKeeperId: 1,
    machines,
    removedIds: [],
    users: [],
    joinTokens: [],
  };
}

const add = (state: ClusterState, n: number) =>
  valueOf(registerLink({ ...state, machines: [...state.machines, machine(n)] }, `id${n}`, linkOf(n)));
const remove = (state: ClusterState, n: number) => assignSubnets(valueOf(removeMachine(state, `id${n}`)));
const subnets = (state: ClusterState) => networkViewOf(state).peers.map(({ subnet }) => subnet);
const small = [1, 2, 3].reduce(add, valueOf(changeRange(released(0), "10.1.0.0/22", new Map())));
const idle = { usedRanges: [], containers: 0 };
const up: LinkReport = { state: "up", isTested: true, unreachable: [] };
const reporting = (...reports: Partial<LinkReport>[]) =>
  reports.map((report, i) => ({ ...machine(i + 1), report: { network: { ...up, ...report } } }));

test("a released cluster gets a range that no machine uses, stays open, and is ready once its machines reach each other", () => {
  const linked = add(valueOf(registerLink(valueOf(validateClusterState(released(1))), "id1", linkOf(1))), 2);
  expect(valueOf(withChosenRange(linked, new Map([["id1", idle]])))).toBe(linked);
  const state = valueOf(withChosenRange(linked, new Map(Object.entries({ id1: idle, id2: { usedRanges: ["10.40.0.0/16"] } }))));
  expect(subnets(state)).toEqual(["10.96.0.0/22", "10.96.4.0/22"]);
  expect(networkViewOf(withReadyNetwork(state, reporting({}, { unreachable: ["m1"] }))).isReady).toBe(false);
  const ready = withReadyNetwork(state, reporting({}, {}));
  expect(networkViewOf(add(ready, 3))).toMatchObject({ isReady: true, isolation: false });
});

test.each([
  [
    [machine(1), { ...machine(2), report: {} }],
    ["a response from m1", "the upgrade of m2"],
  ],
  [reporting({ state: "waiting" }, { state: "failed" }), ["a repair of the network on m2"]],
  [reporting({}, { unreachable: ["m1"] }), ["UDP port 8444 to be opened for m2"]],
  [reporting({ isTested: false }), ["the test of the link on m1"]],
  [reporting({}, { state: "unsupported", isTested: false }), []],
])("the status says what the network waits for (%#)", (machines, expected) => {
  expect(networkWaitsFor(machines)).toEqual(expected);
});

test("a machine that none can reach gets the only warning, and one that is down gets none", () => {
  const others = { unreachable: ["m2", "m4"] };
  const warnings = unreachableWarnings([...reporting(others, { unreachable: ["m1"] }, others), machine(4)]);
  expect([...warnings.values()]).toMatchObject([{ text: expect.stringMatching(/^m2 cannot reach m1, m3 over .*UDP port 8444/) }]);
});

test("the subnet of a removed machine is reused last", () => {
  const full = [4, 5, 6, 7].reduce(add, [3, 2].reduce(remove, small));
  expect(subnets(full)).toEqual(["10.1.0.0/24", "10.1.3.0/24", "10.1.2.0/24", "10.1.1.0/24", undefined]);
  expect(subnets(remove(full, 5)).at(-1)).toBe("10.1.2.0/24");
});

test("a join is refused if the machine's addresses overlap the range, or the range is full", () => {
  expect(checkNetworkJoin(small, machine(9), ["10.2.0.0/16"]).ok).toBe(true);
  expect(checkNetworkJoin(small, machine(9), ["10.0.0.0/8"])).toMatchObject({
    error: { message: expect.stringContaining("config set network.range 100.64.0.0/11") },
  });
  expect(
    checkNetworkJoin(small, machine(9), ["10.1.0.0/16"], new Map([["id2", { usedRanges: ["10.40.0.0/16"] }]])),
  ).toMatchObject({
    error: { message: expect.stringContaining("10.96.0.0/11") },
  });
  expect(checkNetworkJoin(small, { ...machine(9), ip: "10.1.0.9" }, undefined).ok).toBe(false);
  expect(checkNetworkJoin(add(small, 4), machine(9), [])).toMatchObject({ error: { code: "limitReached" } });
  expect(checkNetworkJoin(add(small, 4), machine(4), []).ok).toBe(true);
});

test.each([
  [idle, '"range":"10.2.0.0/16"'],
  [{ ...idle, containers: 1 }, "Containers on m3 have addresses"],
  [{ usedRanges: [] }, "m3 or its DNS server does not respond"],
  [{ ...idle, usedRanges: ["10.2.3.0/24"] }, "overlaps 10.2.3.0/24, which m3 uses"],
])("the range changes only while it is unused and the new one is free (%#)", (id3, expected) => {
  const usage = new Map(Object.entries({ id1: idle, id2: idle, id3 }));
  expect(JSON.stringify(changeRange(small, "10.2.0.0/16", usage))).toContain(expected);
});

test("the largest cluster gets distinct subnets, which add less than 140 kB to its document", () => {
  const before = released(machineLimits.machines);
  const machines = before.machines.map((one, i) => ({ ...one, link: linkOf(i) }));
  const state = valueOf(changeRange({ ...before, machines }, "10.32.0.0/11", new Map()));
  expect(new Set(subnets(state).filter(Boolean)).size).toBe(machineLimits.machines);
  expect(JSON.stringify(state).length - JSON.stringify(before).length).toBeLessThan(140_000);
});
