import { expect, test } from "vitest";
import type { ClusterStatus, ComponentStatus, MachineReport } from "@mesolite/api";
import { defaultPorts } from "./cluster-state.ts";
import type { AgentObservation } from "./machine-health.ts";
import { diagnoseCluster, droppedWarnings, pauseWarnings } from "./warnings.ts";

const dayMs = 86_400_000;
type Row = ClusterStatus["machines"][number];

function machine(name: string, more: Partial<MachineReport> = {}): Row {
  const release = { version: "0.1.0", gitSha: "aaaaaaaa", protocol: 1 };
  const report = {
    ...release,
    machineId: name,
    isReady: true,
    certificateExpiresAtMs: 60 * dayMs,
    nowMs: 0,
    components: [],
    warnings: [],
    ...more,
  };
  return { id: name, name, role: "master", ip: "10.0.0.1", ports: defaultPorts, state: "member", joinedAtMs: -dayMs, report };
}

function diagnose(
  machines: readonly Row[],
  more: Partial<ClusterStatus> = {},
  skewMs = 0,
  agents?: ReadonlyMap<string, AgentObservation>,
): ClusterStatus {
  const quorum = { isManaged: true, hasQuorum: true };
  const status = {
    clusterId: "c",
    name: "c",
    machines,
    masterLeader: "a",
    marathonLeader: "a",
    quorum,
    caExpiresAtMs: 999 * dayMs,
    ...more,
  };
  return diagnoseCluster(status, new Map([["a", skewMs]]), agents, 0);
}

function codes(...args: Parameters<typeof diagnose>): string[] {
  return diagnose(...args).warnings.map(({ code }) => code);
}

test("each problem has its warning, and a healthy cluster has none", () => {
  const [a, b, c] = [machine("a"), machine("b"), machine("c")];
  expect(codes([a, b, c], {}, 4_000)).toEqual([]);
  expect(codes([a, b])).toEqual(["twoMasters"]);
  expect(codes([a, b], { quorum: { isManaged: false, hasQuorum: true } })).toEqual([]);
  expect(codes([a, { ...b, state: "joining" }])).toEqual(["machineJoining"]);
  expect(codes([a, b, { ...c, report: undefined }])).toEqual(["machineMissing"]);
  expect(codes([a, b, machine("c", { gitSha: "bbbbbbbb" })])).toEqual(["mixedVersions"]);
  expect(codes([a], {}, -6_000)).toEqual(["clockSkew"]);
  const problem = { code: "daemonFailing", text: "dns is not running on a" };
  expect(codes([machine("a", { components: [{ name: "dns", isRunning: false, restarts: 3, problem }] })])).toEqual([
    "daemonFailing",
  ]);
  expect(codes([machine("a", { certificateExpiresAtMs: dayMs })], { caExpiresAtMs: dayMs })).toEqual([
    "caExpiry",
    "certificateExpiry",
  ]);
  expect(codes([a], { masterLeader: undefined })).toEqual(["noLeader"]);
  expect(codes([a], { quorum: { isManaged: true, hasQuorum: false } })).toEqual(["noQuorum"]);
});

const hung = { code: "daemonUnresponsive", part: "agent", text: "" };

test.each<[string, Partial<ComponentStatus>, Partial<AgentObservation> | undefined, string[]]>([
  ["is connected", { uptimeMs: 1 }, {}, ["ready"]],
  ["is connected, on an older release", {}, {}, ["ready"]],
  ["is unknown to the master", { uptimeMs: dayMs }, undefined, ["failing", "agentLost"]],
  ["is unknown to the master, on an older release", {}, undefined, ["failing", "agentLost"]],
  ["has just started", { uptimeMs: 5_000 }, undefined, ["starting"]],
  ["starts slowly", { uptimeMs: 40_000, isStarting: true }, undefined, ["starting"]],
  ["returns from a reboot", { uptimeMs: 5_000 }, { state: "lost", missingSinceMs: -60_000 }, ["starting"]],
  ["was lost soon after its start", { uptimeMs: 9_000 }, { state: "lost", missingSinceMs: -1_000 }, ["failing", "agentLost"]],
  ["follows an election", { uptimeMs: dayMs }, { state: "recovered", missingSinceMs: -5_000 }, ["starting"]],
  ["has missed an election", { uptimeMs: dayMs }, { state: "recovered", missingSinceMs: -25_000 }, ["failing", "agentLost"]],
  ["hangs", { uptimeMs: dayMs, problem: hung }, { state: "lost" }, ["failing", "daemonUnresponsive"]],
  ["has a full disk", {}, { attributes: { mesolite_disk: "full" } }, ["failing", "diskFull"]],
  ["is still drained", {}, { isDeactivated: true }, ["ready", "agentDrained"]],
  ["is overcommitted", {}, { attributes: { mesolite_overcommitted: "mem:8" } }, ["degraded", "overcommitted"]],
])("the health of a machine whose agent %s", (_title, component, agent, expected) => {
  const a = machine("a", { components: [{ name: "agent", isRunning: true, restarts: 0, ...component }] });
  const agents = new Map<string, AgentObservation>(agent && [["a", { state: "connected", attributes: {}, ...agent }]]);
  const { machines, warnings } = diagnose([a], {}, 0, agents);
  expect([machines[0]?.health, ...warnings.map(({ code }) => code)]).toEqual(expected);
});

test("a warning changes the health only of its own machine", () => {
  const machines = ["diskLow", "dockerFailing", "backupFailed"].map((code) => machine(code, { warnings: [{ code, text: "" }] }));
  expect(diagnose(machines).machines.map(({ health }) => health)).toEqual(["degraded", "failing", "ready"]);
});

test("a disconnected proxy is reported only while there is a leader to connect to", () => {
  const problem = { code: "daemonDisconnected", text: "" };
  const a = machine("a", { components: [{ name: "proxy", isRunning: true, restarts: 0, problem }] });
  expect(codes([a])).toEqual(["daemonDisconnected"]);
  expect(codes([a], { marathonLeader: undefined })).toEqual(["noLeader"]);
});

test("a recovery is suggested only if too few master machines are running", () => {
  const remedy = (running: number) => {
    const machines = ["a", "b", "c"].map((name, i) => ({ ...machine(name), ...(i >= running && { report: undefined }) }));
    return diagnose(machines, { quorum: { isManaged: true, hasQuorum: false } }).warnings[0]?.text;
  };
  expect(remedy(1)).toContain("cluster recover");
  expect(remedy(2)).not.toContain("cluster recover");
});

test("a dropped master is reported only if it has volumes", () => {
  const dropped = ["b", "c"].map((name) => ({ ...machine(name), agentId: name }));
  expect(droppedWarnings(dropped, [{ agentId: "c", appId: "/db" }])).toMatchObject([
    { machine: "c", text: expect.stringContaining("/db") },
  ]);
});

test("the repair of damaged ZooKeeper data replaces the general advice", () => {
  const a = machine("a", {
    warnings: [{ code: "zookeeperDamaged", text: "" }],
    components: [{ name: "zookeeper", isRunning: false, restarts: 0, problem: { code: "daemonFailing", text: "" } }],
  });
  const { warnings } = diagnose([a, { ...machine("b"), report: undefined }], { quorum: { isManaged: true, hasQuorum: false } });
  expect(warnings.map(({ code }) => code)).toEqual(["noQuorum", "zookeeperDamaged", "machineMissing"]);
  expect(warnings[0]?.text).not.toContain("cluster recover");
});

test("the removal of a machine is not advised while it shows signs of life", () => {
  const machines = [machine("a"), { ...machine("b"), role: "agent" as const, report: undefined }];
  const textOf = (state: AgentObservation["state"]): string | undefined =>
    diagnose(machines, {}, 0, new Map([["b", { state, attributes: {} }]])).warnings.find((one) => one.machine === "b")?.text;
  expect(textOf("lost")).toContain("cluster remove b");
  expect(textOf("connected")).toContain("overloaded");
  expect(textOf("connected")).not.toContain("cluster remove");
  expect(pauseWarnings({ missing: 1, total: 1, text: "" }, [machine("a")])[0]?.text).not.toContain("cluster remove");
});
